import { deletedEntry, type EntryState, lostUpdates, type Uuid } from "@concordat/crdt";
import { ProtocolError } from "@concordat/protocol";
import type { SkippedEntry } from "../../api/history.js";
import { ReplicaError } from "../../api/replica-error.js";
import { parentOf } from "../../areas/parents.js";
import { referrersOf } from "../../constraint/dangling-references.js";
import { referencesOf, targetsOf } from "../../constraint/ruled-values.js";
import type { EntryTransaction } from "../../transaction/entry-transaction.js";
import { currentIn } from "../../transaction/family-writes.js";
import { rejectedEntries } from "../../transaction/stage-transaction.js";
import { type EntryLog, heldEntryOf, readEntryLog } from "../read/entry-log.js";
import { type HistoryLog, isUndoneAt, withHistoryLog } from "../read/history-log.js";
import { fieldKey } from "../record/fields.js";
import { plannedState } from "./apply-plan.js";
import type { JudgedChange } from "./existence.js";
import { type EntryPlan, planEntry, type Skip } from "./plan-entry.js";

export interface StepOutcome {
  /** The entries that were left alone, completely or in part, because of what others have written. */
  readonly skipped: readonly SkippedEntry[];
  /** The entries that were left alone, but that may succeed once the other steps have run. */
  readonly blocked: readonly SkippedEntry[];
  /** For each written entry, when the value of each field was originally written. */
  readonly origins: ReadonlyMap<Uuid, ReadonlyMap<string, number>>;
}

interface EntryWrite {
  readonly plan: EntryPlan;
  readonly state: EntryState;
  /** The creations that are deleted again, because the entry returns with the updates that had lost to the deletion. */
  readonly settled: readonly EntryState[];
}

/**
 * Writes the revert of some entries into `transaction`, leaving out those that its commit would reject. Earlier writes
 * to these entries must already be committed.
 *
 * @param turns the turn that the revert gives to each selected transaction.
 */
export const revertEntries = async (
  transaction: EntryTransaction,
  uuids: readonly Uuid[],
  turns: ReadonlyMap<Uuid, number>,
): Promise<StepOutcome> => {
  const { batch, database } = transaction;
  const writes = new Map<Uuid, EntryWrite>();
  const [skipped, blocked]: [SkippedEntry[], SkippedEntry[]] = [[], []];
  await batch.load(uuids);
  await withHistoryLog(database, async (log) => {
    for (const uuid of uuids) {
      const entry = await readEntryLog(log, heldEntryOf(log, uuid, batch.creationsOf(uuid)));
      try {
        const { plan, write } = await planned(transaction, await judged(log, entry, turns));
        if (write) writes.set(uuid, write);
        else if (plan.skip) skipped.push(skippedEntry(uuid, plan.skip));
      } catch (error) {
        if (!(error instanceof ReplicaError || error instanceof ProtocolError)) throw error;
        skipped.push(rejectedEntry(uuid, error));
      }
    }
  });
  // Leaving out one entry can block another, whose unique value it keeps, or to which it keeps referring.
  for (let obstacles = await obstaclesTo(transaction, writes); obstacles.length > 0; ) {
    for (const obstacle of obstacles) if (writes.delete(obstacle.uuid)) blocked.push(obstacle);
    obstacles = await obstaclesTo(transaction, writes);
  }
  const origins = new Map<Uuid, ReadonlyMap<string, number>>();
  for (const [uuid, { plan }] of writes) {
    origins.set(uuid, new Map(plan.fields.map((field) => [fieldKey(field), field.originMicros])));
    if (plan.skip) skipped.push(skippedEntry(uuid, plan.skip));
  }
  return { skipped, blocked, origins };
};

const judged = async (
  log: HistoryLog,
  entry: EntryLog,
  turns: ReadonlyMap<Uuid, number>,
): Promise<EntryLog<JudgedChange>> => {
  const changes: JudgedChange[] = [];
  for (const change of entry.changes) {
    const turn = turns.get(change.record.id);
    const isUndone = isUndoneAt(Math.max(turn ?? 0, await log.turnOf(change.record)));
    changes.push({ ...change, isSelected: turn !== undefined, isUndone });
  }
  return { ...entry, changes };
};

