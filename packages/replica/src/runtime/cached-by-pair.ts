/** Memoizes a function of a schema and one of its parts. The results are kept for as long as the schema is in use. */
export const cachedByPair = <Whole extends object, Part, Result extends object>(
  create: (whole: Whole, part: Part) => Result,
): ((whole: Whole, part: Part) => Result) => {
  const known = new WeakMap<Whole, Map<Part, Result>>();
  return (whole, part) => {
    const byPart = known.get(whole);
    const found = byPart?.get(part);
    if (found) return found;
    const created = create(whole, part);
    known.set(whole, (byPart ?? new Map()).set(part, created));
    return created;
  };
};
