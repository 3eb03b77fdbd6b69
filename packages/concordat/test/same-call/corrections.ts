// The intended differences between this build and the last release. Empty the list when a release is added.
import type { Difference } from "./difference.js";
import type { Schema } from "./model/schema.js";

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
    name: "Strings have one equality",
    // The drawn strings have only one letter with two forms.
    explains: ({ difference, hasConditions }) =>
      hasConditions === true && difference.message.normalize().includes('"\u00e9"'),
  },
];
