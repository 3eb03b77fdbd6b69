import { Problem } from "@concordat/json";
import type { Entry } from "@concordat/replica";
import type { ImportRow } from "./import-request.js";
import { looseText, textOf } from "./print.js";
import type { RowKey } from "./row-key.js";
import { SeenUuids } from "./seen-uuids.js";

/** Returns the name of the `dn` attribute of an LDIF row that is matched by another key. */
export const secondaryDnColumn = (key: RowKey, row: ImportRow): string | undefined => {
  if (!row.isComplete || key.column === undefined) return undefined;
  const column = Object.keys(row.attributes).find((name) => name.toLowerCase() === "dn");
  return column === undefined || key.columns.includes(column) ? undefined : column;
};

/** Returns whether an entry has the `dn` of an LDIF row that is matched by another key. */
export const hasDnOf = (key: RowKey, row: ImportRow, entry: Entry | undefined): boolean => {
  const column = secondaryDnColumn(key, row);
  return column !== undefined && entry?.attributes[column] === row.attributes[column];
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
    const column = secondaryDnColumn(key, row);
    if (column === undefined) return;
    const given = looseText(row.attributes[column]) ?? "";
    // LDAP ignores case, and spaces around the separators.
    const dn = given.toLowerCase().replace(/ *([,=+]) */g, "$1");
    const value = looseText(key.valueIn(row));
    const scope = key.scopeOf(row);
    const reject = (reason: string): never => {
      throw new Problem("invalid_body", `${textOf(given)} ${reason}.`);
    };
    if (value !== undefined && !this.#pair(`key ${key.isUnique ? "" : scope} ${value}`, dn))
      reject(
        `would replace an earlier entry with a different dn, because both have the ${key.column} ${textOf(value)}`,
      );
    if (!this.#pair(`dn ${scope} ${dn}`, value ?? ""))
      reject(`occurs earlier in the file, with a different ${key.column}`);
    if (entries.length === 1 && !this.#pair(`entry ${entries[0]?.uuid}`, dn))
      reject(`and an earlier dn in the file match the same entry, one by its ${key.column} and the other by its dn`);
  }

  /** Pairs a subject with a value. Returns false if the subject already has another value. */
  #pair(subject: string, value: string): boolean {
    const pair = `${subject}\n${value}`;
    if (this.#subjects.add(subject)) return this.#pairs.has(pair);
    this.#pairs.add(pair);
    return true;
  }
}
