import { isAssignment } from "../api/compare-assignment.js";
import type { Operation, ValueChange } from "../api/messages.js";
import type { LocalTransaction, StoredRejection } from "./rows.js";

/*
 * The rule for dependencies. A rejected write takes along every queued transaction that depends on it, directly or
 * through other transactions. A transaction depends on an earlier transaction, its base, in these cases:
 *
 * 1. It uses an entry that the base creates.
 * 2. It expects a value that the base wrote.
 * 3. It assigns a number to a counter that the base changed. An assignment is sent as a difference.
 * 4. It does nothing but overwrite the base's registers or map keys (a further edit).
 * 5. It overwrites a value of the base or deletes one of its entries, and moves one of its counters back (a reversal).
 *    Any amount in the opposite direction counts, and so does a counter of another rejected transaction.
 *
 * Increments, reads and other overwrites create no dependency. Otherwise, one rejected bill would take along all later
 * guests of a restaurant table. `upload-order.ts` defines which transactions depend on an upload.
 */

/**
 * Returns the rejected transactions of a queue and all transactions that depend on them, in order.
 *
 * @param item the earlier rejections that the rejected transactions join. A reversal may move their counters back.
 */
export const withDependents = <T extends LocalTransaction>(
  queue: readonly T[],
  isRejected: (one: T) => boolean,
  item: readonly LocalTransaction[] = [],
): T[] => {
  const rejected = new RejectedWrites();
  for (const one of item) rejected.addCounts(one);
  return queue.filter((one) => {
    const isTaken = isRejected(one) || rejected.basesOf(one).length > 0;
    if (isTaken) rejected.add(one);
    else rejected.forgetOverwritten(one);
    return isTaken;
  });
};

/**
 * Divides rejections into items, in the order of a retry. A rejection shares an item with its bases. Rejections that
 * write the same field share an item too, so that they cannot be retried in the wrong order.
 */
export const groupIntoItems = <T extends LocalTransaction & Pick<StoredRejection, "waitedFor">>(
  rejections: readonly T[],
): [T, ...T[]][] => {
  const earlier = new RejectedWrites();
  const positionsByNonce = new Map<number, number>();
  // This is a union-find structure, in which the root of an item is its oldest rejection.
  const parents = rejections.map((_, at) => at);
  const rootOf = (at: number): number => (parents[at] === at ? at : rootOf(parents[at] as number));
  for (const [at, one] of rejections.entries()) {
    const related = [...earlier.basesOf(one), ...earlier.overwrittenBy(one)].map(({ nonce }) => nonce);
    for (const nonce of [...related, ...(one.waitedFor ?? [])]) {
      const roots = [at, positionsByNonce.get(nonce) ?? at].map(rootOf);
      parents[Math.max(...roots)] = Math.min(...roots);
    }
    earlier.add(one);
    positionsByNonce.set(one.nonce, at);
  }
  const items = rejections.map((): T[] => []);
  for (const [at, one] of rejections.entries()) items[rootOf(at)]?.push(one);
  return items.map(withCreationsFirst).filter((item): item is [T, ...T[]] => item.length > 0);
};

/** Returns the same items as `groupIntoItems`. If only whole items have gone since `former`, it keeps the others. */
export const regroup = <T extends LocalTransaction & Pick<StoredRejection, "waitedFor">>(
  former: readonly (readonly [T, ...T[]])[],
  rejections: readonly T[],
): (readonly [T, ...T[]])[] => {
  const listed = new Set(rejections);
  const kept = former.filter((item) => item.every((one) => listed.has(one)));
  const hasOnlyLost = kept.reduce((count, item) => count + item.length, 0) === rejections.length;
  // Only a counter lets one item affect the others, by making a transaction that deletes an entry a reversal.
  const hasDeletion = (one: T): boolean => one.operations.some(({ op }) => op === "delete");
  const isReversal = (one: T): boolean => hasDeletion(one) && countsOf(writesOf(one), -1).length > 0;
  return hasOnlyLost && !rejections.some(isReversal) ? kept : groupIntoItems(rejections);
};

