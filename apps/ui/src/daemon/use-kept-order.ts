import { useRef } from "preact/hooks";

/**
 * Returns `items` in the order in which they first appeared, so that new items do not displace existing items. `isNew`
 * resets the order.
 */
export const useKeptOrder = <T>(items: readonly T[], keyOf: (item: T) => string, isNew = false): readonly T[] => {
  const places = useRef(new Map<string, number>()).current;
  if (isNew) places.clear();
  for (const key of isNew ? [] : items.map(keyOf)) if (!places.has(key)) places.set(key, places.size);
  const placeOf = (item: T): number => places.get(keyOf(item)) ?? 0;
  return [...items].sort((one, other) => placeOf(one) - placeOf(other));
};
