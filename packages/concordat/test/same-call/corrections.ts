// The intended differences between this build and the last release. Empty the list when a release is added.
import type { Difference } from "./difference.js";
import type { Call, Condition, Query, Where } from "./model/calls.js";
import type { Schema } from "./model/schema.js";
import { filterValues, isPlainObject, isSame, mapValues, memberOf } from "./model/values.js";

/** What the last release was asked to do when it differed. */
export interface Occasion {
  readonly schema: Schema;
  readonly call?: Call | undefined;
  readonly query?: Query | undefined;
  readonly difference?: Difference;
}

interface Correction {
  /** The words with which the changelog names the correction. */
  readonly name: string;
  readonly explains: (occasion: Occasion) => boolean;
}

export const CORRECTIONS: readonly Correction[] = [
  {
    name: "A condition matched a validator's fallback or limit",
    explains: ({ call, query, schema }) => hasReplacedOperand(schema, query?.selection.where ?? call?.where ?? {}),
  },
  {
    name: "A removal from a set removed a validator's fallback or limit",
    explains: ({ call, schema }) =>
      Object.entries(call?.values ?? {}).some(([name, change]) => isReplaced(schema, name, memberOf(change, "remove"))),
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
    explains: ({ difference }) =>
      /^older seen, (register|array): .*changed since it was read/.test(difference?.message ?? ""),
  },
  {
    name: "An older client could not edit a set, a map or an object that held a newer value",
    explains: ({ difference }) =>
      /^older client.*, answers: .*Invalid entry .*"answers"/.test(difference?.message ?? ""),
  },
];

const isReplaced = (schema: Schema, name: string, operands: unknown): boolean =>
  [operands].flat(2).some((operand) => schema.item[name]?.replaced?.includes(operand));

const hasReplacedOperand = (schema: Schema, where: Where): boolean =>
  Object.entries(where).some(([name, condition]) =>
    Array.isArray(condition)
      ? condition.some((alternative) => hasReplacedOperand(schema, alternative))
      : isReplaced(schema, name, Object.values(condition as Condition)),
  );

const differsOnlyIn = ({ difference }: Occasion, topic: RegExp, members: readonly string[]): boolean => {
  const without = (value: unknown): unknown => {
    if (!isPlainObject(value)) return Array.isArray(value) ? value.map(without) : value;
    const others = filterValues(value, (_, name) => !members.includes(name));
    return mapValues(others, without);
  };
  const [actual, expected] = difference?.values ?? [];
  return actual !== undefined && topic.test(difference?.topic ?? "") && isSame(without(actual), without(expected));
};
