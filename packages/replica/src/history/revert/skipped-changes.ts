import { sameValue } from "@concordat/crdt";
import { isRevert, microsOf } from "../read/counted-changes.js";
import type { EntryLog } from "../read/entry-log.js";
import { turnAfter } from "../read/history-log.js";
import { type Timeline, timelineOf } from "../read/timeline.js";
import { isCreation, type JudgedChange, keptRecreationIn, wasUndone } from "./existence.js";
import { wasCompensated } from "./plan-counts.js";

/*
 * A revert marks whole transactions, even if it has to skip one of their entries. For that entry, the transaction keeps
 * its former state until it is selected again. No record lists the skipped entries. A revert has skipped an entry if it
 * did not write to the entry although the entry showed a change that the revert had marked.
 *
 * A change that was hidden by a later write or deletion does not count as skipped, because there was nothing to undo.
 * It stays undone, so two mistakes can be reverted in either order.
 */

/** Corrects `isUndone` for each unselected change whose last revert has skipped the entry. The function is pure. */
export const withSkippedChanges = (entry: EntryLog<JudgedChange>): EntryLog<JudgedChange> => {
  const { changes, content } = entry;
  const writers = new Set(changes.map(({ record }) => record.revert));
  const unwritten = new Map<JudgedChange, number>();
  for (const change of changes) {
    const turn = change.isSelected ? 0 : turnAfter(change.marks);
    const last = turn === 0 ? [] : change.marks.filter((mark) => mark.turn === turn);
    if (last[0] && !last.some(({ revert }) => writers.has(revert))) unwritten.set(change, last[0].micros);
  }
  if (unwritten.size === 0 || content === undefined) return entry;
  const timeline = timelineOf(entry, content, (change) => unwritten.has(change));
  const skipped = new Set<JudgedChange>();
  for (const micros of new Set(unwritten.values())) {
    const marked = new Set([...unwritten].flatMap(([change, markedMicros]) => (markedMicros === micros ? change : [])));
    const earlier = changes.filter((change) => microsOf(change) < micros);
    const last = earlier.findLast(({ action }) => action !== "changed");
    const isDeleted = last?.action === "deleted";
    const next = changes.find((change) => microsOf(change) > micros && change.action !== "changed");
    // A revert undoes the marked changes when it restores an entry, but a conflict resolution does not.
    const isHidden = isDeleted && (next?.action === "restored" ? isRevert(next) : last.isUndone || isRevert(last));
    const kept = keptRecreationIn(earlier, (change) => wasUndone(change, micros));
    const writing = new Set([...marked].filter((change) => change !== kept));
    const isSkipped =
      hasKeptExistence(earlier, marked, micros, isDeleted) ||
      (!isHidden && (hasKeptField(timeline, writing, micros) || hasKeptCount(timeline, writing, micros)));
    if (isSkipped) for (const change of marked) skipped.add(change);
  }
  return { ...entry, changes: changes.map((one) => (skipped.has(one) ? { ...one, isUndone: !one.isUndone } : one)) };
};

/** Returns whether the revert at `micros` should have deleted or restored the entry for one of the `marked` changes. */
const hasKeptExistence = (
  earlier: readonly JudgedChange[],
  marked: ReadonlySet<JudgedChange>,
  micros: number,
  isDeleted: boolean,
): boolean => {
  const own = earlier.filter((change) => !isRevert(change));
  if (!own.some((change) => marked.has(change) && change.action !== "changed")) return false;
  // A write keeps the entry alive even if its creation is undone, but not if the write has lost to a deletion.
  const inForce = own.filter((change) => !wasUndone(change, micros));
  const latest = inForce.at(-1);
  const birth = latest && earlier.findLast((change) => isCreation(change) && microsOf(change) <= microsOf(latest));
  const end = inForce.find((one) => one.action === "deleted" && microsOf(one) > (birth ? microsOf(birth) : 0));
  const last = end ?? latest;
  const first = own.find(({ action }) => action !== "changed");
  const shouldExist = last ? last.action !== "deleted" : first?.action === "deleted";
  return shouldExist === isDeleted;
};

/** Returns whether the revert at `micros` should have changed a field that one of the `marked` changes wrote. */
const hasKeptField = ({ fields }: Timeline<JudgedChange>, marked: ReadonlySet<JudgedChange>, micros: number): boolean =>
  fields.some(({ values, writes }) => {
    if (!writes.some(({ change }) => marked.has(change))) return false;
    const earlier = values.filter((known) => known.micros < micros);
    const wanted = earlier.find(
      ({ change, isPermanentlyUndone }) =>
        !isPermanentlyUndone && !(change && (isRevert(change) || wasUndone(change, micros))),
    );
    return !sameValue(earlier[0]?.value, wanted?.value);
  });

/** Returns whether the revert at `micros` should have undone or reapplied an increment of a `marked` change. */
const hasKeptCount = ({ counters }: Timeline<JudgedChange>, marked: ReadonlySet<JudgedChange>, micros: number) =>
  counters.some((counter) => {
    const assignedMicros = counter.counts
      .flatMap(({ changes: [change], isAssignment }) => (isAssignment ? change : []))
      .filter((change) => microsOf(change) < micros && !wasUndone(change, micros))
      .reduce((latest, change) => Math.max(latest, microsOf(change)), 0);
    return counter.counts.some((count) => {
      const change = count.changes.find((one) => marked.has(one) && microsOf(one) >= assignedMicros);
      // If the previous revert has skipped the increment, this revert had nothing to do.
      return count.amount !== 0 && change && wasCompensated(count, counter, micros) !== wasUndone(change, micros);
    });
  });
