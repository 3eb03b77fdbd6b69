export const parseSort = (sort: string): { readonly name: string; readonly isReverse: boolean } => ({
  name: sort.replace(/^-/, ""),
  isReverse: sort.startsWith("-"),
});

/** Returns the sort order after a click on a column header, cycling through ascending, descending and unsorted. */
export const nextSort = (sort: string | undefined, name: string): string | undefined => {
  if (sort === name) return `-${name}`;
  return sort === `-${name}` ? undefined : name;
};