/**
 * Moves each retried creation in front of the first transaction that needs the new entry. The retry can have been
 * queued behind the resends that follow its original. Every other transaction keeps its place.
 */
const withCreationsFirst = <T extends LocalTransaction>(item: readonly T[]): T[] => {
  const ordered: T[] = [];
  const firstUsers = new Map<unknown, T>();
  for (const one of item) {
    const created = one.isRepeatInDoubt ? one.operations.filter(({ op }) => op === "create") : [];
    const users = created.flatMap(({ uuid }) => firstUsers.get(uuid) ?? []);
    const at = Math.min(ordered.length, ...users.map((user) => ordered.indexOf(user)));
    const mustStay = ordered.slice(at).some((earlier) => overwritesRetry(one, earlier));
    ordered.splice(mustStay ? ordered.length : at, 0, one);
    for (const used of one.operations.flatMap(usedBy)) if (!firstUsers.has(used)) firstUsers.set(used, one);
  }
  return ordered;
};

/** Returns whether a transaction overwrites a field of an existing entry that an earlier retry writes too. */
const overwritesRetry = (one: LocalTransaction, earlier: LocalTransaction): boolean => {
  const fields = new Set(earlier.isRepeatInDoubt ? writesOf(earlier).flatMap(fieldsOf) : []);
  return writesOf(one).some((write) => write.op === "modify" && fieldsOf(write).some((field) => fields.has(field)));
};

/**
 * Returns whether a transaction may depend on an earlier transaction that can no longer be read. A server detects a
 * missing base itself, except for the base of an assignment or of a reversal.
 */
export const mayDependOnUnreadable = (one: LocalTransaction): boolean => {
  const writes = writesOf(one).filter(({ op }) => op !== "create");
  const overwrites = writes.some((write) => write.op === "delete" || fieldsOf(write).length > 0);
  const changes = writes.flatMap((write) => Object.values(write.changes));
  return changes.some((change) => isAssignment(change) || (overwrites && change.merge === "counter"));
};

/** Returns the operations of a transaction that are not conditions. */
export const writesOf = ({ operations }: Pick<LocalTransaction, "operations">): Operation[] =>
  operations.filter(({ isCondition }) => !isCondition);

/** Returns the UUID of an operation's entry, and every written value that could be a reference. */
export const usedBy = ({ changes, uuid }: Operation): unknown[] => [
  uuid,
  ...Object.values(changes).flatMap((change): unknown => {
    if (change.merge === "register") return change.value;
    return change.merge === "set" ? change.add : [];
  }),
];

type Index = Map<unknown, LocalTransaction[]>;

/** Indexes rejected transactions by what they write, and finds the bases of a later transaction among them. */
class RejectedWrites {
  readonly #byCreatedEntry: Index = new Map();
  readonly #byUsedEntry: Index = new Map();
  /** The last writer of each field. A field is a register, a set element or a map key. */
  readonly #byField: Index = new Map();
  /** The transactions that have contributed to the current value of each attribute. */
  readonly #byAttribute: Index = new Map();
  readonly #counts = new Set<string>();

