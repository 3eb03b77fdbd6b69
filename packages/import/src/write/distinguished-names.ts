import { Problem } from "@concordat/json";
import type { Entry, Uuid } from "@concordat/replica";
import type { ImportRow } from "./import-request.js";
import { normalizeDn } from "./normalize-dn.js";
import { looseText, textOf } from "./print.js";
import type { RowKey } from "./row-key.js";
import { SeenUuids } from "./seen-uuids.js";

/** Returns the name of the `dn` attribute of an LDIF row, in the case that the row uses. */
export const dnColumnOf = ({ attributes, isComplete }: ImportRow): string | undefined =>
  isComplete ? Object.keys(attributes).find((name) => name.toLowerCase() === "dn") : undefined;

/** Returns the name of the `dn` attribute of an LDIF row that is matched by another key. */
export const secondaryDnColumn = (key: RowKey, row: ImportRow): string | undefined => {
  const column = key.column === undefined ? undefined : dnColumnOf(row);
  return column === undefined || key.columns.includes(column) ? undefined : column;
};

/** Returns whether an entry has the `dn` of an LDIF row that is matched by another key. */
export const hasDnOf = (key: RowKey, row: ImportRow, entry: Entry | undefined): boolean => {
  const column = secondaryDnColumn(key, row);
  if (column === undefined) return false;
  const stored = entry?.attributes[column];
  return typeof stored === "string" && normalizeDn(stored) === normalizeDn(row.attributes[column] ?? null);
};

/** Returns the error for a row whose `dn` belongs to several stored entries, which may spell it differently. */
export const duplicateDnProblem = (uuids: readonly Uuid[]): Problem =>
  new Problem("invalid_body", `Several entries have its dn: ${uuids.slice(0, DUPLICATES_MAX).join(", ")}.`);

export const DUPLICATES_MAX = 10;

/** Returns the error for a row that has the `dn` of an entry, but not that entry's key. */
export const otherKeyProblem = (key: RowKey, row: ImportRow, entry: Entry): Problem => {
  const dn = textOf(row.attributes[dnColumnOf(row) ?? "dn"]);
  const [own, other] = [row, entry].map((one) => key.listValues(one).flat().map(textOf).join(", "));
  const ownKey = own ? `the ${key.column} ${own}` : `no ${key.column}`;
  return new Problem(
    "invalid_body",
    `${dn} has ${ownKey}, but entry ${entry.uuid} has the same dn and the ${key.column} ${other}.`,
  );
};

/** Checks that the key of an LDIF file tells the same entries apart as their distinguished names (`dn`) do. */
export class DistinguishedNames {
  readonly #subjects = new SeenUuids();
  readonly #pairs = new SeenUuids();

  /**
   * Throws an `invalid_body` problem if a row would replace the entry of a row with another `dn`, or would become a
   * second entry for its own `dn`. Each pass over the file may check the same row again.
   *
   * @param entries the entries that the row matches
   */
  expectDistinct(key: RowKey, row: ImportRow, entries: readonly Entry[] = []): void {
    if (row.isPart && key.hasDn) this.#expectOneSpelling(key, row);
    const column = key.column === undefined ? undefined : dnColumnOf(row);
    if (column === undefined) return;
    const given = looseText(row.attributes[column]) ?? "";
    const dn = looseText(normalizeDn(given)) ?? "";
    const value = key.textInRow(row);
    const scope = key.scopeOf(row);
    const reject = (reason: string): never => {
      throw new Problem("invalid_body", `${textOf(given)} ${reason}.`);
    };
    if (key.columns.includes(column)) {
      // A server exports each name once, so two spellings may be two entries whose names it compares by case.
      if (!this.#pair(`key ${scope} ${value}`, given)) reject("occurs earlier in the file, with a different spelling");
      return;
    }
    if (value !== undefined && !this.#pair(`key ${key.isUnique ? "" : scope} ${value}`, dn))
      reject(
        `would replace an earlier entry with a different dn, because both have the ${key.column} ${textOf(value)}`,
      );
    if (!this.#pair(`dn ${scope} ${dn}`, value ?? ""))
      reject(`occurs earlier in the file, with a different ${key.column}`);
    if (entries.length === 1 && !this.#pair(`entry ${entries[0]?.uuid}`, dn))
      reject(`and an earlier dn in the file match the same entry, one by its ${key.column} and the other by its dn`);
  }

  /** A CSV file must not repeat a key. The general check compares UUIDs, and each spelling derives another UUID. */
  #expectOneSpelling(key: RowKey, row: ImportRow): void {
    const given = looseText(key.valueIn(row));
    if (given === undefined || this.#pair(`key ${key.isUnique ? "" : key.scopeOf(row)} ${key.textInRow(row)}`, given))
      return;
    throw new Problem("invalid_body", `An earlier line has the ${key.column} ${given} in a different spelling.`);
  }

  /** Pairs a subject with a value. Returns false if the subject already has another value. */
  #pair(subject: string, value: string): boolean {
    const pair = `${subject}\n${value}`;
    if (this.#subjects.add(subject)) return this.#pairs.has(pair);
    this.#pairs.add(pair);
    return true;
  }
}
