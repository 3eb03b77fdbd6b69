import type { Value } from "@concordat/crdt";
import { defineMergeKind as defineNow, type Schema } from "@concordat/replica";

const numberIn = (value: Value): number => {
  if (typeof value === "number") return value;
  throw new TypeError(`Expected a number, but got ${String(value)}.`);
};

const wordsIn = (value: Value): readonly string[] => {
  if (Array.isArray(value) && value.every((word) => typeof word === "string")) return value;
  throw new TypeError("Expected an array of strings.");
};

/**
 * Returns the schema of the released databases, including their custom merge types.
 *
 * @param defineMergeKind The `defineMergeKind` function of the version that reads the databases.
 */
export const schemaWith = (defineMergeKind: typeof defineNow): Schema => ({
  tags: { merge: "set", index: true },
  settings: { merge: "map" },
  hits: { merge: "counter" },
  name: { unique: true },
  class: { index: true, required: true },
  member: { merge: "set", reference: true },
  highest: {
    merge: defineMergeKind<number>({
      name: "test.example/max",
      empty: 0,
      join: Math.max,
      encode: (value) => value,
      decode: numberIn,
    }),
  },
  words: {
    merge: defineMergeKind<readonly string[]>({
      name: "test.example/words",
      empty: [],
      join: (left, right) => [...new Set([...left, ...right])].sort(),
      encode: (value) => value,
      decode: wordsIn,
      change: (current, written) => [...new Set([...current, String(written)])].sort(),
      show: (value) => value.join(" "),
    }),
  },
});

export const SCHEMA = schemaWith(defineNow);
