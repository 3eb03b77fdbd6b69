import type { ChangeId, NamedKind, Uuid, Value } from "@concordat/crdt";
import type { GivenValue } from "./given-value.js";

/** The values of an entry, by attribute name. */
export type Attributes = Readonly<Record<string, Value>>;

/**
 * The attributes of a write. `undefined` omits an attribute. An attribute accepts `null` only if its type is `"json"`,
 * or a validator that allows `null`.
 */
export type GivenAttributes = Readonly<Record<string, GivenValue | null | undefined>>;

/** The values of an entry, without its metadata. */
export interface EntryContent<A = Attributes> {
  /**
   * The entry's values. A set is an array sorted by its encoded elements, a map is an object, and a counter is a
   * number.
   */
  readonly attributes: A;
  /**
   * The attributes that this node stores and replicates, but cannot read because its schema lacks their merge type. If
   * the entry is read through a kind, this field also contains every value that the kind does not declare or accept.
   */
  readonly unread: Readonly<Record<string, UnreadAttribute>>;
}

/** The raw versions of an attribute. Only a node that has the attribute's merge type can merge them. */
export interface UnreadAttribute {
  /**
   * The name of the merge type. It is `x.concordat/value` for an ordinary value that the entry's kind does not declare
   * or accept.
   */
  readonly merge: NamedKind;
  /** The written values, newest first. There are several if they were written concurrently. */
  readonly versions: readonly Value[];
  /** The error from decoding the versions, if the schema has the merge type but decoding failed. */
  readonly problem?: string;
}

/** A record with a UUID and named attributes, as returned by read operations. */
export interface Entry<A = Attributes> extends EntryContent<A> {
  readonly uuid: Uuid;
  readonly createdAt: ChangeId;
  /** The change that has restored the entry after a deletion. `createdAt` stays that of the original entry. */
  readonly restoredAt?: ChangeId;
  /**
   * The ID of the newest change to the entry. If several nodes created the entry independently, changes that only remove
   * values are ignored.
   */
  readonly modifiedAt: ChangeId;
  /**
   * The original UUID of a discarded creation that was stored under a derived UUID. It is `undefined` in the result of
   * a read, because a UUID identifies one entry, even if several nodes created it.
   */
  readonly conflictOf: Uuid | undefined;
  /** The names of the attributes with a hidden reference, which has no target. The list of conflicts explains why. */
  readonly hidden: readonly string[];
  /**
   * The hidden value of each register, or the hidden elements of each set. It is absent if nothing is hidden. A write
   * preserves any hidden values that it does not explicitly change.
   */
  readonly hiddenValues?: Attributes;
  /**
   * An opaque entity tag, for use with `ifVersion`. Two nodes return the same tag if and only if they have the same
   * merged state and return the same view of that state.
   */
  readonly version: string;
  /**
   * Identifies the assignments that the entry's counters have received, for `ModifyOptions.adjustments`. It is absent if
   * there are none, and on a client.
   */
  readonly adjustments?: Adjustments;
  /**
   * For each attribute, the change that wrote its value, with its time and server. Only `lookup` returns this field.
   */
  readonly written?: Readonly<Record<string, ChangeId>>;
}

/** An opaque number for each counter that has been assigned, by stored name. It survives a conversion to JSON. */
export type Adjustments = Readonly<Record<string, number>>;

/** The result of `lookup`: the entry is live, was deleted, or is unknown. */
export type Lookup<A = Attributes> =
  | { readonly kind: "live"; readonly entry: Entry<A> }
  | { readonly kind: "tombstone"; readonly deletedAt: ChangeId }
  | { readonly kind: "absent" };

/** A change to one attribute. A plain value replaces the current value, and `REMOVE` removes it. */
export type AttributeChange = ValueOrOperation | Removal;

/** A change after `parseChanges`. `undefined` removes the value. */
export type AttributeEdit = ValueOrOperation | undefined;

type ValueOrOperation = Value | GivenValue | ElementsChange | KeysChange | CounterChange | CounterCount | ClientCount;

/** Adds and removes elements of a set. Removals are applied before additions. */
export interface ElementsChange {
  readonly add?: readonly GivenValue[] | undefined;
  readonly remove?: readonly GivenValue[] | undefined;
}

/** Sets and removes keys of a map. */
export interface KeysChange {
  readonly set?: Readonly<Record<string, GivenValue>> | undefined;
  readonly remove?: readonly string[] | undefined;
}

/** Adds to a counter. The increment may be negative. */
export interface CounterChange {
  readonly increment: number;
}

/**
 * Sets a counter to a number that somebody has counted, as in a stocktake. Concurrent increments still apply. A count
 * is stored even if it confirms the current value, so that another count never adds to it unnoticed.
 *
 * @example
 * await product.modify(tea, { stock: { count: 50 } });
 */
export interface CounterCount {
  readonly count: number;
}

/**
 * An idempotent counter update that carries one client's running total. It is safe to deliver the update twice, late,
 * or to any node, because only the update with each client's highest `step` takes effect. The client ID `by` must be
 * used by only one client.
 */
export interface ClientCount {
  readonly by: string;
  /** A sequence number that the client increases whenever `total` changes. */
  readonly step: number;
  readonly total: number;
}

/** The changes to pass to `modify`, by attribute name. */
export type AttributeChanges = Readonly<Record<string, AttributeChange>>;

export type AttributeEdits = Readonly<Record<string, AttributeEdit>>;

/** Attribute changes that are not typed by a specific schema. `null` is allowed for attributes with `type: "json"`. */
export type AnyChanges = Readonly<Record<string, AttributeChange | null>>;

/** The type of `REMOVE`. Unlike a `unique symbol`, it keeps its type as a member of an object in a variable. */
export type Removal = symbol & RemovalTag;

interface RemovalTag {
  readonly [Symbol.toStringTag]: "REMOVE";
}
