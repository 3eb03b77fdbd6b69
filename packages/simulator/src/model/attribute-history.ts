import type { Value } from "@concordat/crdt";
import type { ExemptionName } from "./exemptions.js";
import type { AttributeOperation, Creation, RecordedChange } from "./history.js";

/** The writes to one attribute in one creation of a UUID. */
export interface AttributeHistory {
  readonly creation: Creation;
  readonly operations: readonly AttributeOperation[];
  /** The changes that may have deleted the creation. */
  readonly deletes: readonly RecordedChange[];
  /** The state of the creation on the replica that is being checked. */
  readonly liveness: "live" | "deleted" | "uncertain";
}

/** Describes which changes a replica has, according to its version vector. */
export interface Claimed {
  /**
   * Returns whether the replica is guaranteed to have the change. If the result is false, the replica may still have
   * the change.
   */
  readonly isCertain: (change: RecordedChange) => boolean;
  /** Returns whether the replica is guaranteed to have the change, but with a corrected timestamp. */
  readonly hasRestamped: (change: RecordedChange) => boolean;
  /** Returns whether the replica has purged the change. Only the traces of a purged removal remain. */
  readonly isPurged: (change: RecordedChange) => boolean;
  /** Returns whether two set elements or map keys of the attribute that is being checked have the same trace. */
  readonly haveSameTrace: (type: "set" | "map", one: Value, other: Value) => boolean;
  /**
   * Returns whether the replica lists a value of the attribute's register, or of the element or key `part`, as a loser.
   */
  readonly isListed: (part?: Value) => boolean;
  /** Counts an exemption for the attribute that is being checked. */
  readonly exempt: (name: ExemptionName) => true;
}
