// The rules of "Searches" in docs/reference/queries.md, for the strings that `plain-array.property.test.ts` draws.
// The model shares no code with the product, and is written for clarity instead of speed.

const SPELLED: Readonly<Record<string, string>> = { ä: "ae", ö: "oe", ü: "ue" };

const foldedForms = (text: string): string[] => {
  const lower = text.normalize().toLowerCase();
  return [...new Set([lower, lower.replace(/[äöü]/g, (letter) => SPELLED[letter] as string)])].map((form) =>
    form
      .replaceAll("ß", "ss")
      .normalize("NFD")
      .replace(/[\u0300-\u036f]/g, "")
      .normalize()
      .replace(/[\s,'-]+|(?<=\d)(?=\p{L})|(?<=\p{L})(?=\d)/gu, " ")
      .trim(),
  );
};

/** Returns the number of typos between `word` and each prefix of `text` (the optimal string alignment distance). */
const typosByLength = (word: string, text: string): number[] => {
  const rows = [Array.from({ length: text.length + 1 }, (_, at) => at)];
  const cell = (row: number, column: number): number => rows[row]?.[column] ?? Number.POSITIVE_INFINITY;
  for (let row = 1; row <= word.length; row += 1) {
    const own = [row];
    rows.push(own);
    for (let at = 1; at <= text.length; at += 1) {
      const isSwap = word[row - 1] === text[at - 2] && word[row - 2] === text[at - 1];
      const replaced = cell(row - 1, at - 1) + Number(word[row - 1] !== text[at - 1]);
      own.push(
        Math.min(replaced, cell(row - 1, at) + 1, cell(row, at - 1) + 1, isSwap ? cell(row - 2, at - 2) + 1 : replaced),
      );
    }
  }
  return rows[word.length] as number[];
};

/** The weights of the criteria, from the typos to the distance from the typed position. */
const WEIGHTS = [44, 36, 29, 22, 7, 0].map((bits) => 2 ** bits);

const costsIn = (value: string, priority: number, word: string, offset: number, typosMax: number): number[] => {
  const costs: number[] = [];
  for (let at = 0; at < value.length; at += 1) {
    const isStart = at === 0 || value[at - 1] === " ";
    const add = (typos: number, length: number): void => {
      const isPrefix = (value[at + length] ?? " ") !== " ";
      const criteria = [
        typos,
        Number(!isStart),
        priority,
        Number(isPrefix),
        Math.min(value.length, 255),
        Math.min(Math.abs(at - offset), 127),
      ];
      costs.push(criteria.reduce((sum, one, index) => sum + one * (WEIGHTS[index] as number), 0));
    };
    if (value.startsWith(word, at)) add(0, word.length);
    if (!isStart || typosMax === 0) continue;
    for (const [length, typos] of typosByLength(word, value.slice(at, at + word.length + typosMax)).entries())
      if (typos <= typosMax) add(typos, length);
  }
  return costs;
};

/**
 * Returns the rank of an entry, or infinity if the entry does not match.
 *
 * @param attributes the strings of each searched attribute, in the order of their priorities.
 */
export const modelRank = (attributes: readonly (readonly string[])[], search: string, allowsTypos: boolean): number => {
  const words = [...new Set(search.split(/[\s,]+/))].map(foldedForms).filter(([first]) => first !== "");
  let [rank, offset] = [words.length === 0 ? Number.POSITIVE_INFINITY : 0, 0];
  for (const spellings of words) {
    const { length } = spellings[0] as string;
    const typosMax = allowsTypos && !/\d/.test(spellings.join()) ? Number(length >= 4) + Number(length >= 8) : 0;
    const costs = attributes.flatMap((values, priority) =>
      values
        .flatMap(foldedForms)
        .flatMap((value) => spellings.flatMap((word) => costsIn(value, priority, word, offset, typosMax))),
    );
    rank += Math.min(...costs);
    offset += length + 1;
  }
  return rank;
};
