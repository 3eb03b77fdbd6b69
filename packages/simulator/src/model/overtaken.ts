import { type AttributeOperation, type Effect, isLater, type RecordedChange } from "./history.js";
import { elementPlace, writesOf } from "./places.js";
import { valueName } from "./value-name.js";

/**
 * Returns whether everything that an operation wrote was overwritten by its own transaction, or by later changes
 * that the replica must have. If so, the replica loses nothing by lacking the operation. The result is never true for a counter, to which every
 * increment contributes.
 */
export const isOvertaken = (
  { change, effect }: AttributeOperation,
  operations: readonly AttributeOperation[],
  isCertain: (change: RecordedChange) => boolean,
): boolean => {
  const places = placesOf(effect);
  if (places === undefined) return false;
  const own = operations.findIndex((other) => other.effect === effect);
  const later = operations.filter((other, at) =>
    other.change === change ? own >= 0 && at > own : isLater(other.change, change) && isCertain(other.change),
  );
  const written = new Set(later.flatMap((other) => placesOf(other.effect) ?? []));
  const isWritten = (place: string): boolean => written.has(place);
  const elements = elementsOf(effect);
  return places.every(isWritten) || (elements.length > 0 && elements.every(isWritten));
};

/**
 * Returns the locations of the set elements that an array turns into when the attribute's merge type changes to a set.
 */
const elementsOf = (effect: Effect): readonly string[] =>
  effect.kind === "register" && Array.isArray(effect.value)
    ? effect.value.map((element) => elementPlace(valueName(element)))
    : [];

/**
 * Returns the locations (the register, set elements or map keys) that `effect` overwrites, or `undefined` for a counter
 * or an unknown effect.
 */
const placesOf = (effect: Effect): readonly string[] | undefined =>
  effect.kind === "counter" ? undefined : writesOf(effect)?.map(({ place }) => place);
