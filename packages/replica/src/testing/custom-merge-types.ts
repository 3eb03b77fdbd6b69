import type { Value } from "@concordat/crdt";
import { defineMergeKind, type Entry } from "../index.js";

const numberIn = (value: Value): number => {
  if (typeof value === "number") return value;
  throw new TypeError(`a number, not ${JSON.stringify(value)}`);
};

const decodedWords = (value: Value): ReadonlySet<string> => {
  if (Array.isArray(value) && value.every((word) => typeof word === "string")) return new Set(value);
  throw new TypeError("an array of words");
};

/** A merge type that keeps the largest number ever written. */
export const max = defineMergeKind<number>({
  name: "test.example/max",
  empty: Number.NEGATIVE_INFINITY,
  join: Math.max,
  // Infinity cannot be encoded, so the empty value is stored as an empty string.
  encode: (value) => (value === Number.NEGATIVE_INFINITY ? "" : value),
  decode: (encoded) => (encoded === "" ? Number.NEGATIVE_INFINITY : numberIn(encoded)),
});

/** A merge type for a grow-only set of words, which readers see as one string. */
export const words = defineMergeKind<ReadonlySet<string>>({
  name: "test.example/words",
  empty: new Set(),
  join: (left, right) => new Set([...left, ...right]),
  encode: (value) => [...value].sort(),
  decode: decodedWords,
  change: (current, written) => new Set([...current, String(written)]),
  show: (value) => [...value].sort().join(" "),
});

/** Returns the words in an entry, whether or not the node supports their merge type. */
export const wordsIn = (entry: Entry | undefined): Set<string> => {
  const versions = (entry?.unread.words?.versions ?? []) as readonly (readonly string[])[];
  const shown = entry?.attributes.words;
  return new Set([...versions.flat(), ...(typeof shown === "string" ? shown.split(" ") : [])]);
};
