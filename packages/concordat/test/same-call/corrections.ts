// The intended differences between this build and the last release. Empty the list when a release is added.
import type { Difference } from "./difference.js";
import type { Schema } from "./model/schema.js";
import { canonical, isSame } from "./model/values.js";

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
    name: "The client accepted invalid edits of values that a tightened validator rejects",
    explains: ({ difference: { topic, values } }) =>
      /^tightened (minimum|member), client, (register|array), outcome$/.test(topic) &&
      isSame(values, ["accepted", "entry_invalid"]),
  },
  {
    name: "A node accepted an invalid edit of an invalid value without a warning",
    explains: (occasion) => lacksOnlyWarning(occasion, /^tightened (minimum|member),/, "invalid_edit"),
  },
  {
    name: "A validator's fallback let any value into an object that lacked a member",
    explains: (occasion) =>
      lacksOnlyWarning(occasion, /^tightened fallback,/, "unconverted_value") || storesWrongType(occasion),
  },
  {
    name: "An edit kept a filtered element without a warning",
    explains: (occasion) => lacksOnlyWarning(occasion, /^tightened filter,/, "kept_element"),
  },
];

const lacksOnlyWarning = ({ difference }: Occasion, topic: RegExp, warning: string): boolean => {
  if (!topic.test(difference.topic) || !difference.topic.endsWith(", warnings")) return false;
  const [actual, expected] = difference.values as readonly [string[], string[]];
  return isSame([...actual, warning].sort(), expected);
};

const storesWrongType = ({ difference: { topic, values } }: Occasion): boolean =>
  /^tightened fallback, .*, value$/.test(topic) && canonical(values?.[0]).includes('"quantity": "two"');
