import type { EntryState, Uuid } from "@concordat/crdt";
import { WriteBatch } from "../batch/write-batch.js";
import type { Database } from "../database/database.js";
import { ALL_ENTRIES, entryKey } from "../database/key-space.js";
import { pagesIn } from "../database/snapshot-reads.js";
import { stateOf } from "../database/stored-state.js";
import { inTurns } from "../runtime/in-turns.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";

/** The node serves reads during a comparison, and decoding and merging this many entries takes about a millisecond. */
const ENTRIES_PER_TURN = 16;

interface Comparison<Difference> {
  /** The entries to compare. By default, every entry is compared. */
  readonly among?: ReadonlySet<Uuid> | undefined;
  /** Returns the state to compare, or `undefined` to skip the entry. */
  select(state: EntryState): EntryState | undefined;
  /** @param held the same creation in the other database. */
  compare(state: EntryState, held: EntryState | undefined): Difference | undefined;
}

/** Compares the entries of `database` with their counterparts in `other`, and yields the differences in pages. */
export async function* comparedEntries<Difference>(
  database: Database,
  other: Database,
  { among, compare, select }: Comparison<Difference>,
): AsyncGenerator<readonly Difference[]> {
  const collect = async <Item, Result>(
    items: readonly Item[],
    convert: (item: Item) => Result | undefined,
  ): Promise<Result[]> => {
    const results: (Result | undefined)[] = [];
    await inTurns(database.store, items, (item) => results.push(convert(item)), ENTRIES_PER_TURN);
    return results.filter((result) => result !== undefined);
  };
  for await (const rows of storedRows(database, among)) {
    const states = await collect(rows, ({ value }) => select(stateOf(database, value)));
    const counterparts = new WriteBatch(other);
    await counterparts.loadFor(states);
    yield await collect(states, (state) => compare(state, counterparts.held(state)));
  }
}

/** Yields the rows of the entries in `among`, or of all entries, in pages and in the order of their UUIDs. */
export async function* storedRows(
  { store }: Database,
  among: ReadonlySet<Uuid> | undefined,
): AsyncGenerator<readonly { readonly value: Uint8Array }[]> {
  if (among === undefined) return yield* pagesIn(store, ALL_ENTRIES);
  const uuids = [...among].sort();
  for (let start = 0; start < uuids.length; start += REPLICA_LIMITS.entriesReadMax) {
    const values = await store.getMany(uuids.slice(start, start + REPLICA_LIMITS.entriesReadMax).map(entryKey));
    yield values.flatMap((value) => (value ? [{ value }] : []));
  }
}
