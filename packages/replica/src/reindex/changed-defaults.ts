import { type EntryKinds, unindexedKindsOf } from "../api/entry-kinds.js";
import type { Mistakes } from "../api/mistakes.js";
import { isSameGiven } from "../api/same-given.js";
import { describedBy } from "../constraint/constraints.js";
import type { Database } from "../database/database.js";
import { ROWS_DESCRIPTION } from "../database/meta.js";

/** Warns about each default that differs from the default with which the database was last opened. */
export const warnOfChangedDefaults = async (
  { store }: Database,
  { byName }: EntryKinds,
  mistakes: Mistakes,
): Promise<void> => {
  const { kinds = {} } = describedBy(await ROWS_DESCRIPTION.read(store));
  for (const [kind, former] of unindexedKindsOf(kinds).byName)
    for (const { default: now, name, stored } of byName.get(kind)?.attributes.values() ?? []) {
      const before = former.byStored.get(stored)?.default;
      if (before === undefined || now === undefined || isSameGiven(before, now)) continue;
      mistakes.warn({
        name: "changed_default",
        kind,
        attribute: name,
        message: `The default of ${kind}.${name} has changed since the last startup. Defaults are not stored, so every entry without a value now returns the new default. Write a value that must stay the same when you create the entry, or use the entry's createdAt for its time of creation.`,
      });
    }
};
