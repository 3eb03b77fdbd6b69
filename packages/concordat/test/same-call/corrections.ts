// The intended differences between this build and the last release. Empty the list when a release is added.
import type { Difference } from "./difference.js";
import type { Schema } from "./model/schema.js";
import { filterValues, isPlainObject, isSame, mapValues } from "./model/values.js";

/** A check that the last release has failed. */
export interface Occasion {
  readonly schema: Schema;
  readonly difference: Difference;
  /** Whether the check concerns a query or a bulk write. */
  readonly hasConditions?: boolean;
  /** Repeats the check with a model of another schema, and throws if the release differs from that model too. */
  readonly recheck?: (schema: Schema) => unknown;
}

interface Correction {
  /** The words with which the changelog names the correction. */
  readonly name: string;
  readonly explains: (occasion: Occasion) => boolean | Promise<boolean>;
}

export const CORRECTIONS: readonly Correction[] = [
  {
    name: "A condition matched a validator's fallback or limit",
    explains: (occasion) => occasion.hasConditions === true && usesReplacements(occasion),
  },
  {
    name: "A removal from a set removed a validator's fallback or limit",
    explains: (occasion) => !occasion.hasConditions && usesReplacements(occasion),
  },
  {
    name: "An older application erased the members that it did not declare",
    explains: (occasion) => differsOnlyIn(occasion, /^older /, ["note"]),
  },
  {
    name: "An edit of an array could give one element the stored values of another",
    explains: (occasion) => differsOnlyIn(occasion, /^older .*, array$/, ["note", "status"]),
  },
  {
    name: "Importing an export replaced a newer version's values with fallbacks",
    explains: (occasion) => differsOnlyIn(occasion, /^older export/, ["note", "status"]),
  },
  {
    name: "A write with `seen` conflicted with itself if it kept a newer version's value",
    explains: ({ difference }) => /^older seen, (register|array): .*changed since it was read/.test(difference.message),
  },
  {
    name: "An older client could not edit a set, a map or an object that held a newer value",
    explains: ({ difference }) => /^older client.*, answers: .*Invalid entry .*"answers"/.test(difference.message),
  },
];

/** Returns whether the release agrees exactly with a model in which a fallback or a limit is a normal form. */
const usesReplacements = async ({ recheck, schema }: Occasion): Promise<boolean> => {
  try {
    await recheck?.({ ...schema, item: mapValues(schema.item, (attribute) => ({ ...attribute, replaced: [] })) });
    return recheck !== undefined;
  } catch {
    return false;
  }
};

const differsOnlyIn = ({ difference }: Occasion, topic: RegExp, members: readonly string[]): boolean => {
  const without = (value: unknown): unknown => {
    if (!isPlainObject(value)) return Array.isArray(value) ? value.map(without) : value;
    const others = filterValues(value, (_, name) => !members.includes(name));
    return mapValues(others, without);
  };
  const [actual, expected] = difference.values ?? [];
  return actual !== undefined && topic.test(difference.topic) && isSame(without(actual), without(expected));
};
