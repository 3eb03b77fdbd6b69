import { useEffect, useState } from "preact/hooks";
import { type EncodingPreview, previewEncodings } from "../../model/data/encoding-previews.js";
import { Button } from "../button.js";
import { type Column, Table } from "../table.js";

const SHOWN_AT_FIRST = 4;

export interface EncodingChoiceProps {
  readonly bytes: Blob;
  readonly onEncoding: (encoding: string) => void;
}

/** Shows how each encoding would read a file, so that the user can choose the encoding whose text is right. */
export const EncodingChoice = ({ bytes, onEncoding }: EncodingChoiceProps) => {
  const [previews, setPreviews] = useState<readonly EncodingPreview[]>([]);
  const [showsAll, setShowsAll] = useState(false);
  useEffect(() => {
    void readUncompressed(bytes).then(
      (read) => setPreviews(previewEncodings(read)),
      () => setPreviews([]),
    );
  }, [bytes]);
  const columns: readonly Column<EncodingPreview>[] = [
    { label: "Preview", cell: ({ preview }) => <bdi>{preview}</bdi> },
    { label: "Usual in", cell: ({ region }) => region },
    {
      label: "Actions",
      type: "actions",
      cell: ({ encoding }) => (
        <Button isSmall onClick={() => onEncoding(encoding)}>
          Use {encoding}
        </Button>
      ),
    },
  ];
  const shown = showsAll ? previews : previews.slice(0, SHOWN_AT_FIRST);
  return (
    <>
      <p>Choose the encoding whose preview is right, or save the file as “CSV UTF-8”. Unpack an archive first.</p>
      {shown.length > 0 && (
        <Table label="Encodings" columns={columns} rows={shown} keyOf={({ encoding }) => encoding} />
      )}
      {shown.length < previews.length && (
        <div>
          <Button onClick={() => setShowsAll(true)}>Show more encodings</Button>
        </div>
      )}
    </>
  );
};

const readUncompressed = async (file: Blob): Promise<Uint8Array> => {
  const bytes = new Uint8Array(await file.arrayBuffer());
  if (bytes[0] !== 0x1f || bytes[1] !== 0x8b) return bytes;
  return new Uint8Array(await new Response(file.stream().pipeThrough(new DecompressionStream("gzip"))).arrayBuffer());
};
