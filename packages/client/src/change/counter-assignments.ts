import { mapMembers } from "@concordat/json/portable";
import type { Entry } from "@concordat/replica/portable";
import { type CounterState, compareAssignment, mayRecordDifference } from "../api/compare-assignment.js";
import type { Operation, ValueChange } from "../api/messages.js";

export type CounterChange = Extract<ValueChange, { merge: "counter" }>;

/** The adjustments of the cached and the predicted entries, by stored name. See `EntryRow.adjustments`. */
export const ADJUSTMENTS = new WeakMap<Entry, ReadonlyMap<string, number>>();

export const counterStateOf = (entry: Entry, stored: string, included = 0): CounterState => {
  const value = entry.attributes[stored];
  const adjustment = ADJUSTMENTS.get(entry)?.get(stored) ?? 0;
  return { value: typeof value === "number" ? value : 0, adjustment, included };
};

/** Returns the operations of a new transaction, whose assignments keep their differences if other writes may record them. */
export const withKeptDifferences = (operations: readonly Operation[]): readonly Operation[] => {
  const isAssigned = (change: ValueChange): boolean => change.merge === "counter" && change.isAssigned === true;
  const assigns = ({ changes }: Operation): boolean => Object.values(changes).some(isAssigned);
  if (!operations.some(assigns) || !mayRecordDifference(operations)) return operations;
  const mark = (change: ValueChange): ValueChange =>
    change.merge === "counter" && isAssigned(change) ? { ...change, keepsDifference: true } : change;
  return operations.map((one) => ({ ...one, changes: mapMembers(one.changes, mark) }));
};

/** Returns an assignment that overwrites the other assignments which a counter has received since the user saw it. */
export const rebaseAssignment = (change: CounterChange, now: CounterState): CounterChange => {
  const verdict = compareAssignment(change, now);
  if (verdict === "apply" || change.keepsDifference) return change;
  const difference = verdict === "equal" ? 0 : (change.value ?? now.value) - now.value;
  return { ...change, increment: now.included + difference, adjustment: now.adjustment };
};

/**
 * Remembers the values that a tab has shown for each assigned counter. A form knows only the number that its user saw,
 * and this record tells whether increments or an assignment have changed that number since.
 */
export class ShownCounts {
  readonly #rangesByKey = new Map<string, readonly [lowest: number, highest: number]>();

  /** Sets the adjustments of an entry that the application may read. */
  observe(entry: Entry, adjustments: ReadonlyMap<string, number>): void {
    ADJUSTMENTS.set(entry, adjustments);
    for (const stored of adjustments.keys()) {
      const { adjustment, value } = counterStateOf(entry, stored);
      const key = keyOf(entry, stored, adjustment);
      const [lowest, highest] = this.#rangesByKey.get(key) ?? [value, value];
      this.#rangesByKey.set(key, [Math.min(lowest, value), Math.max(highest, value)]);
    }
  }

  /**
   * Returns a counter's adjustment at the time when the user saw the number `seen`. If the counter has not had that
   * number since its last assignment, the whole change is attributed to that assignment.
   */
  adjustmentAt(entry: Entry, stored: string, seen: number): number {
    const { adjustment, value } = counterStateOf(entry, stored);
    const [lowest, highest] = this.#rangesByKey.get(keyOf(entry, stored, adjustment)) ?? [value, value];
    return adjustment === 0 || (lowest <= seen && seen <= highest) ? adjustment : adjustment - (value - seen);
  }
}

const keyOf = ({ uuid }: Entry, stored: string, adjustment: number): string => `${uuid} ${adjustment} ${stored}`;