const planned = async (
  transaction: EntryTransaction,
  entry: EntryLog<JudgedChange>,
): Promise<{ readonly plan: EntryPlan; readonly write?: EntryWrite }> => {
  const { area, batch, changeId, constraints, database } = transaction;
  const { content } = entry;
  const withWrite = (plan: EntryPlan) => {
    if (content === undefined || plan.action === "keep") return { plan };
    const settled = content.creations.flatMap((one) =>
      one.kind === "tombstone" && lostUpdates(one) ? deletedEntry(one, changeId) : [],
    );
    return { plan, write: { plan, state: plannedState(plan, content, changeId, constraints.merges), settled } };
  };
  const first: { readonly plan: EntryPlan; readonly write?: EntryWrite } = withWrite(planEntry(entry));
  const parent = area === undefined ? undefined : parentOf(database, first.write?.state ?? content?.visible)?.uuid;
  if (parent) await batch.load([parent]);
  // A child is always in the area of its parent, whatever area it had before.
  return parent && batch.visible(parent)?.kind === "live" ? withWrite(planEntry(entry, area)) : first;
};

/**
 * Puts `writes` into the transaction in place of its earlier writes, and returns the entries that cannot be written.
 */
const obstaclesTo = async (
  transaction: EntryTransaction,
  writes: ReadonlyMap<Uuid, EntryWrite>,
): Promise<SkippedEntry[]> => {
  putWrites(transaction, writes);
  const rejected = [...(await rejectedEntries(transaction))].filter(([uuid]) => writes.has(uuid));
  // References come second, because the reference of a rejected entry must not keep its target.
  if (rejected.length > 0) return rejected.map(([uuid, error]) => rejectedEntry(uuid, error));
  // The validation has added cascading deletions, which would hide the references of children.
  putWrites(transaction, writes);
  return referencedDeletions(transaction);
};

const putWrites = ({ creations, adopted, written }: EntryTransaction, writes: ReadonlyMap<Uuid, EntryWrite>): void => {
  written.clear();
  creations.clear();
  for (const [uuid, { plan, state, settled }] of writes) {
    written.set(uuid, state);
    for (const creation of settled) creations.set(creation.uuid, creation);
    if (plan.action === "return") adopted.add(uuid);
  }
};

/** Returns the entries that the transaction deletes although an entry that stays refers to them. */
const referencedDeletions = async (transaction: EntryTransaction): Promise<SkippedEntry[]> => {
  const { batch, constraints, database, written } = transaction;
  const deleted = new Set([...written].flatMap(([uuid, { kind }]) => (kind === "tombstone" ? uuid : [])));
  if (deleted.size === 0 || constraints.referring.length === 0) return [];
  // The reference rows do not include this transaction, or the earlier steps of a dry run.
  const candidates = [...(await referrersOf(database, [...deleted])), ...batch.staged().keys(), ...written.keys()];
  await batch.load(candidates);
  const referenced: SkippedEntry[] = [];
  for (const referrer of candidates)
    for (const uuid of targetsOf(referencesOf(currentIn(transaction, referrer), constraints))) {
      if (!deleted.delete(uuid)) continue;
      const message = `Entry ${uuid} was not deleted, because entry ${referrer} refers to it.`;
      referenced.push({ uuid, reason: "referenced", attributes: [], message });
    }
  return referenced;
};

const rejectedEntry = (uuid: Uuid, { message }: Error): SkippedEntry => ({
  uuid,
  reason: "rejected",
  attributes: [],
  message,
});

const skippedEntry = (uuid: Uuid, { reason, attributes }: Skip): SkippedEntry => {
  if (reason === "ambiguous") {
    const message = `Entry ${uuid} was not reverted completely, because disconnected nodes created it more than once. Check its history, and correct it by hand.`;
    return { uuid, reason, attributes, message };
  }
  const names = attributes.map((name) => JSON.stringify(name)).join(", ");
  const subject = attributes.length === 0 ? `Entry ${uuid}` : `In entry ${uuid}, ${names}`;
  const cause =
    reason === "not-revertible"
      ? "its merge type cannot return to an earlier value"
      : `somebody else has ${reason === "deleted-since" ? "deleted" : "changed"} it since`;
  return { uuid, reason, attributes, message: `${subject} was left alone, because ${cause}.` };
};
