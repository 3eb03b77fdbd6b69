import { useEffect, useState } from "preact/hooks";
import { type FileJson, shownValue } from "../../model/data/value.js";

/** Renders the name and the size of a file as a link that downloads the file. */
export const FileLink = ({ file }: { readonly file: FileJson }) => {
  const [address, setAddress] = useState<string>();
  const { $bytes } = file.bytes;
  useEffect(() => {
    const binary = atob($bytes);
    const bytes = new Uint8Array(binary.length).map((_, at) => binary.charCodeAt(at));
    // The address has the origin of the web UI, so the file's own type could let it run scripts there.
    const created = URL.createObjectURL(new Blob([bytes], { type: "application/octet-stream" }));
    setAddress(created);
    return () => URL.revokeObjectURL(created);
  }, [$bytes]);
  if (address === undefined) return null;
  return (
    <a href={address} download={file.name}>
      <bdi>{shownValue(file).text}</bdi>
    </a>
  );
};
