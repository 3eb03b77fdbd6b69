import {
  type AttributeState,
  type ChangeId,
  COUNTED,
  type EntryState,
  liveCreations,
  newestChangeOf,
} from "@concordat/crdt";
import type { DeclaredMerges } from "../database/constraint-index.js";
import { countedRowsOf, encodeRows } from "../merge-type/client-counts.js";
import { withCounted, writeNamed } from "../merge-type/merge-type-writes.js";
import { visibleEntry } from "../merge-type/visible-state.js";
import { visibleValue } from "../merge-type/visible-value.js";

interface CombinedEntry {
  /** The creation without the rejected increments. */
  readonly wanted: EntryState;
  /** The other live creations of the UUID. */
  readonly others: readonly EntryState[];
  readonly merges: DeclaredMerges;
}

/**
 * Subtracts a site's rejected increments from `state`, which is a counter in one creation of a combined entry. Writing
 * the previous number instead would count a client's total twice if another creation stores that total too.
 *
 * @returns `undefined` if the entry is not combined, or if the site has done more than increment the counter.
 */
export const withoutIncrements = (
  name: string,
  state: AttributeState,
  { wanted, others, merges }: CombinedEntry,
  changeId: ChangeId,
): AttributeState | undefined => {
  const before = wanted.attributes.get(name);
  if (!before?.counter || state.register !== before.register || state.set || state.map) return undefined;
  const combined: readonly EntryState[] = liveCreations([wanted, ...others]);
  if (combined.length < 2 || !combined.includes(wanted)) return undefined;
  const sumWith = (counter: AttributeState): number => {
    const creation = { ...wanted, attributes: new Map(wanted.attributes).set(name, counter) };
    const entry = visibleEntry([creation, ...others], merges);
    return Number(visibleValue(entry?.attributes.get(name) ?? {}, "counter") ?? 0);
  };
  // The row's key is the same on every node that rejects these increments, so they are subtracted once.
  const rows = countedRowsOf(state).set(`+rejected ${newestChangeOf(state)?.ts}`, [
    0,
    sumWith(before) - sumWith(state),
  ]);
  return writeNamed(withCounted(state, 0, changeId), COUNTED, encodeRows(rows), changeId);
};
