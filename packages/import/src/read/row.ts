import { TextError } from "@concordat/config";
import { parseUuid, type Uuid } from "@concordat/crdt";
import type { ImportRow } from "../write/import-request.js";
import { UnclearFile } from "./import-options.js";

/** An entry as a file has it. It has no uuid if the file names none. */
export type Row = { readonly [Name in keyof ImportRow]?: ImportRow[Name] | undefined } & {
  readonly line: number;
  readonly attributes: ImportRow["attributes"];
  /** Whether it has attributes of custom merge kinds, which this node cannot write. */
  readonly hasUnread?: boolean | undefined;
  /** What stays the same however a spreadsheet saves the row; the attributes by default. */
  readonly identity?: string | undefined;
  /** The first value of a table's row. */
  readonly name?: string | undefined;
};

/** As much as the daemon takes in one request, and more than any entry may have. */
export const ENTRY_BYTES_MAX = 16 * 1024 * 1024;

/** Reads a row. @throws TextError with `line`, for an `UnclearFile` whose subject is that line */
export const inLine = (line: number, read: () => Row): Row => {
  try {
    return read();
  } catch (error) {
    throw error instanceof UnclearFile ? new TextError(error.message, line, error.remedy) : error;
  }
};

const UUID = /^(?:urn:uuid:)?(\{?)([0-9a-f]{8})-?([0-9a-f]{4})-?([0-9a-f]{4})-?([0-9a-f]{4})-?([0-9a-f]{12})(\}?)$/i;

/** Parses a uuid as programs write it: also in capitals, in braces, without dashes, or as a URN. */
export const typedUuid = (text: string): Uuid | undefined => parseUuid(text) ?? otherSpelling(text);

const otherSpelling = (text: string): Uuid | undefined => {
  const match = UUID.exec(text.trim());
  if (match === null || (match[1] === "{") !== (match[7] === "}")) return undefined;
  return match.slice(2, 7).join("-").toLowerCase() as Uuid;
};

export const NO_UUID =
  "which is none: write 36 characters such as 0190f6e4-7d2a-7c3e-9f00-3a5b8c1d2e4f, or leave it out";
