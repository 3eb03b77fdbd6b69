import type { AttributeChanges, AttributeEdits, Removal } from "./entry.js";
import { expectOwnKeys, isPlain } from "./plain-object.js";
import { ReplicaError } from "./replica-error.js";

/**
 * Removes an attribute's value in `modify`, `modifyAll` or `save`. It works for every type, including `"json"`, for
 * which `null` is a value. Reads then return the attribute's default, if it has one.
 *
 * @example
 * ```ts
 * import { defineKinds, memoryStorage, openReplica, REMOVE } from "concordat";
 *
 * const kinds = defineKinds({ task: { title: { type: "string" }, note: { type: "string" } } });
 * const { task } = (await openReplica({ storage: memoryStorage(), kinds })).kinds;
 * const id = await task.create({ title: "Draft", note: "Check the figures" });
 *
 * await task.modify(id, { note: REMOVE });
 * ```
 */
export const REMOVE = /* @__PURE__ */ Symbol.for("concordat.remove") as Removal;

/**
 * The changes that `modify` accepts. If the call has `seen`, whose type is `Seen`, `undefined` is accepted too. The
 * condition is inside the mapped type, because the compiler then evaluates only the attributes that a call names.
 */
export type ChangesGiven<Changes, Seen> = {
  readonly [N in keyof Changes]: Changes[N] | (undefined extends Seen ? never : undefined);
};

/**
 * Converts a caller's changes to edits, in which `undefined` removes a value.
 *
 * @param declared the attributes that a getter could stand for, by the names that the caller uses.
 * @param seen the values that the caller has read. With them, `undefined` stands for a field that the user has cleared.
 * @throws ReplicaError `invalid_change` for `undefined` without `seen`, or `invalid_argument`.
 */
export const parseChanges = (
  changes: AttributeChanges,
  declared: Readonly<Record<string, unknown>>,
  seen?: object,
): AttributeEdits => {
  expectOwnKeys(changes, "changes", declared);
  let hasRemoval = false;
  for (const name of Object.keys(changes)) {
    const change = changes[name];
    hasRemoval ||= change === REMOVE;
    if (change !== undefined) continue;
    // An instance of a class has `undefined` in every field that nobody has set.
    if (!isPlain(changes)) throw unsetFieldError(name);
    if (!seen) throw undefinedError(name);
  }
  return (hasRemoval ? replaceAll(changes, REMOVE, undefined) : changes) as AttributeEdits;
};

/** Converts edits, in which `undefined` removes a value, to the changes that `modify` accepts. */
export const withRemovals = (edits: AttributeEdits | AttributeChanges): AttributeChanges =>
  replaceAll(edits, undefined, REMOVE) as AttributeChanges;

const replaceAll = (members: object, from: unknown, to: unknown): object =>
  Object.fromEntries(Object.entries(members).map(([name, value]) => [name, value === from ? to : value]));

const undefinedError = (attribute: string): ReplicaError =>
  new ReplicaError(
    "invalid_change",
    `${JSON.stringify(attribute)} is undefined, so nothing was written. Omit the field to keep the stored value, or write REMOVE to remove it.`,
    { attribute },
  );

const unsetFieldError = (name: string): ReplicaError =>
  new ReplicaError(
    "invalid_argument",
    `The changes are an instance of a class whose field ${JSON.stringify(name)} is undefined. Pass a plain object that omits the field to keep the stored value, or that has REMOVE to remove it.`,
  );
