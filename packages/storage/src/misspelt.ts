/** Returns the name in `known` that `name` is probably a misspelling of, if there is one. */
export const misspelt = (name: string, known: readonly string[]): string | undefined => {
  const lower = foldName(name);
  const editsMax = name.length < 4 ? 1 : 2;
  let meant: string | undefined;
  let fewest = editsMax + 1;
  for (const one of known) {
    const edits = editsBetween(lower, foldName(one), editsMax);
    if (edits < fewest) [meant, fewest] = [one, edits];
  }
  return meant ?? known.find((one) => name.length >= 4 && one.startsWith(name));
};

/** Makes `read_only`, `read-only` and `readOnly` equal. */
const foldName = (name: string): string => name.toLowerCase().replace(/[_-]/g, "");

/** Returns the edit distance, counting insertions, deletions, replacements and swaps. It is capped at `most + 1`. */
const editsBetween = (left: string, right: string, most: number): number => {
  let same = 0;
  while (same < left.length && left[same] === right[same]) same += 1;
  const [one, other] = [left.slice(same), right.slice(same)];
  if (one === other || most === 0) return one === other ? 0 : 1;
  const isSwapped = one.length > 1 && one[0] === other[1] && one[1] === other[0];
  const edits = [[1, 0], [0, 1], [1, 1], ...(isSwapped ? [[2, 2]] : [])];
  return 1 + Math.min(...edits.map(([from, to]) => editsBetween(one.slice(from), other.slice(to), most - 1)));
};
