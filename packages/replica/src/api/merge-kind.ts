import { type ChangeId, isNamedKind, KIND_NAME_BYTES_MAX, type NamedKind, type Value } from "@concordat/crdt";
import { expectOnlyOptions } from "./arguments.js";
import { ReplicaError } from "./replica-error.js";

/**
 * Defines a custom merge type (a state-based CRDT) whose values have the type `T` in memory.
 *
 * All functions must be pure. They must not modify their arguments, and must return the same results on every node and
 * in every version of the application that uses this name.
 */
export interface MergeKindDefinition<T> {
  /**
   * A DNS domain that you own, followed by a slash and a name, such as `example.com/max`. The name is stored with every
   * value. If you change `join` or the encoding, choose a new name, such as `example.com/max.v2`.
   */
  readonly name: string;
  /** The value before the first write. `join(empty, x)` must equal `x`. */
  readonly empty: T;
  /** Merges two values. It must be commutative, associative and idempotent, which `checkMergeKind` can test. */
  join(left: T, right: T): T;
  /** Encodes a value for storage. Equal values must have equal encodings. */
  encode(value: T): Value;
  /**
   * Decodes a stored value. It should throw if the encoding is invalid, and the attribute is then reported as `unread`.
   */
  decode(encoded: Value): T;
  /**
   * Applies a write, and returns a value that is then joined with `current`. The default is `decode(written)`.
   * `changeId` identifies the transaction, for merge types that need to tell writes apart.
   */
  change?(current: T, written: Value, changeId: ChangeId): T;
  /** Returns the value that readers see. The default is `encode(value)`. */
  show?(value: T): Value;
}

/** A custom merge type that `defineMergeKind` returned. Use it as the `merge` rule of an attribute. */
export interface DefinedKind<T = unknown> extends Required<MergeKindDefinition<T>> {
  readonly name: NamedKind;
}

/**
 * Creates a custom merge type, which decides how concurrent writes to an attribute are combined.
 *
 * @throws ReplicaError `invalid_schema` for an invalid name.
 *
 * @example
 * ```ts
 * import { defineMergeKind, memoryStorage, openReplica } from "concordat";
 *
 * const max = defineMergeKind<number>({
 *   name: "example.com/max",
 *   empty: 0,
 *   join: (left, right) => Math.max(left, right),
 *   encode: (value) => value,
 *   decode: (encoded) => Number(encoded),
 * });
 * const replica = await openReplica({ storage: memoryStorage(), attributes: { highScore: { merge: max } } });
 * await replica.create({ highScore: 12 });
 * ```
 */
export const defineMergeKind = <T>(definition: MergeKindDefinition<T>): DefinedKind<T> => {
  expectOnlyOptions(definition, DEFINITION);
  const { name, empty } = definition;
  if (!isNamedKind(name)) {
    throw new ReplicaError(
      "invalid_schema",
      `Invalid name for a merge type: ${JSON.stringify(name)}. Use your own domain, a slash and a name, such as example.com/max. The name must be lower case and at most ${KIND_NAME_BYTES_MAX} bytes long.`,
    );
  }
  return Object.freeze<DefinedKind<T>>({
    name,
    empty,
    join: (left, right) => definition.join(left, right),
    encode: (value) => definition.encode(value),
    decode: (encoded) => definition.decode(encoded),
    change: (current, written, changeId) =>
      definition.change ? definition.change(current, written, changeId) : definition.decode(written),
    show: (value) => (definition.show ? definition.show(value) : definition.encode(value)),
  });
};

const DEFINITION = { name: true, empty: true, join: true, encode: true, decode: true, change: true, show: true };

/** Returns whether `merge` is a custom merge type, even if another copy of this package created it. */
export const isDefinedKind = (merge: unknown): merge is DefinedKind => {
  const { name, show } = (typeof merge === "object" && merge !== null ? merge : {}) as Partial<DefinedKind>;
  return typeof name === "string" && isNamedKind(name) && typeof show === "function";
};
