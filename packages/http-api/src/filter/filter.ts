/** A filter over attributes in the grammar of SCIM (RFC 7644, section 3.4.2.2). */
export type Filter =
  | { readonly kind: "and" | "or"; readonly filters: readonly Filter[] }
  | { readonly kind: "not"; readonly filter: Filter }
  | { readonly kind: "present"; readonly path: string }
  /** A full-text search for words in any value, or in the values of `searchIn`. This is not part of the SCIM grammar. */
  | { readonly kind: "search"; readonly words: string; readonly searchIn?: readonly string[]; readonly typos?: boolean }
  /** A filter on the entry that an attribute refers to, as in `customer[town eq "Bern"]`. */
  | { readonly kind: "reference"; readonly path: string; readonly filter: Filter }
  /** A comparison with the UUID or a time of the entry, as in `@createdAt ge "2026-01-01T00:00Z"`. */
  | {
      readonly kind: "meta";
      readonly field: MetaField;
      readonly operator: Exclude<Comparison, "co" | "sw" | "ew">;
      readonly operand: string;
    }
  | { readonly kind: "compare"; readonly path: string; readonly operator: Comparison; readonly operand: FilterOperand };

/** A metadata field of an entry. In filters and sort orders, the field name has a leading `@`. */
export type MetaField = "uuid" | "createdAt" | "modifiedAt";

/**
 * A comparison operator. `eq` and `ne` accept any operand, `co`, `sw` and `ew` accept strings, and the others accept
 * strings and numbers.
 */
export type Comparison = "eq" | "ne" | "co" | "sw" | "ew" | "gt" | "ge" | "lt" | "le";

/** The operand of a comparison. Null means a missing value, and integers beyond 2^53 - 1 are bigints. */
export type FilterOperand = string | number | bigint | boolean | null;
