import { readFile, realpath, stat } from "node:fs/promises";
import { shownEncoding } from "@concordat/config";
import { writeWholeFile } from "@concordat/system/files";

/**
 * Atomically replaces a file's content with the result of `change`, keeping its permissions. `change` receives one
 * character per code unit, so existing text in any encoding is preserved, but added text must be ASCII.
 */
export const editFile = async (name: string, change: (text: string) => string): Promise<void> => {
  const file = await realpath(name);
  const [bytes, { mode }] = await Promise.all([readFile(file), stat(file)]);
  const { read, written } = BYTE_BY_BYTE[shownEncoding(bytes)];
  const changed = change(read(bytes));
  await writeWholeFile(file, { force: true, mode }, (append) => append(written(changed)));
};

const BYTE_BY_BYTE = {
  "utf-8": {
    read: (bytes: Buffer) => bytes.toString("latin1"),
    written: (text: string) => Buffer.from(text, "latin1"),
  },
  "utf-16le": {
    read: (bytes: Buffer) => bytes.toString("utf16le"),
    written: (text: string) => Buffer.from(text, "utf16le"),
  },
  "utf-16be": {
    read: (bytes: Buffer) => Buffer.from(bytes).swap16().toString("utf16le"),
    written: (text: string) => Buffer.from(text, "utf16le").swap16(),
  },
} as const;
