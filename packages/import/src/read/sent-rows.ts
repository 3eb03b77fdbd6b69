import type { TextError } from "@concordat/config";
import type { Uuid } from "@concordat/crdt";
import type { ImportedRows, RowOutcome, SimilarRow } from "../write/import-request.js";
import { hashOf } from "../write/print.js";
import { SeenUuids } from "./seen-uuids.js";

/** A row as JSON, as the daemon takes it. */
export interface RowText {
  readonly line: number;
  readonly json: string;
  /** Of a row without a uuid: the one that follows from its values. */
  readonly derived: Uuid | undefined;
  readonly isExported: boolean;
}

/** Rows that are written together or not at all. */
export type ImportBatch = readonly RowText[];

/** The first new row that may be a changed entry, with its line in `operation`. */
export type Doubt = Pick<SimilarRow, "operation" | "key" | "differs">;

export const EXAMPLES_MAX = 10;
/** Enough to tell a key from chance. */
const SIMILAR_MAX = 10_000;

/** What the rows of a file did, or would do. */
export class SentRows {
  readonly counts: Record<RowOutcome, number> = { created: 0, changed: 0, same: 0, kept: 0, deleted: 0 };
  /** The first of each, with the line in `operation`. */
  readonly examples: Pick<ImportedRows, "contested" | "edits"> = { contested: [], edits: [] };
  /** The lines that have the entry of an earlier line. */
  readonly doubled: { count: number; firstLine: number } = { count: 0, firstLine: 0 };
  /** The first lines whose entries were deleted, and those with a key that another entry had. */
  readonly lines: Record<"deleted" | "givenAgain", number[]> = { deleted: [], givenAgain: [] };
  /** Rows without a uuid, those of them with a key, and rows of an export. */
  readonly rows: Record<"listed" | "keyed" | "exported", number> = { listed: 0, keyed: 0, exported: 0 };
  imported = 0;
  unlike = 0;
  withUnread = 0;
  isEdited = false;
  isKeyRemembered = false;
  /** Every row up to this line is imported, or part of the failure. */
  lastLineSent = 0;
  failure?: { readonly batch: ImportBatch; readonly error: unknown };
  badRow?: TextError;
  readonly #seen = new SeenUuids();
  readonly #similar: SimilarRow[] = [];
  #sum = 0;

  constructor(public key: string | undefined) {}

  add(batch: ImportBatch, answer: ImportedRows): void {
    const inLine = <T extends { operation: number }>(one: T): T => ({ ...one, operation: batch[one.operation]?.line });
    this.imported += batch.length;
    this.unlike += answer.unlike;
    this.rows.keyed += answer.keyed;
    [this.key, this.isKeyRemembered] = [answer.key, answer.isKeyRemembered === true];
    this.isEdited ||= answer.isEdited || answer.contested.length > 0;
    for (const kind of ["contested", "edits"] as const)
      this.examples[kind].push(...answer[kind].slice(0, EXAMPLES_MAX - this.examples[kind].length).map(inLine));
    this.#similar.push(...answer.similar.slice(0, SIMILAR_MAX - this.#similar.length).map(inLine));
    const { deleted, givenAgain } = this.lines;
    for (const [at, { line, json, derived, isExported }] of batch.entries()) {
      this.counts[answer.outcomes[at] as RowOutcome] += 1;
      this.rows.listed += Number(derived !== undefined);
      this.rows.exported += Number(isExported);
      this.#sum += hashOf(derived ?? json);
      if (answer.outcomes[at] === "deleted" && deleted.length <= EXAMPLES_MAX) deleted.push(line);
      if (givenAgain.length <= EXAMPLES_MAX && answer.givenAgain.includes(at)) givenAgain.push(line);
      if (!this.#seen.add(answer.uuids[at] as Uuid) || (derived && answer.key === undefined)) continue;
      this.doubled.count += 1;
      this.doubled.firstLine ||= line;
    }
  }

  /** The same for the same rows, in any order. */
  get print(): string {
    return `${this.imported}-${this.#sum}-${hashOf(this.key ?? "")}`;
  }

  /**
   * By the column in which most rows find an entry like them. Rows that are entries already speak for the first, as
   * does an earlier import of the same file. Without such rows, one that begins with another date is another event.
   */
  doubt(isSameFile: boolean): Doubt | undefined {
    const known = this.imported - this.counts.created;
    // The entry of a changed row is that of no other row.
    const similar = this.#similar.filter(({ uuid, isNext }) => !this.#seen.has(uuid) && (known > 0 || !isNext));
    const columns = [...new Set(similar.map(({ key }) => key))].flatMap((key) => {
      const rows = similar.filter((one) => one.key === key);
      const [first, more] = [rows[0] as SimilarRow, rows[0]?.isFirst ? known : 0];
      const alike = rows.filter(({ isAlike, isFirst }) => isAlike || (isFirst && isSameFile)).length + more;
      return alike > 0 && 2 * alike >= rows.length + more ? { first, alike } : [];
    });
    return columns.sort((one, other) => other.alike - one.alike || +other.first.isFirst - +one.first.isFirst)[0]?.first;
  }
}
