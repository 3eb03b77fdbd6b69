import { defineMergeKind, type KindAttribute, type Value } from "@concordat/replica";
import { sampleUuid } from "../sample/sample-entries.js";

/** One way to hold many parts in an attribute. Parts are identified by their numbers. */
export interface Shape {
  readonly rules: KindAttribute;
  /** Returns the whole value that has these parts. */
  readonly valueOf: (parts: readonly number[]) => Value;
  /** Returns the change that adds one part. Without this function, the whole value is assigned. */
  readonly add?: (part: number) => Value;
  readonly remove?: (part: number) => Value;
  /** The two numbers of parts to compare. The default is 1,000 and 10,000. */
  readonly sizes?: readonly [number, number];
  /** Matches the names of the steps that this merge type does not support. */
  readonly omittedSteps?: RegExp;
}

const nameOf = (part: number): string => `article-${part}`;

const listOf = (parts: readonly number[]): Value => parts.map(nameOf);

const objectOf = (parts: readonly number[]): Value => Object.fromEntries(parts.map((part) => [nameOf(part), part]));

const setOf = (rules: KindAttribute, elementOf: (part: number) => string): Shape => ({
  rules: { ...rules, merge: "set" },
  valueOf: (parts) => parts.map(elementOf),
  add: (part) => ({ add: [elementOf(part)] }),
  remove: (part) => ({ remove: [elementOf(part)] }),
});

const union = (left: readonly string[], right: readonly string[]): string[] => [...new Set([...left, ...right])].sort();

const growOnlySet = defineMergeKind({
  name: "example.com/grow-only-set",
  empty: [] as string[],
  join: union,
  encode: (state: string[]) => state,
  decode: (stored: Value) => stored as string[],
});

export const SHAPES: Readonly<Record<string, Shape>> = {
  references: setOf({ reference: "person" }, sampleUuid),
  "indexed-set": setOf({ type: "string", index: true }, nameOf),
  set: setOf({ type: "string" }, nameOf),
  map: {
    rules: { merge: "map", type: "integer" },
    valueOf: objectOf,
    add: (part) => ({ set: { [nameOf(part)]: part } }),
    remove: (part) => ({ remove: [nameOf(part)] }),
  },
  // The parts of a counter are the running totals of its clients.
  counter: {
    rules: { merge: "counter" },
    valueOf: (parts) => parts.at(-1) ?? 0,
    add: (part) => ({ by: `till-${part}`, step: 1, total: 1 }),
    remove: () => ({ increment: -1 }),
    // Each client needs a write of its own, so a larger counter takes minutes to prepare.
    sizes: [200, 2_000],
  },
  custom: {
    rules: { merge: growOnlySet },
    valueOf: listOf,
    add: (part) => [nameOf(part)],
    omittedSteps: /^Revert|^Client: (?!download)/,
  },
  array: { rules: { type: "json" }, valueOf: listOf },
  object: { rules: { type: "json" }, valueOf: objectOf },
};
