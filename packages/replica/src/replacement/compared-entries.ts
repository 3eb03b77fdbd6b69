import type { EntryState } from "@concordat/crdt";
import { WriteBatch } from "../batch/write-batch.js";
import type { Database } from "../database/database.js";
import { ALL_ENTRIES } from "../database/key-space.js";
import { pagesIn } from "../database/snapshot-reads.js";
import { stateOf } from "../database/stored-state.js";
import { inTurns } from "../runtime/in-turns.js";

/** The node serves reads during a comparison, and decoding and merging this many entries takes about a millisecond. */
const ENTRIES_PER_TURN = 16;

interface Comparison<Difference> {
  /** Returns the state to compare, or `undefined` to skip the entry. */
  select(state: EntryState): EntryState | undefined;
  /** @param held the same creation in the other database. */
  compare(state: EntryState, held: EntryState | undefined): Difference | undefined;
}

/** Compares every entry of `database` with its counterpart in `other`, and yields the differences in pages. */
export async function* comparedEntries<Difference>(
  database: Database,
  other: Database,
  { compare, select }: Comparison<Difference>,
): AsyncGenerator<readonly Difference[]> {
  const collect = async <Item, Result>(
    items: readonly Item[],
    convert: (item: Item) => Result | undefined,
  ): Promise<Result[]> => {
    const results: (Result | undefined)[] = [];
    await inTurns(database.store, items, (item) => results.push(convert(item)), ENTRIES_PER_TURN);
    return results.filter((result) => result !== undefined);
  };
  for await (const rows of pagesIn(database.store, ALL_ENTRIES)) {
    const states = await collect(rows, ({ value }) => select(stateOf(database, value)));
    const counterparts = new WriteBatch(other);
    await counterparts.loadFor(states);
    yield await collect(states, (state) => compare(state, counterparts.held(state)));
  }
}
