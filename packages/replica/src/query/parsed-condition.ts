import type { Value } from "@concordat/crdt";
import type { ValueComparison } from "../api/query.js";

/**
 * Comparisons that one value of an attribute must satisfy, with operands in their stored form. An index can serve such
 * a condition.
 */
export interface ParsedCondition extends Omit<ValueComparison<Value>, "ne" | "present"> {
  readonly attribute: string;
  /** The stored prefixes that stand for `startsWith`, if that operand has other Unicode spellings. */
  readonly prefixes?: readonly string[] | undefined;
  /** Only filters have this operator. */
  readonly endsWith?: string;
  /** Receives each value, and returns the form in which it is compared. It may reject the query by throwing. */
  readonly inspect?: (value: Value) => Value;
}
