import type { SearchWord } from "./search-words.js";
import { FIELD, NEXT_VALUE } from "./searched-line.js";

/** The rank of an entry that does not match. Every other rank is lower, and the lowest rank is the best. */
export const NO_MATCH = Number.MAX_SAFE_INTEGER;

/** The priority of a field that is not searched. */
export const UNSEARCHED = -1;

/**
 * Returns the priority of a field, where 0 is the highest.
 *
 * @param position the number of earlier fields with the mark `FIELD`.
 */
export type PriorityOf = (mark: number, position: number) => number;

/** The weights of the criteria. For one word, each criterion outweighs all that follow. */
const COST = { typo: 2 ** 44, part: 2 ** 36, priority: 2 ** 29, prefix: 2 ** 22, length: 2 ** 7 };

const SPACE = 0x20;

/** Returns the rank of a line, which is the sum of the costs of the words. */
export const rankOfLine = (
  line: string,
  words: readonly SearchWord[],
  priorityOf: PriorityOf,
  withTypos: boolean,
): number => {
  // A search that consists of punctuation must not select every entry.
  let rank = words.length === 0 ? NO_MATCH : 0;
  for (const word of words) {
    let cost = costIn(line, word, 0, priorityOf);
    if (cost === NO_MATCH && withTypos && word.typosMax > 0) cost = costIn(line, word, word.typosMax, priorityOf);
    if (cost === NO_MATCH) return NO_MATCH;
    rank += cost;
  }
  return rank;
};

/** Returns the cost of the best occurrence of a word. An occurrence with typos must be at the start of a word. */
const costIn = (line: string, word: SearchWord, typosMax: number, priorityOf: PriorityOf): number => {
  const { length } = line;
  let best = NO_MATCH;
  for (const spelling of word.spellings) {
    let position = -1;
    let priority = UNSEARCHED;
    // The value that contains the occurrence.
    let start = 0;
    let end = 0;
    for (let at = 0; ;) {
      at = typosMax > 0 ? nextWord(line, at) : line.indexOf(spelling, at + 1);
      if (at < 0) break;
      const halves = typosMax > 0 ? halfTypos(spelling, 0, line, at, typosMax) : continues(line, at + spelling.length);
      if (halves >= TOO_MANY) continue;
      while (end <= at) {
        const mark = line.charCodeAt(end);
        if (mark === FIELD) position += 1;
        if (mark !== NEXT_VALUE) priority = priorityOf(mark, position);
        end += 1;
        start = end;
        while (end < length && line.charCodeAt(end) >= SPACE) end += 1;
      }
      if (priority === UNSEARCHED) continue;
      const cost =
        COST.typo * (halves >> 1) +
        (line.charCodeAt(at - 1) > SPACE ? COST.part : 0) +
        COST.priority * Math.min(priority, 127) +
        COST.prefix * (halves & 1) +
        COST.length * Math.min(end - start, 255) +
        Math.min(Math.abs(at - start - word.offset), 127);
      if (cost < best) best = cost;
    }
  }
  return best;
};

const nextWord = (line: string, from: number): number => {
  for (let at = from + 1; at < line.length; at += 1)
    if (line.charCodeAt(at - 1) <= SPACE && line.charCodeAt(at) > SPACE) return at;
  return -1;
};

/** Returns 1 if the character at `at` belongs to a word, and otherwise 0. */
const continues = (line: string, at: number): number => (at < line.length && line.charCodeAt(at) > SPACE ? 1 : 0);

const TOO_MANY = 100;

/**
 * Compares the rest of a word with the text at `inLine`. Returns twice the number of insertions, deletions, replacements
 * and swaps, plus 1 if the word in the text continues. With more than `most` typos, the result is at least `TOO_MANY`.
 */
const halfTypos = (word: string, inWord: number, line: string, inLine: number, most: number): number => {
  let from = inWord;
  let at = inLine;
  for (; from < word.length && at < line.length && word.charCodeAt(from) === line.charCodeAt(at); at += 1) from += 1;
  if (from === word.length) return continues(line, at);
  if (most === 0) return TOO_MANY;
  let best = halfTypos(word, from + 1, line, at, most - 1);
  // An occurrence never leaves its value.
  if (at < line.length && line.charCodeAt(at) >= SPACE) {
    best = Math.min(
      best,
      halfTypos(word, from, line, at + 1, most - 1),
      halfTypos(word, from + 1, line, at + 1, most - 1),
    );
    if (word[from] === line[at + 1] && word[from + 1] === line[at])
      best = Math.min(best, halfTypos(word, from + 2, line, at + 2, most - 1));
  }
  return 2 + best;
};
