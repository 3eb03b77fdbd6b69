import type { Attributes, Entry } from "../api/entry.js";

/** A test that the engine adds to a query. */
export interface PredicateTest {
  readonly kind: "predicate";
  /** The attributes that `accepts` reads. */
  readonly names: readonly string[];
  /** `entry` is passed only if the caller has read the whole entry. */
  readonly accepts: (attributes: Attributes, entry?: Entry) => boolean;
  /** Whether every accepted entry violates the schema, and is therefore on the list of invalid entries. */
  readonly isViolation?: boolean;
}
