import type { Json, JsonObject } from "@concordat/http-api/json";
import { KIND, shortened } from "./columns.js";
import { isEqual, ownValue, shownValue } from "./value.js";

/**
 * One attribute's value before and after a change. `before` or `after` is `undefined` if the attribute has no value at
 * that point.
 */
export interface ValueChange {
  readonly name: string;
  readonly before: Json | undefined;
  readonly after: Json | undefined;
  /** Whether `before` and `after` hold only the removed and added elements of a set, rather than the whole set. */
  readonly isPartial?: boolean;
}

/** Returns the attributes that differ between two versions of an entry. */
export const changesBetween = (before: JsonObject, after: JsonObject): readonly ValueChange[] =>
  [...new Set([...Object.keys(before), ...Object.keys(after)])]
    .map((name) => ({ name, before: ownValue(before, name), after: ownValue(after, name) }))
    .filter((change) => !isEqual(change.before, change.after))
    // The kind of a new or a deleted entry is shown next to its name.
    .filter((change) => change.name !== KIND || (change.before !== undefined && change.after !== undefined));

const VALUE_CHARACTERS = 200;

/** Lists the changed attributes with their new values, as in "price (12), note (removed)". */
export const changesText = (changes: readonly ValueChange[]): string =>
  changes
    .map(
      ({ name, after }) =>
        `${name} (${after === undefined ? "removed" : shortened(shownValue(after).text, VALUE_CHARACTERS)})`,
    )
    .join(", ");
