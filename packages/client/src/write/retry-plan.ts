import type { Uuid } from "@concordat/replica/portable";
import type { Operation, RejectionCode, ValueChange } from "../api/messages.js";
import type { StoredRejection } from "../local/stored-rows.js";
import { usedBy } from "./dependencies.js";
import { combinedChange } from "./value-change.js";

/** The rejections that do not object to the written values. */
const BLAMELESS: readonly RejectionCode[] = ["version_mismatch", "outcome_unknown", "rolled_back", "check_failed"];

interface PlannedOperation extends Operation {
  readonly changes: Record<string, ValueChange>;
}

/** Maps an operation to its transaction, if that transaction has a condition or must follow an upload. */
type Guards = ReadonlyMap<Operation, readonly Operation[]>;

/**
 * Returns the operations of each transaction that retries a group of rejected transactions. The transactions stay
 * separate, because together they may exceed the limits, and because `allows` may insist on each step. The server
 * checks every operation, so a correction must replace the faulty value instead of following it.
 *
 * @param amendments the operations that the application has made on top of the group.
 * @param abandoned the new entries of the group that the amendments have deleted.
 */
export const retryPlan = (
  group: readonly [StoredRejection, ...StoredRejection[]],
  amendments: readonly Operation[],
  abandoned: ReadonlySet<Uuid>,
): Operation[][] => {
  const planned = (operations: readonly Operation[]): PlannedOperation[] =>
    operations.filter(({ uuid }) => !abandoned.has(uuid)).map((one) => ({ ...one, changes: { ...one.changes } }));
  const transactions = group.map(({ operations }) => planned(operations));
  const guarded = transactions.filter((one, at) => group[at]?.waitedFor || one.some(({ isCondition }) => isCondition));
  const guards: Guards = new Map(guarded.flatMap((own) => own.map((one) => [one, own])));

  // An amendment that needs nothing from the group comes first. It may create a parent, or free a unique value.
  const written = new Set<unknown>(transactions.flat().map(({ uuid }) => uuid));
  const preparations: PlannedOperation[] = [];
  for (const one of planned(amendments)) {
    if (usedBy(one).some((used) => written.has(used))) {
      written.add(one.uuid);
      transactions.at(-1)?.push(one);
    } else preparations.push(one);
  }
  const all = transactions.flat();
  transactions[0]?.unshift(...preparations);

  // The user may already have corrected the faulty value in a later transaction of the group.
  const [{ attribute, code, entry, operations }] = group;
  if (entry && attribute) writeFinalValueFirst(all, guards, entry, attribute);
  const suspects = attribute || BLAMELESS.includes(code) || group.length === 1 ? [] : operations;
  for (const { changes, isCondition, op, uuid } of [...suspects, ...amendments])
    if (op === "modify" && !isCondition)
      for (const name of Object.keys(changes)) writeFinalValueFirst(all, guards, uuid, name);

  return transactions
    .map((one) =>
      one.filter(({ changes, isCondition, op }) => isCondition || op !== "modify" || Object.keys(changes).length > 0),
    )
    .filter((one) => one.length > 0);
};

/**
 * Moves the changes to an attribute into the first write to its entry. They stay in place if they refer to a later
 * entry, or if they would pass a condition or an upload.
 */
const writeFinalValueFirst = (all: readonly PlannedOperation[], guards: Guards, uuid: Uuid, name: string): void => {
  const first = all.find((one) => one.uuid === uuid && !one.isCondition);
  if (first === undefined) return;
  const writers = all.slice(all.indexOf(first)).filter((one) => one.uuid === uuid && Object.hasOwn(one.changes, name));
  if (writers.length === 0 || writers.some((one) => one.isCondition || guards.get(one)?.includes(first) === false))
    return;
  const change = writers.map(({ changes }) => changes[name] as ValueChange).reduce(combinedChange);
  const [, ...references] = usedBy({ ...first, changes: { change } });
  if (all.slice(all.indexOf(first)).some((one) => one.op === "create" && references.includes(one.uuid))) return;
  for (const { changes } of writers) delete changes[name];
  first.changes[name] = change;
};
