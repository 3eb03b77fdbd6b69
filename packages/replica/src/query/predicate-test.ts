import type { Attributes } from "../api/entry.js";

/** A test that the engine adds to a query. */
export interface PredicateTest {
  readonly kind: "predicate";
  /** The attributes that `accepts` reads. */
  readonly names: readonly string[];
  readonly accepts: (attributes: Attributes) => boolean;
  /** Whether every accepted entry violates the schema, and is therefore on the list of invalid entries. */
  readonly isViolation?: boolean;
}
