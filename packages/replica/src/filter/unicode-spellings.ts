import { combinationCount, combinationsOf } from "../query/value-ranges.js";

/*
 * An index stores strings as they were written, whereas a filter treats canonically equivalent strings as equal. NFC
 * and NFD are not the only equivalent forms: each letter can be composed or decomposed, and "K" is equivalent to the
 * Kelvin sign. This file lists all equivalent spellings, so that a lookup in an index finds exactly what a scan finds.
 */

/** Returns all strings that have the same normal form as `text`, or `undefined` if there are more than `most`. */
export const spellingsOf = (text: string, most: number): readonly string[] | undefined =>
  HAS_ONE_SPELLING.test(text) ? [text] : joined(segmentsOf(text), [""], most);

/**
 * Returns a list of prefixes. If a string starts with `text` after NFC normalization of both, then its original form
 * starts with one of these prefixes. Returns `undefined` if there are more than `most`.
 */
export const prefixesOf = (text: string, most: number): readonly string[] | undefined => {
  if (HAS_ONE_SPELLING.test(text)) return [text];
  const segments = segmentsOf(text);
  const last = segments.pop() as string;
  const [base = ""] = last;
  if (MARK.test(base)) return undefined;
  // The last letter may be followed by more combining marks, in any order, so only its first character is certain.
  const mayStart = ({ character, parts }: Composite): boolean =>
    MARK.test(last) || last.startsWith(parts) || character.normalize().startsWith(last.normalize());
  const composites = (decompositions().byFirst.get(base) ?? []).filter(mayStart);
  return joined(segments, [base, ...composites.map(({ character }) => character)], most);
};

/**
 * Matches ASCII strings, except those containing one of the three ASCII characters that have a canonical equivalent.
 */
const HAS_ONE_SPELLING = /^[^K;`\x80-\uffff]*$/;

const MARK = /\p{M}/u;

/**
 * Each combining mark multiplies the number of spellings of a letter. No language puts this many marks on one letter.
 */
const SEGMENT_LENGTH_MAX = 5;

const joined = (segments: readonly string[], ends: readonly string[], most: number): string[] | undefined => {
  const lists: (readonly string[])[] = [];
  let count = ends.length;
  for (const segment of segments) {
    const characters = [...segment];
    if (characters.length > SEGMENT_LENGTH_MAX) return undefined;
    const spellings = [...new Set(arrangements(characters))].filter((one) => one.normalize("NFD") === segment);
    count *= spellings.length;
    if (count > most) return undefined;
    // Concatenate the letters that have only one spelling, to keep the number of lists small.
    const previous = spellings.length === 1 ? lists.pop() : undefined;
    lists.push(previous?.map((start) => start + segment) ?? spellings);
  }
  lists.push(ends);
  return combinationCount(lists) > most ? undefined : combinationsOf(lists).map((parts) => parts.join(""));
};

/** Splits the decomposed text into letters with their combining marks. Normalization never crosses these boundaries. */
const segmentsOf = (text: string): string[] => {
  const { trailing } = decompositions();
  const segments: string[] = [];
  for (const character of text.normalize("NFD"))
    segments.push(trailing.has(character) || MARK.test(character) ? (segments.pop() ?? "") + character : character);
  return segments;
};

/** Returns all strings that decompose into these characters, in any order. */
const arrangements = (characters: readonly string[]): string[] => {
  if (characters.length === 0) return [""];
  return [...new Set(characters)].flatMap((first) =>
    [{ character: first, parts: first }, ...(decompositions().byFirst.get(first) ?? [])].flatMap(
      ({ character, parts }) => {
        const rest = without(characters, parts);
        return rest ? arrangements(rest).map((end) => character + end) : [];
      },
    ),
  );
};

/** Removes the characters of `parts`. Returns `undefined` if one of them is missing. */
const without = (characters: readonly string[], parts: string): string[] | undefined => {
  const rest = [...characters];
  for (const part of parts) {
    const at = rest.indexOf(part);
    if (at < 0) return undefined;
    rest.splice(at, 1);
  }
  return rest;
};

/** A character with its canonical decomposition. */
interface Composite {
  readonly character: string;
  readonly parts: string;
}

interface Decompositions {
  /** The composites, by the first character of their decomposition. */
  readonly byFirst: ReadonlyMap<string, readonly Composite[]>;
  /** The characters that occur after the first position in a decomposition. */
  readonly trailing: ReadonlySet<string>;
}

let known: Decompositions | undefined;

/** No character beyond the third plane has a decomposition. */
const CODE_POINTS = 0x3_0000;
const BLOCK = 256;

/** Computes the decompositions on first use, so that they match the runtime's version of Unicode. */
const decompositions = (): Decompositions => {
  if (known) return known;
  const byFirst = new Map<string, Composite[]>();
  const trailing = new Set<string>();
  const codes = new Array<number>(BLOCK);
  for (let start = 0; start < CODE_POINTS; start += BLOCK) {
    for (let at = 0; at < BLOCK; at += 1) codes[at] = start + at;
    const block = String.fromCodePoint(...codes);
    if (block.normalize("NFD") === block) continue;
    for (const character of block) {
      const parts = character.normalize("NFD");
      if (parts === character) continue;
      const [first = "", ...others] = parts;
      if (!byFirst.has(first)) byFirst.set(first, []);
      byFirst.get(first)?.push({ character, parts });
      for (const other of others) trailing.add(other);
    }
  }
  known = { byFirst, trailing };
  return known;
};
