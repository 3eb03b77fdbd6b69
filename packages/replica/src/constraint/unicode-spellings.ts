import { combinationCount, combinationsOf } from "../runtime/combinations.js";
import { QUERY_LIMITS } from "../runtime/query-limits.js";

/*
 * Two strings are equal if they have the same Unicode normal form (https://unicode.org/reports/tr15). An index stores
 * strings as they were written, and NFC and NFD are not the only equivalent forms: each letter can be composed or
 * decomposed, and "K" is equivalent to the Kelvin sign. This file lists the spellings that an index has to look up.
 */

/** Returns the form in which strings are compared. No character before the combining accents has another form. */
export const normalForm = (text: string): string => (/[^\0-\u02ff]/.test(text) ? text.normalize() : text);

/**
 * Returns the keys under which an index may have a string. If the string has too many spellings, the result has only
 * those that do not mix composed and separate accents, and the string itself.
 */
export const indexedSpellingsOf = (text: string): readonly string[] =>
  spellingsOf(text, QUERY_LIMITS.spellingsMax) ?? [...new Set([text, text.normalize(), text.normalize("NFD")])];

/** Like `prefixesOf`, but shortens `text` until the list is short enough. */
export const indexedPrefixesOf = (text: string): readonly string[] => {
  const prefixes = prefixesOf(text, QUERY_LIMITS.spellingsMax);
  if (prefixes) return prefixes;
  const characters = [...text.normalize()];
  return indexedPrefixesOf(characters.slice(0, Math.floor(0.75 * characters.length)).join(""));
};

/** Returns all strings that have the same normal form as `text`, or `undefined` if there are more than `most`. */
export const spellingsOf = (text: string, most: number): readonly string[] | undefined => {
  if (HAS_ONE_SPELLING.test(text)) return [text];
  return isAscii(text) ? asciiSpellings(text, most) : joined(segmentsOf(text), [""], most);
};

/**
 * Returns a list of prefixes. If a string starts with `text` after NFC normalization of both, then its original form
 * starts with one of these prefixes. Returns `undefined` if there are more than `most`.
 */
export const prefixesOf = (text: string, most: number): readonly string[] | undefined => {
  if (HAS_ONE_SPELLING.test(text)) return [text];
  if (isAscii(text)) return asciiSpellings(text, most);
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

/** Like `HAS_ONE_SPELLING`, but tests one byte of UTF-8, and has the opposite result. */
export const mayHaveOtherSpelling = (byte: number): boolean =>
  byte > 0x7f || byte === 0x4b || byte === 0x3b || byte === 0x60;

const isAscii = (text: string): boolean => !/[^\0-\x7f]/.test(text);

const ASCII_EQUIVALENTS: Readonly<Record<string, string>> = { K: "\u212a", ";": "\u037e", "`": "\u1fef" };

/** Codes such as "SKU-1" are looked up often, and do not need the table of decompositions. */
const asciiSpellings = (text: string, most: number): string[] | undefined => {
  const lists = text.split(/([K;`])/).map((part, at) => (at % 2 ? [part, ASCII_EQUIVALENTS[part] as string] : [part]));
  return concatenations(lists, most);
};

const concatenations = (lists: readonly (readonly string[])[], most: number): string[] | undefined =>
  combinationCount(lists) > most ? undefined : combinationsOf(lists).map((parts) => parts.join(""));

const MARK = /\p{M}/u;

/**
 * Each combining mark multiplies the number of spellings of a letter. No language puts this many marks on one letter.
 */
const SEGMENT_LENGTH_MAX = 5;

const joined = (segments: readonly string[], ends: readonly string[], most: number): string[] | undefined => {
  const lists: (readonly string[])[] = [];
  let count = ends.length;
  for (const segment of segments) {
    const spellings = spellingsOfSegment(segment);
    if (spellings === undefined) return undefined;
    count *= spellings.length;
    if (count > most) return undefined;
    // Concatenate the letters that have only one spelling, to keep the number of lists small.
    const previous = spellings.length === 1 ? lists.pop() : undefined;
    lists.push(previous?.map((start) => start + segment) ?? spellings);
  }
  lists.push(ends);
  return concatenations(lists, most);
};

/** A language has few letters with marks, and even Korean has only about 11,000 syllables. */
const REMEMBERED_SEGMENTS_MAX = 16_384;

const SPELLINGS_BY_SEGMENT = /* @__PURE__ */ new Map<string, readonly string[]>();

const spellingsOfSegment = (segment: string): readonly string[] | undefined => {
  const remembered = SPELLINGS_BY_SEGMENT.get(segment);
  if (remembered) return remembered;
  const characters = [...segment];
  if (characters.length > SEGMENT_LENGTH_MAX) return undefined;
  const spellings = [...new Set(arrangements(characters))].filter((one) => one.normalize("NFD") === segment);
  if (SPELLINGS_BY_SEGMENT.size < REMEMBERED_SEGMENTS_MAX) SPELLINGS_BY_SEGMENT.set(segment, spellings);
  return spellings;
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
