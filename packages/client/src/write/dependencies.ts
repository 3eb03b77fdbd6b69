import type { Operation } from "../api/messages.js";
import { type LocalTransaction, type QueuedTransaction, type StoredRejection, UPLOAD } from "../local/stored-rows.js";

/*
 * A transaction depends on an earlier transaction if it overwrites the same register or map key, has a condition on
 * that register, or uses an entry that the earlier transaction creates. It also depends on the uploads that it has
 * waited for.
 */

/** Returns whether a transaction has anything but conditions. */
export const hasWrites = (operations: readonly Operation[]): boolean => operations.some((one) => !one.isCondition);

/** Returns a string for each register and map key that an operation overwrites. */
const overwrittenBy = ({ changes, uuid }: Operation): string[] =>
  Object.entries(changes).flatMap(([name, change]) => {
    const keys = change.merge === "map" ? [...Object.keys(change.set), ...change.remove] : [];
    return (change.merge === "register" ? [""] : keys).map((key) => JSON.stringify([uuid, name, key]));
  });

/** Returns the UUID of an operation's entry, and every written value that could be a reference. */
export const usedBy = ({ changes, uuid }: Operation): unknown[] => [
  uuid,
  ...Object.values(changes).flatMap((change): unknown => {
    if (change.merge === "register") return change.value;
    return change.merge === "set" ? change.add : [];
  }),
];

const providedBy = (operation: Operation): string[] => {
  if (operation.isCondition) return [];
  return operation.op === "create" ? [operation.uuid] : overwrittenBy(operation);
};

/** Divides transactions into groups that do not depend on each other, and keeps their order. */
export const dependentGroups = <T extends StoredRejection>(transactions: readonly T[]): [T, ...T[]][] => {
  const providers = new Map<unknown, number>();
  // This is a union-find structure, in which the root of a group is its oldest transaction.
  const parents = transactions.map((_, at) => at);
  const rootOf = (at: number): number => (parents[at] === at ? at : rootOf(parents[at] as number));
  for (const [at, { nonce, operations, waitedFor = [] }] of transactions.entries()) {
    const awaited = waitedFor.map((upload) => UPLOAD + upload);
    for (const needed of [...operations.flatMap(usedBy), ...operations.flatMap(overwrittenBy), ...awaited]) {
      const roots = [at, providers.get(needed) ?? at].map(rootOf);
      parents[Math.max(...roots)] = Math.min(...roots);
    }
    for (const provided of [...operations.flatMap(providedBy), UPLOAD + nonce]) providers.set(provided, at);
  }
  const groups = transactions.map((): T[] => []);
  for (const [at, one] of transactions.entries()) groups[rootOf(at)]?.push(one);
  return groups.filter((group): group is [T, ...T[]] => group.length > 0);
};

/**
 * Returns the later transactions that are pointless without a rejected transaction. They use an entry that was never
 * created, or do nothing but continue the rejected edit. The server decides about all other dependent transactions.
 */
export const followersOf = (rejected: LocalTransaction, later: readonly QueuedTransaction[]): QueuedTransaction[] => {
  const missing = new Set<unknown>(rejected.operations.flatMap(providedBy));
  const isMissing = (needed: unknown): boolean => missing.has(needed);
  const continuesEdit = (operation: Operation): boolean =>
    operation.op === "modify" &&
    Object.values(operation.changes).every((change) => change.merge === "register" || change.merge === "map") &&
    overwrittenBy(operation).every(isMissing);
  return later.filter(({ attempts, former, operations }) => {
    // Only a server can decide about a transaction that may have been applied, and so about its own followers.
    const follows =
      attempts === 0 &&
      !former &&
      (operations.flatMap(usedBy).some(isMissing) || (operations.length > 0 && operations.every(continuesEdit)));
    for (const provided of operations.flatMap(providedBy)) {
      if (follows) missing.add(provided);
      else missing.delete(provided);
    }
    return follows;
  });
};
