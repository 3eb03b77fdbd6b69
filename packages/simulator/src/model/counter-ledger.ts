import { ASSIGNED, type ChangeId, type CounterTotal, type EntryState, type ServerUuid } from "@concordat/crdt";
import { mayMiscount } from "./entry-exemption.js";
import { type History, nameOfCreation } from "./history.js";

/** One writer's running total for one counter. */
interface LedgerRow {
  readonly uuid: string;
  readonly creation: string;
  readonly createdAt: ChangeId;
  readonly writer: ServerUuid;
  readonly total: CounterTotal;
  /** Whether the counter has been assigned. A count that confirms the value renews a total without changing it. */
  readonly isAssigned: boolean;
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
  /** The pairs of totals from one writer that cannot belong to the same history, with the same keys. */
  readonly #contradictions = new Map<string, readonly [LedgerRow, CounterTotal]>();

  constructor(private readonly history: History) {}

  /** Records the counter totals found in one node's stored entries. */
  note(states: readonly EntryState[]): void {
    for (const [name, row] of rowsOf(states)) {
      const known = this.#rows.get(name);
      if (known && !areOfOneHistory(known, row)) this.#contradictions.set(name, [row, known.total]);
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
    for (const [name, row] of this.#rows) {
      const { uuid, creation, total } = row;
      const kind = kinds.get(creation);
      if (kind === "tombstone" || (kind === undefined && mayBeGone(uuid))) continue;
      const last = final.get(name);
      const found = last?.total;
      const isKept = last !== undefined && last.total.ts >= total.ts && areOfOneHistory(row, last);
      if (!isKept && !this.#isRestampedAs(row, found) && !this.#isExempt(row))
        return `The counter ${name} was ${JSON.stringify(total)} on a surviving disk, but its final value is ${JSON.stringify(found)}.`;
    }
    for (const [name, [row, other]] of this.#contradictions) {
      const isRestamped = this.#isRestampedAs(row, other) || this.#isRestampedAs({ ...row, total: other }, row.total);
      if (!isRestamped && !this.#isExempt(row))
        return `The counter ${name} has two histories: ${JSON.stringify([other, row.total])}.`;
    }
    return undefined;
  }

  /** Correcting a writer's timestamps changes the time of its totals, but must preserve their amounts. */
  #isRestampedAs({ total, writer }: LedgerRow, found: CounterTotal | undefined): boolean {
    const { increments = 0, decrements = 0 } = found ?? {};
    return this.history.restamps.hasWriter(writer) && increments >= total.increments && decrements >= total.decrements;
  }

  #isExempt({ createdAt, uuid }: LedgerRow): boolean {
    const { exemptions, restamps } = this.history;
    return (restamps.has(createdAt) && exemptions.grant("restamped-entry", uuid)) || mayMiscount(this.history, uuid);
  }
}

const creationOf = ({ uuid, conflictOf, createdAt }: EntryState): string =>
  nameOfCreation({ uuid: conflictOf ?? uuid, ...createdAt });

function* rowsOf(states: readonly EntryState[]): Generator<[name: string, row: LedgerRow]> {
  for (const state of states) {
    if (state.kind !== "live") continue;
    const [uuid, creation] = [state.conflictOf ?? state.uuid, creationOf(state)];
    for (const [attribute, { counter, named }] of state.attributes)
      for (const [writer, total] of counter?.totals ?? [])
        yield [
          `"${attribute}" of writer ${writer} in ${creation}`,
          { uuid, creation, createdAt: state.createdAt, writer, total, isAssigned: named?.has(ASSIGNED) ?? false },
        ];
  }
}

/**
 * Unless a writer's history has forked, its later total includes all the increments in its earlier total, plus at least
 * one more, or else belongs to a count.
 */
const areOfOneHistory = (one: LedgerRow, other: LedgerRow): boolean => {
  const [{ total: earlier }, { total: later, isAssigned }] =
    one.total.ts <= other.total.ts ? [one, other] : [other, one];
  const [added, subtracted] = [later.increments - earlier.increments, later.decrements - earlier.decrements];
  if (isAssigned && added === 0 && subtracted === 0) return true;
  return added >= 0 && subtracted >= 0 && added + subtracted > 0 === later.ts > earlier.ts;
};
