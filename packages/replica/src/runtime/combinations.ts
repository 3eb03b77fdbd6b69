/** Returns the Cartesian product of the lists. */
export const combinationsOf = <T>(lists: readonly (readonly T[])[]): T[][] =>
  lists.every(({ length }) => length === 1)
    ? [lists.map((list) => list[0] as T)]
    : lists.reduce<T[][]>((starts, list) => starts.flatMap((start) => list.map((item) => [...start, item])), [[]]);

export const combinationCount = (lists: readonly (readonly unknown[])[]): number =>
  lists.reduce((count, { length }) => count * length, 1);
