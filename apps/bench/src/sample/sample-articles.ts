/** A catalogue entry with about 110 characters of text. */
export interface Article {
  readonly name: string;
  readonly summary: string;
  readonly maker: string;
}

const VOCABULARY = 50_000;

/** The parts of English syllables, roughly in descending order of frequency. */
const ONSETS = "t s r l n c d m p b h f g v w st pr tr ch th sh br cl gr pl sp k j qu z".split(" ");
const VOWELS = "e a i o u ea ou y io ai ee".split(" ");
const CODAS = ["", "", ..."n r s t l d m nt ng st ck nd x".split(" ")];

/** This word occurs in one of 10,000 articles. */
export const RARE_WORD = "zeppelin";

/**
 * Returns a vocabulary of pronounceable words in descending order of frequency, and a function that generates articles.
 * The frequencies follow Zipf's law, as in natural language.
 */
export const articleMaker = () => {
  let seed = 1;
  const skewed = <T>(items: readonly T[]): T => {
    seed = (seed * 48_271) % 2_147_483_647;
    return items[Math.floor((items.length + 1) ** (seed / 2_147_483_647)) - 1] as T;
  };
  const syllable = (): string => skewed(ONSETS) + skewed(VOWELS) + skewed(CODAS);
  const distinct = new Set<string>();
  while (distinct.size < VOCABULARY) distinct.add(Array.from({ length: skewed([2, 3, 4]) }, syllable).join(""));
  const words = [...distinct];
  const phrase = (length: number): string => Array.from({ length }, () => skewed(words)).join(" ");
  const articleAt = (at: number): Article => ({
    name: `${phrase(2)} ${at}`,
    summary: at % 10_000 === 0 ? `${phrase(7)} ${RARE_WORD}` : phrase(4 + (at % 9)),
    maker: phrase(2),
  });
  return { words, articleAt };
};
