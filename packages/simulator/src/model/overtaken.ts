import { isLater } from "./expected-content.js";
import type { AttributeOperation, Effect, RecordedChange } from "./history.js";
import { elementPlace, writesOf } from "./places.js";
import { valueName } from "./value-name.js";

/**
 * Returns whether later certain changes overwrote everything that an operation wrote, so that a replica with those
 * changes is not missing anything. The result is never true for a counter, to which every increment contributes.
 */
export const isOvertaken = (
  { change, effect }: AttributeOperation,
  operations: readonly AttributeOperation[],
  isCertain: (change: RecordedChange) => boolean,
): boolean => {
  const places = placesOf(effect);
  if (places === undefined) return false;
  const later = operations.filter((other) => isLater(other.change, change) && isCertain(other.change));
  const written = new Set(later.flatMap((other) => placesOf(other.effect) ?? []));
  const isWritten = (place: string): boolean => written.has(place);
  const elements = elementsOf(effect);
  return places.every(isWritten) || (elements.length > 0 && elements.every(isWritten));
};

/** Returns the places that an array's elements occupy once the attribute's merge type changes to a set. */
const elementsOf = (effect: Effect): readonly string[] =>
  effect.kind === "register" && Array.isArray(effect.value)
    ? effect.value.map((element) => elementPlace(valueName(element)))
    : [];

/** Returns the places that `effect` overwrites, or `undefined` for a counter or an unknown effect. */
const placesOf = (effect: Effect): readonly string[] | undefined =>
  effect.kind === "counter" ? undefined : writesOf(effect)?.map(({ place }) => place);
