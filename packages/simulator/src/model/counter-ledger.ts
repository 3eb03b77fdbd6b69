import type { CounterTotal, EntryState } from "@concordat/crdt";
import { nameOfCreation } from "./history.js";

/** One writer's running total for one counter. */
interface LedgerRow {
  readonly uuid: string;
  readonly creation: string;
  readonly total: CounterTotal;
}

/**
 * Tracks the increments that have survived on some disk, and checks that the final state contains them all.
 *
 * The ledger reads stored states and ignores version vectors. It therefore also works for sites, and it detects forks
 * that version vectors do not reveal.
 */
export class CounterLedger {
  /** The totals, keyed by creation, attribute and writer. */
  readonly #rows = new Map<string, LedgerRow>();
  /** The first contradiction between two totals from the same writer. */
  #contradiction: string | undefined;

  /** Records the counter totals found in one node's stored entries. */
  note(states: readonly EntryState[]): void {
    for (const [name, row] of rowsOf(states)) {
      const known = this.#rows.get(name);
      if (known && !areOfOneHistory(known.total, row.total))
        this.#contradiction ??= `The counter ${name} has two histories: ${JSON.stringify([known.total, row.total])}.`;
      if (known === undefined || row.total.ts > known.total.ts) this.#rows.set(name, row);
    }
  }

  /** Rebuilds the ledger from the given disks, after a disk was lost or an operator has discarded changes. */
  recount(disks: readonly (readonly EntryState[])[]): void {
    this.#rows.clear();
    for (const states of disks) this.note(states);
  }

  /**
   * Describes the first surviving increment that is missing from `states`, or returns `undefined` if none is missing.
   *
   * @param mayBeGone whether an entry is allowed to be missing altogether.
   */
  problemIn(states: readonly EntryState[], mayBeGone: (uuid: string) => boolean): string | undefined {
    const final = new Map(rowsOf(states));
    const kinds = new Map(states.map((state) => [creationOf(state), state.kind]));
    for (const [name, { uuid, creation, total }] of this.#rows) {
      const kind = kinds.get(creation);
      if (kind === "tombstone" || (kind === undefined && mayBeGone(uuid))) continue;
      const found = final.get(name)?.total;
      if (found === undefined || found.ts < total.ts || !areOfOneHistory(total, found))
        return `The counter ${name} was ${JSON.stringify(total)} on a surviving disk, but its final value is ${JSON.stringify(found)}.`;
    }
    return this.#contradiction;
  }
}

const creationOf = ({ uuid, conflictOf, createdAt }: EntryState): string =>
  nameOfCreation({ uuid: conflictOf ?? uuid, ...createdAt });

function* rowsOf(states: readonly EntryState[]): Generator<[name: string, row: LedgerRow]> {
  for (const state of states) {
    if (state.kind !== "live") continue;
    const [uuid, creation] = [state.conflictOf ?? state.uuid, creationOf(state)];
    for (const [attribute, { counter }] of state.attributes)
      for (const [writer, total] of counter?.totals ?? [])
        yield [`"${attribute}" of writer ${writer} in ${creation}`, { uuid, creation, total }];
  }
}

/**
 * Unless a writer's history has forked, its later total includes all the increments in its earlier total, plus at least
 * one more.
 */
const areOfOneHistory = (one: CounterTotal, other: CounterTotal): boolean => {
  const [earlier, later] = one.ts <= other.ts ? [one, other] : [other, one];
  const [added, subtracted] = [later.increments - earlier.increments, later.decrements - earlier.decrements];
  return added >= 0 && subtracted >= 0 && added + subtracted > 0 === later.ts > earlier.ts;
};
