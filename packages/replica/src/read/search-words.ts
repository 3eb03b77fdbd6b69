import { ReplicaError } from "../api/replica-error.js";
import { QUERY_LIMITS } from "../runtime/query-limits.js";
import { foldedForms } from "./folded-text.js";

/** One word of a search. A word that was typed with punctuation inside, such as "Hans-Peter", contains spaces. */
export interface SearchWord {
  /** The folded forms of the word. */
  readonly spellings: readonly string[];
  readonly typosMax: number;
  /** Every matching line contains one of these strings. */
  readonly needles: readonly string[];
  /** Finds the places where the word occurs. */
  readonly exact: RegExp;
  /** Finds the places where the word may occur with typos or without. */
  readonly tolerant: RegExp;
  /** The position of the word in the search, in characters. */
  readonly offset: number;
}

/** The lengths from which a word may have one typo, and two typos. */
const LENGTHS_FOR_TYPOS = [4, 8];

/** A comma separates words, unless it is inside a number. */
const TYPED_WORD = /(?:\d,(?=\d)|[^\s,;])+/g;

/**
 * Splits a search into words. The longest word comes first, because it is likely to exclude the most entries.
 *
 * @throws ReplicaError `invalid_argument` if the search is too long.
 */
export const parseWords = (search: string, allowsTypos: boolean): SearchWord[] => {
  const { searchCharactersMax, searchWordsMax } = QUERY_LIMITS;
  const typed = search.length > searchCharactersMax ? undefined : new Set(search.match(TYPED_WORD));
  if (typed === undefined || typed.size > searchWordsMax)
    throw new ReplicaError(
      "invalid_argument",
      `The search is too long. Use at most ${searchWordsMax} different words and ${searchCharactersMax} characters.`,
    );
  const words: SearchWord[] = [];
  let offset = 0;
  for (const spellings of [...typed].map(spellingsOf)) {
    const [first = ""] = spellings;
    if (first === "") continue;
    // Another digit is another dose, size or account.
    const typosMax =
      allowsTypos && !/\d/.test(first) ? LENGTHS_FOR_TYPOS.filter((min) => first.length >= min).length : 0;
    const pieces = typosMax === 0 ? [] : spellings.flatMap((spelling) => piecesOf(spelling, typosMax));
    const exact = spellings.map(escaped);
    words.push({
      spellings,
      typosMax,
      needles: [...spellings, ...pieces.map(({ text }) => text)],
      exact: new RegExp(exact.join("|"), "g"),
      tolerant: new RegExp([...exact, ...pieces.map(({ pattern }) => pattern)].join("|"), "g"),
      offset,
    });
    offset += first.length + 1;
  }
  const lengthOf = ({ spellings: [first = ""] }: SearchWord): number => first.length;
  return words.sort((one, other) => lengthOf(other) - lengthOf(one));
};

/**
 * Cuts a word into one more piece than it may have typos. One piece is therefore intact, and close to its position in
 * the word. One character is left out between two pieces, because a swap could otherwise damage both.
 */
const piecesOf = (word: string, typosMax: number): { readonly text: string; readonly pattern: string }[] =>
  Array.from({ length: typosMax + 1 }, (_, at) => {
    const startOf = (piece: number): number => Math.round((piece * (word.length + 1)) / (typosMax + 1));
    const start = startOf(at);
    const text = word.slice(start, startOf(at + 1) - 1);
    return { text, pattern: `[\\0- ][^\\n]{${start - at},${start + at}}${escaped(text)}` };
  });

const escaped = (text: string): string => text.replace(/[$()*+.?[\\\]^{|}]/g, "\\$&");

/** Returns the spellings of a search word. A user may type 1,234.50 for the stored number 1234.5. */
const spellingsOf = (typed: string): readonly string[] => {
  const forms = foldedForms(typed);
  const word = forms[0] as string;
  // A word such as 007 is a code, and must not find every value that contains a 7.
  if (/^-?0\d/.test(word)) return forms;
  const [point, comma] = [/^-?\d{1,3}(?:[,']\d{3})*(?:\.\d+)?$/, /^-?\d{1,3}(?:[.']\d{3})*(?:,\d+)?$/];
  const numbers = [
    ...(point.test(word) ? [word.replace(/[,']/g, "")] : []),
    ...(comma.test(word) ? [word.replace(/[.']/g, "").replace(",", ".")] : []),
  ];
  return [...new Set([...forms, ...numbers.flatMap((number) => foldedForms(String(Number(number))))])];
};
