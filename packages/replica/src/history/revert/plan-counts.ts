import { ASSIGNED, valuesIn } from "@concordat/crdt";
import type { ClientCount } from "../../api/entry.js";
import { recordUuidAt } from "../../database/record-uuid.js";
import { countedRowsOf, mergedRows } from "../../merge-type/client-counts.js";
import { clientCountNameOf, countNameOf, hasSeenCount, isSeenRow } from "../../merge-type/compensations.js";
import { isRevert, microsOf } from "../read/counted-changes.js";
import type { EntryLog } from "../read/entry-log.js";
import type { CounterTimeline, KnownCount } from "../read/timeline.js";
import { unrecordedAssignment } from "../read/unrecorded-writes.js";
import type { HeldContent } from "../record/fields.js";
import type { JudgedChange } from "./existence.js";

export interface PlannedCounts {
  /** The compensating amounts to apply to the counter, as running totals. */
  readonly totals: readonly ClientCount[];
  /** Whether a selected increment is not reverted, because the counter was later set to a number. */
  readonly isSuperseded: boolean;
}

/**
 * Undoes or reapplies counter increments. Each such step is sent as the running total of a synthetic client, which is
 * named after the increment and the step number. The step is therefore counted only once, even if several nodes send
 * it. The function is pure.
 *
 * @param recreatedMicros when the entry was last recreated, which set all of its counters.
 */
export const plannedCounts = (
  { attribute, counts }: CounterTimeline<JudgedChange>,
  entry: EntryLog<JudgedChange>,
  { attributes }: HeldContent,
  recreatedMicros: number,
): PlannedCounts => {
  const state = attributes.get(attribute) ?? {};
  const rows = countedRowsOf(state);
  const sentMicros = new Map<string, number>();
  for (const { changes, client } of counts)
    if (client && changes.some(isRevert) && !sentMicros.has(client.by)) sentMicros.set(client.by, microsOf(changes[0]));
  const own = counts.filter(({ changes }) => !changes.some(isRevert));
  const assignedMicros = own.reduce(
    (latest, { changes: [change], isAssignment }) =>
      isAssignment && !change.isUndone ? Math.max(latest, microsOf(change)) : latest,
    Math.max(recreatedMicros, unrecordedAssignment(entry, attribute)),
  );
  const assignments = mergedRows(valuesIn(state.named?.get(ASSIGNED)));
  // A stored assignment may not say which increments it has seen. Timestamp order is then used instead.
  const saysWhatWasSeen = [...assignments.keys()].some(isSeenRow);
  // Only an assignment, a creation or a deletion decides whether other transactions' increments count.
  const affectsOthers =
    entry.changes.some(({ action, isSelected }) => isSelected && action !== "changed") ||
    own.some(({ changes, isAssignment }) => isAssignment && changes.some(({ isSelected }) => isSelected));
  const totals: ClientCount[] = [];
  let isSuperseded = false;
  for (const count of own) {
    if (count.amount === 0) continue;
    const [name, micros] = [nameOfCount(count), microsOf(count.changes[0])];
    let turn = 0;
    while (sentMicros.has(`${name} ${turn + 1}`) || rows.has(`+${name} ${turn + 1}`)) turn += 1;
    const send = (total: number): unknown =>
      totals.push({ by: `${name} ${turn + 1}`, step: count.client ? micros : 0, total });
    const isInForce = count.changes.every(({ isUndone }) => !isUndone);
    const isSelected = count.changes.some((change) => change.isSelected);
    if (!isSelected && !affectsOthers) continue;
    const lastSentMicros = sentMicros.get(`${name} ${turn}`);
    // The counter was later set to an absolute value (after a stocktake, for example), and that value already accounts
    // for the increment.
    const isAssignedSince = assignedMicros > micros;
    if (isInForce === (turn % 2 === 0)) {
      // The increment was cancelled twice: once by the assignment, and once by a revert on a node that had not received
      // the assignment.
      const isTakenTwice =
        isAssignedSince &&
        assignedMicros > recreatedMicros &&
        assignedMicros < (lastSentMicros ?? 0) &&
        (!saysWhatWasSeen || hasSeenCount(assignments, name, micros));
      if (!isSelected || isInForce || !isTakenTwice) continue;
      send(count.amount);
      isSuperseded = true;
    }
    // The count was turned by a revert whose record this node lacks, as a site lacks the records of full nodes.
    else if (!isSelected && turn > 0 && lastSentMicros === undefined) continue;
    else if (isAssignedSince) isSuperseded ||= isSelected;
    else send(isInForce ? count.amount : -count.amount);
  }
  return { totals, isSuperseded };
};

/** Returns whether the recorded compensations before `micros` have left an increment undone. */
export const wasCompensated = (
  count: KnownCount<JudgedChange>,
  { counts }: CounterTimeline<JudgedChange>,
  micros: number,
): boolean => {
  const isEarlierRevert = (change: JudgedChange): boolean => isRevert(change) && microsOf(change) < micros;
  const sent = new Set(counts.map(({ changes, client }) => changes.some(isEarlierRevert) && client?.by));
  let turn = 0;
  while (sent.has(`${nameOfCount(count)} ${turn + 1}`)) turn += 1;
  return turn % 2 === 1;
};

/**
 * Returns a name for an increment. The name is the same on every node, and does not change when timestamps are
 * corrected.
 */
const nameOfCount = ({ changes: [{ record }], client }: KnownCount<JudgedChange>): string => {
  if (client) return clientCountNameOf(client.by, client.step);
  return countNameOf(record.stampMicros > 0 ? recordUuidAt(record.id, record.stampMicros) : record.id);
};
