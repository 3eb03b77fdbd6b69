import { Upload } from "lucide-preact";
import { useMemo, useRef } from "preact/hooks";
import { readField } from "../../model/data/read-field.js";
import { type FileJson, shownValue } from "../../model/data/value.js";
import { formatCount } from "../../model/quantity.js";
import type { FieldProblem } from "./entry-finder.js";

export interface FileControlProps extends FieldProblem {
  readonly id: string;
  /** The file as JSON, or an empty string if there is none. */
  readonly text: string;
  readonly onText: (text: string, problem?: string) => void;
}

/** The node's size limit for a file. */
const FILE_BYTES_MAX = 4_000_000;

/** Renders the name and the size of a file, and an input that uploads another file. */
export const FileControl = ({ text, onText, ...common }: FileControlProps) => {
  // The user can edit other fields while the file is being read.
  const report = useRef(onText);
  report.current = onText;
  const summary = useMemo(() => {
    const reading = readField({ type: "file", text });
    return "value" in reading ? shownValue(reading.value).text : "No file";
  }, [text]);
  const choose = async (file: File): Promise<void> => {
    if (file.size > FILE_BYTES_MAX)
      return onText(text, `${file.name} is too large. Choose a file of at most ${formatCount(FILE_BYTES_MAX)} bytes.`);
    onText(text, `${file.name} is still being read.`);
    await readFile(file).then(
      (json) => report.current(JSON.stringify(json)),
      (error: Error) => report.current(text, `Could not read ${file.name}. ${error.message}`),
    );
  };
  return (
    <div class="file-control">
      <span class="button">
        <Upload /> {text === "" ? "Upload" : "Replace"}
        <input
          {...common}
          type="file"
          onChange={({ currentTarget }) => {
            const [file] = currentTarget.files ?? [];
            if (file) void choose(file);
            // Without a reset, choosing the same file again would fire no event.
            currentTarget.value = "";
          }}
        />
      </span>
      <bdi role="status">{summary}</bdi>
    </div>
  );
};

const readFile = async (file: File): Promise<FileJson> => {
  const characters = Array.from(new Uint8Array(await file.arrayBuffer()), (byte) => String.fromCharCode(byte));
  return {
    name: file.name,
    type: file.type || "application/octet-stream",
    bytes: { $bytes: btoa(characters.join("")) },
  };
};