  basesOf(one: LocalTransaction): LocalTransaction[] {
    const { operations } = one;
    const writes = writesOf(one);
    const conditions = operations.filter(({ isCondition }) => isCondition);
    // A transaction that a node has confirmed before still goes to the server if it only uses a missing entry. The
    // server detects that itself, and may yet receive the entry from another node.
    const used = "confirmed" in one && one.confirmed ? [] : operations.flatMap(usedBy);
    const expected = attributesOf(conditions);
    const assigned = attributesOf(writes, isAssignment);
    // If a register has become a set or a map, the change is a difference from the register's value, like an
    // assignment.
    const converted = attributesOf(writes, ({ merge }) => merge === "set" || merge === "map");
    const isFurtherEdit = writes.every((write) => this.#onlyOverwrites(write));
    const movesBack = countsOf(writes, -1).some((count) => this.#counts.has(count));
    const deleted = writes.flatMap(({ op, uuid }) => (op === "delete" ? uuid : []));
    return [
      ...lookUp(this.#byCreatedEntry, used),
      ...lookUp(this.#byAttribute, expected),
      ...lookUp(this.#byAttribute, assigned),
      ...lookUp(this.#byField, converted),
      ...(isFurtherEdit || movesBack ? this.overwrittenBy(one) : []),
      // The deletion of an entry also deletes the children that refer to it.
      ...(movesBack ? lookUp(this.#byUsedEntry, deleted) : []),
    ];
  }

  overwrittenBy(one: LocalTransaction): LocalTransaction[] {
    return lookUp(this.#byField, writesOf(one).flatMap(fieldsOf));
  }

  add(one: LocalTransaction): void {
    this.forgetOverwritten(one);
    this.addCounts(one);
    for (const write of writesOf(one)) {
      insert(this.#byUsedEntry, usedBy(write), one);
      if (write.op === "create") insert(this.#byCreatedEntry, [write.uuid], one);
      else {
        insert(this.#byField, fieldsOf(write), one);
        insert(this.#byAttribute, attributesOf([write]), one);
      }
    }
  }

  addCounts(one: LocalTransaction): void {
    for (const count of countsOf(writesOf(one), 1)) this.#counts.add(count);
  }

  /** Forgets the values that a transaction replaces, because later transactions build on the new values. */
  forgetOverwritten(one: LocalTransaction): void {
    const writes = writesOf(one);
    for (const field of writes.flatMap(fieldsOf)) this.#byField.delete(field);
    for (const attribute of attributesOf(writes, (change) => change.merge === "register" || isAssignment(change)))
      this.#byAttribute.delete(attribute);
  }

  #onlyOverwrites(write: Operation): boolean {
    return (
      write.op === "modify" &&
      Object.values(write.changes).every(({ merge }) => merge === "register" || merge === "map") &&
      fieldsOf(write).every((field) => this.#byField.has(field))
    );
  }
}

const lookUp = (index: Index, keys: readonly unknown[]): LocalTransaction[] =>
  keys.flatMap((key) => index.get(key) ?? []);

const insert = (index: Index, keys: readonly unknown[], one: LocalTransaction): void => {
  for (const key of keys) {
    if (!index.has(key)) index.set(key, []);
    index.get(key)?.push(one);
  }
};

const keyOf = (...parts: unknown[]): string => JSON.stringify(parts);

/** Returns a key for each attribute whose change passes `test`. */
const attributesOf = (operations: readonly Operation[], test = (_: ValueChange): boolean => true): string[] =>
  operations.flatMap(({ changes, uuid }) =>
    Object.entries(changes).flatMap(([name, change]) => (test(change) ? keyOf(uuid, name) : [])),
  );

/** Returns a key for each field that an operation overwrites. A register has the key of its attribute. */
const fieldsOf = ({ changes, uuid }: Operation): string[] =>
  Object.entries(changes).flatMap(([name, change]) => {
    if (change.merge === "counter") return [];
    if (change.merge === "register") return keyOf(uuid, name);
    const written = change.merge === "map" ? Object.keys(change.set) : change.add;
    return [...written, ...change.remove].map((part) => keyOf(uuid, name, part));
  });

/**
 * Returns a key for each changed counter and its direction. A `sign` of -1 gives the opposite direction. Zero has both
 * directions, because a retry can combine a payment and its reversal into one change.
 */
const countsOf = (writes: readonly Operation[], sign: 1 | -1): string[] =>
  writes.flatMap(({ changes, uuid }) =>
    Object.entries(changes).flatMap(([name, change]) => {
      if (change.merge !== "counter") return [];
      const directions = [1, -1].filter((direction) => direction * sign * change.increment >= 0);
      return directions.map((direction) => keyOf(uuid, name, direction));
    }),
  );
