/** The index of the first of sorted `items` that `isBefore` refuses, or their number. */
export const firstIndex = <T>(items: ArrayLike<T>, isBefore: (item: T) => boolean): number => {
  let [from, to] = [0, items.length];
  while (from < to) {
    const middle = (from + to) >>> 1;
    if (isBefore(items[middle] as T)) from = middle + 1;
    else to = middle;
  }
  return from;
};
