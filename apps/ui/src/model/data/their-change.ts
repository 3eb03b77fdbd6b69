import type { Json } from "@concordat/http-api/json";
import { shortened } from "./columns.js";
import { changedKeys, isObject, ownValue, shownValue } from "./value.js";

const VALUE_CHARACTERS = 80;

/** Describes another user's change that saving a cell would overwrite, as in "changed this value to 3". */
export const theirChangeText = (theirs: Json | undefined): string =>
  theirs === undefined ? "removed this value" : `changed this value to ${valueText(theirs)}`;

/**
 * Describes another user's change to a map by listing the keys that both users have changed. Saving overwrites only
 * those keys. Printing the whole map instead could hide them, because long values are truncated.
 */
export const theirMapChangeText = (
  before: Json | undefined,
  mine: Json | undefined,
  theirs: Json | undefined,
): string => {
  if (!isObject(theirs)) return theirChangeText(theirs);
  const myKeys = changedKeys(before, mine);
  const changes = changedKeys(before, theirs)
    .filter((key) => myKeys.includes(key))
    .map((key) => {
      const value = ownValue(theirs, key);
      return value === undefined ? `removed the key "${key}"` : `changed the key "${key}" to ${valueText(value)}`;
    });
  return changes.length === 0 ? theirChangeText(theirs) : changes.join(", and ");
};

const valueText = (value: Json): string => shortened(shownValue(value).text, VALUE_CHARACTERS);
