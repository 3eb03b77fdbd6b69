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

/** A line, which may be a part of a longer text. Slices would make every access to a character slower. */
export interface LineSpan {
  readonly text: string;
  readonly start: number;
  readonly end: number;
}

/** Returns the rank of a line, which is the sum of the costs of the words. */
export const rankOfLine = (
  line: LineSpan,
  words: readonly SearchWord[],
  priorityOf: PriorityOf,
  withTypos: boolean,
): number => {
  // A search that consists of punctuation must not select every entry.
  let rank = words.length === 0 ? NO_MATCH : 0;
  for (const word of words) {
    let cost = NO_MATCH;
    for (const spelling of word.spellings)
      cost = Math.min(cost, costIn(line, spelling, word.offset, withTypos ? word.typosMax : 0, priorityOf));
    if (cost === NO_MATCH) return NO_MATCH;
    rank += cost;
  }
  return rank;
};

/**
 * Returns the position of the next occurrence without typos that may cost less than `costMax`, or -1. It lets a search
 * for a common word skip most lines without ranking them.
 */
export const findCheaper = (text: string, from: number, spelling: string, offset: number, costMax: number): number => {
  for (let at = text.indexOf(spelling, from); at >= 0; at = text.indexOf(spelling, at + 1)) {
    if (costMax > COST.part) return at;
    if (text.charCodeAt(at - 1) > SPACE) continue;
    let start = at;
    while (at - start < LENGTH_MAX && text.charCodeAt(start - 1) >= SPACE) start -= 1;
    // A long value is not worth walking for each of its occurrences.
    if (at - start === LENGTH_MAX) return at;
    const length = valueEnd(text, at + spelling.length, start) - start;
    if (costOf(continues(text, at + spelling.length), false, 0, length, at - start - offset) < costMax) return at;
  }
  return -1;
};

/** Returns the cost of the best occurrence of a spelling. An occurrence with typos must be at the start of a word. */
const costIn = (
  { text, start, end }: LineSpan,
  spelling: string,
  offset: number,
  typosMax: number,
  priorityOf: PriorityOf,
): number => {
  const first = spelling.charCodeAt(0);
  let best = NO_MATCH;
  let position = -1;
  let priority = UNSEARCHED;
  let valueStart = start;
  let previous = 0;
  for (let at = start; at < end; at += 1) {
    const code = text.charCodeAt(at);
    const isPart = previous > SPACE;
    previous = code;
    if (code < SPACE) {
      if (code === FIELD) position += 1;
      if (code !== NEXT_VALUE) priority = priorityOf(code, position);
      valueStart = at + 1;
    } else if ((code === first || (typosMax > 0 && !isPart)) && priority !== UNSEARCHED) {
      const halves = halfTypos(spelling, 0, text, at, isPart ? 0 : typosMax);
      if (halves >= TOO_MANY) continue;
      const length = valueEnd(text, at, valueStart) - valueStart;
      best = Math.min(best, costOf(halves, isPart, priority, length, at - valueStart - offset));
    }
  }
  return best;
};

/** @param halves a result of `halfTypos`. */
const costOf = (halves: number, isPart: boolean, priority: number, length: number, distance: number): number =>
  COST.typo * (halves >> 1) +
  (isPart ? COST.part : 0) +
  COST.priority * Math.min(priority, 127) +
  COST.prefix * (halves & 1) +
  COST.length * Math.min(length, LENGTH_MAX) +
  Math.min(Math.abs(distance), 127);

/** All longer values cost the same. */
const LENGTH_MAX = 255;

/** Returns the end of the value that contains `from`, as far as its cost depends on that end. */
const valueEnd = (text: string, from: number, valueStart: number): number => {
  const bound = Math.min(text.length, valueStart + LENGTH_MAX);
  let end = from;
  while (end < bound && text.charCodeAt(end) >= SPACE) end += 1;
  return end;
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
  // Most words of a text fail here, because one typo leaves one of the next two characters near its position.
  if (most === 1 && from + 2 < word.length && at + 1 < line.length) {
    const next = word.charCodeAt(from + 1);
    const following = line.charCodeAt(at + 1);
    if (next !== following && next !== line.charCodeAt(at) && word.charCodeAt(from) !== following) return TOO_MANY;
  }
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
