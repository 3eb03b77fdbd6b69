import type { Replica, Uuid } from "@concordat/replica";
import { isOfList } from "./column-hashes.js";
import { STEP_ENTRIES } from "./each-note.js";
import { nameOfChange } from "./entry-life.js";
import { EntryRules } from "./entry-rules.js";
import { withNotes } from "./import-notes.js";
import type { ImportRow } from "./import-request.js";
import { listImports } from "./import-runs.js";
import type { RowKey } from "./row-key.js";
import { SeenUuids } from "./seen-uuids.js";

/**
 * Tracks the entries in a file that has a key column, in order to count the entries that appeared only in earlier
 * versions of the file.
 */
export class ListedEntries {
  readonly #uuids = new SeenUuids();
  /** One row for each combination of kind and area in the file. */
  readonly #scopes = new Map<string, ImportRow>();

  add(key: RowKey, row: ImportRow, uuid: Uuid): void {
    this.#uuids.add(uuid);
    if (row.isDerived) this.#scopes.set(key.scopeOf(row), row);
  }

  /**
   * Counts the live entries that are missing from the file. An entry is counted only if a recorded import with the same
   * columns created it, and it belongs to one of the file's kinds and areas.
   */
  async countMissing(replica: Replica, key: RowKey): Promise<number> {
    const rows = [...this.#scopes.values()];
    const rules = new EntryRules(replica);
    // The notes have stored names, unless the entries have stray values under the declared names.
    const lists = rows.slice(0, 1).flatMap((row) => [row, rules.withStoredNames(row)]);
    const columns = lists.map(({ attributes }) => Object.keys(attributes));
    let missing = 0;
    for (const { id, undoneAt } of await listImports(replica)) {
      if (undoneAt !== undefined) continue;
      const written = await withNotes(replica, (notes) => notes.writtenBy(id), true);
      const others = [...written].filter((uuid) => !this.#uuids.has(uuid));
      // Skip the rest of an import if its first entries came from an unrelated file. This avoids reading all of the
      // import's entries.
      for (let at = 0, isSameList = true; at < others.length && isSameList; at += STEP_ENTRIES) {
        const some = others.slice(at, at + STEP_ENTRIES);
        isSameList = await withNotes(
          replica,
          async (notes) => {
            await notes.load(some);
            let hasListed = false;
            for (const uuid of some) {
              const listedAs = await notes.listedAs(uuid);
              if (!columns.some((names) => isOfList(listedAs, names))) continue;
              hasListed = true;
              const entry = await notes.transaction.get(uuid);
              const isMade = entry && (await notes.of(uuid)).makers[nameOfChange(entry.createdAt)] === id;
              if (isMade && rows.some((row) => key.isNear(row, entry))) missing += 1;
            }
            return hasListed;
          },
          true,
        );
      }
    }
    return missing;
  }
}
