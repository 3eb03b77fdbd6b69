import { encodeText, PlainValues } from "@concordat/protocol";
import type { EntryKind } from "../api/entry-kinds.js";
import { RECORD_OFFSET } from "../database/rows.js";
import { inOneBuffer } from "../read/one-buffer.js";
import type { Search } from "../read/search.js";
import { fieldOf } from "../read/searched-line.js";
import type { ParsedQuery } from "./parsed-query.js";

/**
 * Returns a quick test that rules out stored rows for the query's search, without building their entries. The test may
 * let some non-matching rows through. It is not part of the parsed query, because browsers also parse queries, and they
 * have no stored rows.
 */
export const rowRejectionOf = ({ of, search }: ParsedQuery): ((row: Uint8Array) => boolean) | undefined =>
  search === undefined || of === undefined ? undefined : searchRejection(search, of);

/**
 * Returns a predicate that is true if an entry's stored row definitely does not match `search`. The predicate compares
 * bytes without decoding them, which is several times faster than building the entry. It returns false whenever the row
 * might match.
 */
const searchRejection = (search: Search, { attributes }: EntryKind): ((row: Uint8Array) => boolean) => {
  const defaults = [...attributes.values()].map((attribute) => fieldOf(attribute.default, attribute.rules)).join();
  // Folding changes the separators in ASCII text, but nothing between them.
  const needles = search.words.map((word) => word.needles.map((needle) => longestOf(needle.split(" "))));
  const sought = needles.filter((spellings) => !spellings.some((one) => defaults.includes(one)));
  const words = sought.map((spellings) =>
    spellings.map((one) => ({ bytes: encodeText(one), isNumeric: /^[-+.\de]+$/.test(one) })),
  );
  const mayBeDate = sought.flat().some((one) => /^[-:.\dtz]*$/.test(one));
  // Skip UUID attributes, and skip date attributes unless a word could match a date. These attributes make up much of a
  // typical entry. Skipping them is safe, because reads return only values of the declared type. Maps are never
  // skipped, because their keys are searched.
  const searched = [...attributes.values()].filter(
    ({ rules: { merge, type } }) => merge !== undefined || !(type === "uuid" || (type === "date" && !mayBeDate)),
  );
  const found = new PlainValues(searched.map(({ stored }) => stored));
  const { values, ends } = found;
  const mayOccur = (row: Uint8Array, spellings: (typeof words)[number]): boolean => {
    for (const { bytes, isNumeric } of spellings)
      for (let at = 0; at < values.length; at += 1) {
        const start = values[at] as number;
        if (start > 0 && mayContain(row, start, ends[at] as number, bytes, isNumeric)) return true;
      }
    return false;
  };
  return (stored) => {
    const row = inOneBuffer(stored);
    if (!found.find(row, RECORD_OFFSET, stored.length)) return false;
    for (const spellings of words) if (!mayOccur(row, spellings)) return true;
    return false;
  };
};

/** Checks the MessagePack value between `start` and `end`. Only ASCII strings can be compared byte by byte. */
const mayContain = (row: Uint8Array, start: number, end: number, word: Uint8Array, isNumeric: boolean): boolean => {
  const first = row[start] as number;
  const isNumber = first < 0x80 || first >= 0xe0 || (first >= 0xca && first <= 0xd3);
  if (isNumber) return isNumeric;
  const header = (first & 0xe0) === 0xa0 ? 1 : first === 0xd9 ? 2 : first === 0xda ? 3 : 0;
  if (header === 0) return first !== 0xc2 && first !== 0xc3;
  const initial = (word[0] ?? 0) | 0x20;
  for (let at = start + header; at < end; at += 1) {
    const byte = row[at] as number;
    if (byte >= 0x80) return true;
    if ((byte | 0x20) !== initial) continue;
    let same = 0;
    while (same < word.length && at + same < end && lowerCase(row[at + same] as number) === word[same]) same += 1;
    if (same === word.length) return true;
  }
  return word.length === 0;
};

const lowerCase = (byte: number): number => (byte >= 0x41 && byte <= 0x5a ? byte | 0x20 : byte);

const longestOf = (texts: string[]): string => texts.reduce((one, other) => (other.length > one.length ? other : one));
