import { isJsonObject, type Json, type JsonObject, Problem } from "@concordat/json";
import { parseUuid, type Uuid } from "@concordat/replica";

/** What a row of a file makes of an entry. By default, it replaces the entry. */
export interface ImportRow {
  readonly uuid: Uuid;
  readonly attributes: JsonObject;
  readonly hiddenValues?: JsonObject;
  /** Whether this is the complete content of another entry, which may be larger than a single write allows. */
  readonly exported?: boolean;
  /** Changes only the attributes that it names, and their members; null removes one. */
  readonly isPart?: boolean;
  /** Of a later creation of the uuid: its values count, and it removes none. */
  readonly isAddition?: boolean;
  /** Of an exported table: prints of the cells that the row had. Only what was edited since then counts. */
  readonly base?: string;
  /** Of an exported line: when the entry was changed last, in microseconds. What was changed later stays. */
  readonly since?: number;
  /** Whether the uuid follows from the row, which is then compared with what its list said last. */
  readonly isDerived?: boolean;
  /** How many equal rows its list has before it. */
  readonly times?: number;
  /** Of a list that has whole entries: what it had, and lacks now, goes. */
  readonly isComplete?: boolean;
  /** The uuids that earlier versions gave to such a row. */
  readonly former?: readonly Uuid[];
  /** The state of an entry that a refresh or a restore discarded, to recover it. */
  readonly state?: string;
}

export interface ImportRequest {
  readonly id: Uuid;
  readonly file: string;
  /** The last line of the file that is in it. */
  readonly line: number;
  readonly rows: readonly ImportRow[];
  /** The same in all requests of one command. By default the id, which a cut import keeps when it goes on. */
  readonly attempt?: string | undefined;
  /** The column by which rows without a uuid find their entries; without it, the node chooses. */
  readonly key?: string | undefined;
  /** Whether the file counts, also where somebody has changed or deleted something since. */
  readonly replaces?: boolean | undefined;
  /** Which rows without a uuid or a `key` are added: those that equal no entry, or all that are new in this file. */
  readonly restarts?: "new" | "all" | undefined;
  /** The attributes whose cells stay texts, whatever they replace. */
  readonly texts?: readonly string[] | undefined;
  /** Says what it would do, and writes nothing. */
  readonly isPlan?: boolean | undefined;
}

/**
 * What a row did. `same`: the entry was as the row has it. `kept` and `deleted`: somebody has changed or deleted the
 * entry since, and it stays so.
 */
export type RowOutcome = "created" | "changed" | "same" | "kept" | "deleted";

export interface ImportedRows {
  readonly outcomes: RowOutcome[];
  /** The entry of each row. */
  readonly uuids: Uuid[];
  /** The first values that stay, though the file has changed them, too. */
  readonly contested: DifferentValue[];
  /** The first values that the file changes. */
  readonly edits: DifferentValue[];
  /** Of a plan without a key. */
  readonly similar: SimilarRow[];
  /** The one that was named, or else chosen. */
  key?: string | undefined;
  isKeyRemembered?: boolean | undefined;
  /** The new rows, by their index, whose key another entry had before. */
  readonly givenAgain: number[];
  /** Rows that have a value for the key. */
  keyed: number;
  /** Entries that were found by the key, and are about something else than their rows. */
  unlike: number;
  /** Of a plan: whether a row shows that the file is no export as it was written. */
  isEdited: boolean;
}

/** A new row with the value of one entry, in a column that may be the key. */
export interface SimilarRow {
  /** The index of the row. */
  readonly operation: number;
  readonly uuid: Uuid;
  readonly key: string;
  /** Whether no column to the left of it may be the key. */
  readonly isFirst: boolean;
  /** Whether the two agree in more than half of what both have, or in all words. */
  readonly isAlike: boolean;
  /** Whether the row begins with another date or number, as the next event does. */
  readonly isNext: boolean;
  /** An attribute in which they differ. */
  readonly differs: string;
}

export interface DifferentValue {
  /** The index of the row. */
  readonly operation: number;
  readonly name: string;
  /** Null for none. */
  readonly here: Json;
  readonly file: Json;
  /** Whether a program, and no person, seems to have changed the value in the file. */
  readonly isSpoilt?: boolean | undefined;
}

/** @throws Problem `invalid_body` */
export const readImportRequest = (body: Json): ImportRequest => {
  const { id, file, line, rows } = Object(body) as Partial<ImportRequest>;
  const isRow = (row: Partial<ImportRow> | null) => parseUuid(String(row?.uuid)) && isJsonObject(row?.attributes);
  const hasHead = parseUuid(String(id)) && typeof file === "string" && Number.isSafeInteger(line);
  if (hasHead && Array.isArray(rows) && rows.every(isRow)) return body as unknown as ImportRequest;
  throw new Problem("invalid_body", "write {id, file, line, rows: [{uuid, attributes}]}");
};
