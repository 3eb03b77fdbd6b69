/**
 * Returns the candidate that is most similar to `typed`, ignoring case, or `undefined` if no candidate is similar. The
 * Damerau-Levenshtein distance may be 1, or up to a third of the candidate's length.
 */
export const nearestKey = (typed: string, candidates: readonly string[]): string | undefined => {
  const plain = typed.toLowerCase().replaceAll("-", "_");
  const ranked = candidates
    .map((candidate) => ({ candidate, distance: editDistance(plain, candidate) }))
    .filter(({ candidate, distance }) => distance <= Math.max(1, Math.floor(candidate.length / 3)))
    .sort((a, b) => a.distance - b.distance);
  return ranked[0]?.candidate;
};

/** Computes the optimal string alignment distance, keeping only three rows of the table in memory. */
const editDistance = (from: string, to: string): number => {
  // A very long key cannot match, so there is no need to compute the table.
  if (Math.abs(from.length - to.length) > to.length) return to.length + 1;
  let beforePrevious: readonly number[] = [];
  let previous: readonly number[] = Array.from({ length: to.length + 1 }, (_, column) => column);
  for (let row = 1; row <= from.length; row += 1) {
    const current = [row];
    for (let column = 1; column <= to.length; column += 1) {
      const replaced = (previous[column - 1] ?? 0) + (from[row - 1] === to[column - 1] ? 0 : 1);
      const best = Math.min(replaced, (previous[column] ?? 0) + 1, (current[column - 1] ?? 0) + 1);
      const isSwap = from[row - 1] === to[column - 2] && from[row - 2] === to[column - 1];
      current.push(isSwap ? Math.min(best, (beforePrevious[column - 2] ?? best) + 1) : best);
    }
    beforePrevious = previous;
    previous = current;
  }
  return previous[to.length] ?? 0;
};
