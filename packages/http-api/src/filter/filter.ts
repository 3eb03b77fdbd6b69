/** A filter over attributes in the grammar of SCIM (RFC 7644, section 3.4.2.2), without value paths. */
export type Filter =
  | { readonly kind: "and" | "or"; readonly filters: readonly Filter[] }
  | { readonly kind: "not"; readonly filter: Filter }
  | { readonly kind: "present"; readonly path: string }
  /** A full-text search for words in any value. This is not part of the SCIM grammar. */
  | { readonly kind: "search"; readonly words: string }
  | { readonly kind: "compare"; readonly path: string; readonly operator: Comparison; readonly operand: FilterOperand };

/**
 * A comparison operator. `eq` and `ne` accept any operand, `co`, `sw` and `ew` accept strings, and the others accept
 * strings and numbers.
 */
export type Comparison = "eq" | "ne" | "co" | "sw" | "ew" | "gt" | "ge" | "lt" | "le";

/** The operand of a comparison. Null means a missing value, and integers beyond 2^53 - 1 are bigints. */
export type FilterOperand = string | number | bigint | boolean | null;
