import { UUID_BYTES, type Uuid } from "@concordat/crdt";
import { hiddenProperty } from "@concordat/storage/internal";
import type { Entry } from "../api/entry.js";
import type { EntryKind } from "../api/entry-kinds.js";
import { storedValue } from "../api/given-value.js";
import { isSameValue } from "../constraint/indexed-values.js";
import type { ConstraintIndex } from "../database/constraint-index.js";
import type { Database } from "../database/database.js";
import { entryKeyOfBytes, SPACES } from "../database/key-space.js";
import { feedPagesBetween, firstRowOf, pagesOf, readHead } from "../database/snapshot-reads.js";
import type { QueryContext } from "../query/query-context.js";
import { actualValue, kindView, ownOf } from "../view/kind-view.js";
import { kindOfView, kindsOf } from "./named-values.js";

/**
 * Returns the entries in which an attribute in `names` has a value that does not match its declared type. Queries
 * and indexes omit such a value, but filters see it. The result may also include entries that have been corrected.
 */
export const misfitEntries = async (
  context: QueryContext,
  of: EntryKind | undefined,
  names: readonly string[],
): Promise<ReadonlySet<Uuid>> => {
  if (names.length === 0 || !(await firstRowOf(context.snapshot, SPACES.invalid))) return new Set();
  const { byKind } = await misfitsAt(context);
  const kinds = of ? [of] : kindsOf(context.database.index.constraints);
  return new Set(kinds.flatMap(({ name }) => names.flatMap((own) => [...(byKind.get(name)?.get(own) ?? [])])));
};

/**
 * All entries with wrongly typed values (misfits) are on the list of invalid entries. That list can include every entry
 * in the database, for example after a new attribute has been declared as required. The list is therefore read only
 * once, and later queries read only the entries that have changed.
 */
interface Misfits {
  readonly index: ConstraintIndex;
  /** The change feed position up to which all misfits are included. */
  readonly sequence: number;
  /** The misfits by kind and attribute. */
  readonly byKind: Map<string, Map<string, Set<Uuid>>>;
}

const KNOWN = hiddenProperty<Database, Misfits>("misfits");

const misfitsAt = async (context: QueryContext): Promise<Misfits> => {
  const { database, snapshot } = context;
  const { index } = database;
  const { sequence } = await readHead(snapshot);
  // The cache cannot always be updated from the feed. The feed does not reflect a schema change in progress, and it
  // lists the creations of a combined entry separately.
  const isFollowed = index.constraints.former === undefined && !database.hasCombined;
  const known = KNOWN.get(database);
  if (isFollowed && known?.index === index && known.sequence <= sequence) {
    if (known.sequence === sequence) return known;
    for await (const rows of feedPagesBetween(snapshot, known.sequence, sequence))
      await addMisfits(
        context,
        known,
        rows.map(({ entry }) => entry),
      );
    const caughtUp = { ...known, sequence };
    if (KNOWN.get(database) === known) KNOWN.set(database, caughtUp);
    return caughtUp;
  }
  const misfits: Misfits = { index, sequence, byKind: new Map() };
  for await (const rows of pagesOf(snapshot, SPACES.invalid)) {
    const keys = rows.map(({ key }) => entryKeyOfBytes(key, key.length - UUID_BYTES));
    await addMisfits(context, misfits, await snapshot.getMany(keys));
  }
  if (isFollowed) KNOWN.set(database, misfits);
  return misfits;
};

const addMisfits = async (
  { viewsOf }: QueryContext,
  { index, byKind }: Misfits,
  rows: readonly (Uint8Array | undefined)[],
): Promise<void> => {
  const kinds = kindsOf(index.constraints);
  for (const entry of await viewsOf(rows)) {
    const kind = entry && kindOfView(entry, kinds);
    if (entry === undefined || kind === undefined) continue;
    for (const name of misfitNames(entry, kind)) {
      const byName = byKind.get(kind.name) ?? new Map<string, Set<Uuid>>();
      byKind.set(kind.name, byName.set(name, (byName.get(name) ?? new Set<Uuid>()).add(entry.uuid)));
    }
  }
};

const misfitNames = (entry: Entry, kind: EntryKind): string[] => {
  const { attributes } = kindView(entry, kind) as Entry;
  return [...kind.attributes.values()].flatMap(({ name, stored }) => {
    const [written, read] = [ownOf(entry.attributes, stored), actualValue(attributes, name)];
    const fits = written === undefined || (read !== undefined && isSameValue(storedValue(written), storedValue(read)));
    return fits ? [] : name;
  });
};
