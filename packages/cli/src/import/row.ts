import type { Uuid } from "@concordat/crdt";
import type { ImportRow } from "@concordat/http-api/imports";
import type { JsonObject } from "@concordat/http-api/json";

type Passed = "base" | "since" | "isPart" | "isAddition" | "hiddenValues" | "exported" | "state";

/** An entry as a file has it. */
export type SourceEntry = { readonly [Name in Passed]?: ImportRow[Name] | undefined } & {
  /** Absent if the file names none. */
  readonly uuid: Uuid | undefined;
  readonly attributes: JsonObject;
  /** Of a table's row: `attributes` with null for each empty cell. */
  readonly cells?: JsonObject | undefined;
  /** Whether it has attributes of custom merge kinds, which this node cannot write. */
  readonly hasUnread?: boolean | undefined;
  /** By which earlier versions knew the row, if one began to import the file. */
  readonly releasedKey?: string | undefined;
  /** What stays the same however a spreadsheet saves the row; the attributes by default. */
  readonly identity?: string | undefined;
  /** The first value of a table's row. */
  readonly name?: string | undefined;
};

export type SourceRow =
  | ({ readonly kind: "entry"; readonly line: number } & SourceEntry)
  /** `message` is a sentence without its subject, the line. */
  | { readonly kind: "bad"; readonly line: number; readonly message: string };

/** As much as the daemon takes in one request, and more than any entry may have. */
export const ENTRY_BYTES_MAX = 16 * 1024 * 1024;
