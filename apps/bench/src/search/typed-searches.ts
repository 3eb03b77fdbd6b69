/** A class of searches, and the search that was drawn for each name. */
export type SearchClass = readonly [label: string, searchesByName: ReadonlyMap<string, string>];

export const withoutAccents = (text: string): string => text.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();

export const wordsIn = (name: string): string[] => name.match(/[\p{L}\p{M}\d]+(?:[.,'’]\d+)*/gu) ?? [];

/** Derives a search from the rarest words of a name, or returns a falsy value if the name does not suit the class. */
type Derive = (words: readonly string[], name: string) => string | false | undefined;

const DRAWS_MAX = 100_000;

/** Draws what a user might type to find each of `count` names. The typos are seeded edits, and not those of people. */
export const drawSearches = (names: readonly string[], count: number, seed: number): SearchClass[] => {
  let state = seed;
  const random = (bound: number): number => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * bound);
  };
  const rarestWords = rarestWordsIn(names);
  return Object.entries(derivations(random)).flatMap(([label, derive]): SearchClass[] => {
    const searches = new Map<string, string>();
    for (let draws = 0; draws < DRAWS_MAX && searches.size < count; draws += 1) {
      const name = names[random(names.length)] as string;
      const search = wordsIn(name).length > 0 && derive(rarestWords(name), name);
      if (search) searches.set(name, search);
    }
    return searches.size < count / 4 ? [] : [[label, searches]];
  });
};

/** Nobody types a long name in full, so a search has the three rarest words, in their order. */
const rarestWordsIn = (names: readonly string[]): ((name: string) => string[]) => {
  const counts = new Map<string, number>();
  for (const name of names)
    for (const word of wordsIn(withoutAccents(name))) counts.set(word, (counts.get(word) ?? 0) + 1);
  const countOf = (word: string): number => counts.get(withoutAccents(word)) ?? 0;
  return (name) => {
    const words = wordsIn(name);
    const rarest = words.toSorted((one, other) => countOf(one) - countOf(other)).slice(0, 3);
    return [...new Set(words.filter((word) => rarest.includes(word)))];
  };
};

const derivations = (random: (bound: number) => number): Record<string, Derive> => {
  const mistype = (word: string): string => {
    const [at, letter] = [random(word.length - 1), "abcdefghijklmnopqrstuvwxyz"[random(26)]];
    const [first, second] = [word[at], word[at + 1]];
    const edit = [second, `${letter}${second}`, `${letter}${first}${second}`, `${second}${first}`][random(4)];
    const typed = word.slice(0, at) + edit + word.slice(at + 2);
    return typed === word ? mistype(word) : typed;
  };
  return {
    Exact: (words) => withoutAccents(words.join(" ")),
    Unfinished: (words) => /^\p{L}{6,}$/u.test(words.at(-1) ?? "") && withoutAccents(words.join(" ")).slice(0, -2),
    "One typo": (words) => withOneChanged(words.map(withoutAccents), /^\p{L}{5,}$/u, mistype),
    "Two typos": (words) => withOneChanged(words.map(withoutAccents), /^\p{L}{9,}$/u, (word) => mistype(mistype(word))),
    "Last, first": (words) => words.length > 1 && `${words.at(-1)}, ${words.slice(0, -1).join(" ")}`,
    "ue for ü": (words) =>
      withOneChanged(words, /[äöü]/, (word) => word.replace(/[äöü]/g, (one) => `${withoutAccents(one)}e`)),
    "400mg": (words, name) => {
      const [pair] = /(?<![\p{L}\d])(?:\d+ \p{L}+|\p{L}+ \d+)(?![\p{L}\d])/u.exec(name) ?? [];
      return (
        pair &&
        withoutAccents([...words.filter((word) => !pair.split(" ").includes(word)), pair.replace(" ", "")].join(" "))
      );
    },
  };
};

const withOneChanged = (
  words: readonly string[],
  pattern: RegExp,
  change: (word: string) => string,
): string | undefined => {
  const at = words.findIndex((word) => pattern.test(word));
  return at < 0 ? undefined : words.with(at, change(words[at] as string)).join(" ");
};
