import { type ChangeId, isNamedKind, KIND_NAME_BYTES_MAX, type NamedKind, type Value } from "@concordat/crdt";
import { ReplicaError } from "./replica-error.js";

/**
 * A program's own merge kind, with values of type `T` in memory. All functions must be pure: they modify no argument,
 * and give equal results on every node and in every version of the program with this name.
 */
export interface MergeKindDefinition<T> {
  /**
   * Your own domain, a slash and a name: `example.com/max`. Stored with every value. A different `join` or encoding
   * needs a new name, such as `example.com/max.v2`.
   */
  readonly name: string;
  /** The value before the first write: `join(empty, x)` is `x`. */
  readonly empty: T;
  /** Combines two values; must be commutative, associative and idempotent, which `checkMergeKind` tests. */
  join(left: T, right: T): T;
  /** Equal values must have equal encodings. */
  encode(value: T): Value;
  /** Throws for an invalid encoding; the attribute is `unread` then. */
  decode(encoded: Value): T;
  /**
   * Applies a write; the result is joined with `current`. Defaults to `decode(written)`. `changeId` identifies the
   * transaction, for kinds that distinguish writes.
   */
  change?(current: T, written: Value, changeId: ChangeId): T;
  /** The value for readers; defaults to `encode(value)`. */
  show?(value: T): Value;
}

/** A merge kind from `defineMergeKind`, for use in a schema. */
export interface DefinedKind<T = unknown> extends Required<MergeKindDefinition<T>> {
  readonly name: NamedKind;
}

/** @throws ReplicaError `invalid_schema` for an invalid name. */
export const defineMergeKind = <T>(definition: MergeKindDefinition<T>): DefinedKind<T> => {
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

/** Also recognizes kinds of another copy of this package. */
export const isDefinedKind = (merge: unknown): merge is DefinedKind => {
  const { name, show } = (typeof merge === "object" && merge !== null ? merge : {}) as Partial<DefinedKind>;
  return typeof name === "string" && isNamedKind(name) && typeof show === "function";
};
