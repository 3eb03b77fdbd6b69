import type { ServerUuid, Uuid } from "@concordat/replica";
import type { TokenContent } from "../../request/client-token.js";
import { type Counter, type CounterIncrement, keyOfCounter } from "../../write/counter-increments.js";
import { hashedUuid } from "../../write/hashed-uuid.js";
import { clientTagOf, formatMark } from "../tokens/token-marks.js";

/*
 * These marks record the rejections of transactions that another database may have applied. They are in the client's
 * token, and not on the node, so that they survive a further restore.
 *
 *     a closed ID    ffffff70, and the 24 digits of the client's name in counters
 *     a doubt        ffffff71, 5 digits for the client, and 19 for the last transaction that it had to resend
 *     a new entry    ffffff72, the original, and 13 digits for the entry
 *     an increment   ffffff73, the original, 6 digits for the counter, and 7 for the amount
 *
 * An original has 5 digits for the client, and 6 for the transaction's number.
 */
const PREFIX = "ffffff7";
const [CLOSED, DOUBT, ENTRY, INCREMENT] = [`${PREFIX}0`, `${PREFIX}1`, `${PREFIX}2`, `${PREFIX}3`];
const [TAG_DIGITS, NUMBER_DIGITS, DOUBT_DIGITS, ENTRY_DIGITS, COUNTER_DIGITS, AMOUNT_DIGITS] = [5, 6, 19, 13, 6, 7];

/** Makes a negative amount positive. */
const AMOUNT_OFFSET = 16 ** AMOUNT_DIGITS / 2;

/** The identity under which a rejected transaction may count in another database. */
export interface Original {
  readonly by: string;
  readonly number: number;
}

/** What the marks say about a rejected transaction. */
export interface MarkedOriginal extends Original {
  /** The hashes of the transaction's new entries. */
  readonly entries: readonly string[];
  /** The transaction's increments, by the hash of their counter. */
  readonly amounts: ReadonlyMap<string, number>;
}

export const isRejectionMark = (mark: string): boolean => mark.startsWith(PREFIX);

export const readRejectionMarks = (token: TokenContent | undefined): ServerUuid[] =>
  token?.marks.filter(isRejectionMark) ?? [];

/** Returns the mark of a client ID under which nodes write only provisional totals. */
export const closedMarkOf = (by: string): ServerUuid => formatMark(CLOSED + by);

/** Returns the mark of a client that has rejected one of its transactions up to `number`, unseen by any node. */
export const doubtMarkOf = ({ by, number }: Original): ServerUuid =>
  formatMark(DOUBT + clientTagOf(by) + formatNumber(number, DOUBT_DIGITS));

export const isDoubtMark = (mark: string): boolean => mark.startsWith(DOUBT);

/** Returns the highest number in the doubts about the client ID `by`, or 0. */
export const readDoubt = (marks: readonly ServerUuid[], by: string): number =>
  Math.max(0, ...digitsAfter(DOUBT + clientTagOf(by), marks).map(parseNumber));

/** Returns the marks of a rejected transaction, unless its number or one of its amounts is too large for a mark. */
export const originalMarksOf = (
  { by, number }: Original,
  entries: readonly Uuid[],
  increments: readonly CounterIncrement[],
): ServerUuid[] | undefined => {
  const isTooLarge =
    number >= 16 ** NUMBER_DIGITS || increments.some((one) => Math.abs(one.increment) >= AMOUNT_OFFSET);
  if (isTooLarge) return undefined;
  const original = clientTagOf(by) + formatNumber(number, NUMBER_DIGITS);
  const describe = (one: CounterIncrement): string =>
    hashCounter(one) + formatNumber(one.increment + AMOUNT_OFFSET, AMOUNT_DIGITS);
  return [
    ...entries.map((uuid) => formatMark(ENTRY + original + hashEntry(uuid))),
    ...increments.map((one) => formatMark(INCREMENT + original + describe(one))),
  ];
};

/** Returns the marked transactions of all closed IDs. */
export const readOriginals = (marks: readonly ServerUuid[]): MarkedOriginal[] => {
  const originals = new Set(digitsAfter(INCREMENT, marks).map((one) => one.slice(0, TAG_DIGITS + NUMBER_DIGITS)));
  const closed = digitsAfter(CLOSED, marks);
  return [...originals].flatMap((original) => {
    const by = closed.find((one) => original.startsWith(clientTagOf(one)));
    if (by === undefined) return [];
    const amounts = digitsAfter(INCREMENT + original, marks).map(
      (one) => [one.slice(0, COUNTER_DIGITS), parseNumber(one.slice(COUNTER_DIGITS)) - AMOUNT_OFFSET] as const,
    );
    const number = parseNumber(original.slice(TAG_DIGITS));
    return { by, number, entries: digitsAfter(ENTRY + original, marks), amounts: new Map(amounts) };
  });
};

export const hashEntry = (uuid: Uuid): string => hashedUuid("retry", uuid).replaceAll("-", "").slice(-ENTRY_DIGITS);

export const hashCounter = (counter: Counter): string =>
  hashedUuid("retry", keyOfCounter(counter)).slice(-COUNTER_DIGITS);

const formatNumber = (number: number, digits: number): string => number.toString(16).padStart(digits, "0");

const parseNumber = (digits: string): number => Number.parseInt(digits, 16);

const digitsAfter = (prefix: string, marks: readonly ServerUuid[]): string[] =>
  marks
    .map((mark) => mark.replaceAll("-", ""))
    .flatMap((one) => (one.startsWith(prefix) ? one.slice(prefix.length) : []));
