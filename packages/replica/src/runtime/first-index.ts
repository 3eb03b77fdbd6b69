/** Binary search: returns the index of the first item for which `isBefore` is false, or the length if there is none. */
export const firstIndex = <T>(items: ArrayLike<T>, isBefore: (item: T) => boolean): number => {
  let [from, to] = [0, items.length];
  while (from < to) {
    const middle = (from + to) >>> 1;
    if (isBefore(items[middle] as T)) from = middle + 1;
    else to = middle;
  }
  return from;
};
