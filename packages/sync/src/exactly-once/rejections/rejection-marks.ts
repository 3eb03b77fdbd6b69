import type { Operation } from "@concordat/client/protocol";
import type { ServerUuid } from "@concordat/replica";
import type { TokenContent } from "../../request/client-token.js";
import { sumIncrements } from "../../write/counter-increments.js";
import { hashedUuid } from "../../write/hashed-uuid.js";
import { clientTagOf, formatMark } from "../tokens/token-marks.js";

/*
 * These marks record the rejections of transactions that another database may have applied. They are in the client's
 * token, and not on the node, so that they survive a further restore.
 *
 *     a closed ID   ffffff70, and the 24 digits of the client's name in counters
 *     a doubt       ffffff71, and 24 digits for the time at which the doubt ends
 *     an original   ffffff6, 5 digits for the client, 8 for the transaction's number, and 12 for its fingerprint
 *
 * The fingerprint is a hash of the transaction's first new entry, followed by a hash of its increments.
 */
const [CLOSED_PREFIX, DOUBT_PREFIX, ORIGINAL_PREFIX] = ["ffffff70", "ffffff71", "ffffff6"];
const NUMBER_DIGITS = 8;
const [ENTRY_DIGITS, INCREMENTS_DIGITS] = [8, 4];
const FINGERPRINT_DIGITS = ENTRY_DIGITS + INCREMENTS_DIGITS;

export const isRejectionMark = (mark: string): boolean =>
  mark.startsWith(CLOSED_PREFIX) || isDoubtMark(mark) || mark.startsWith(ORIGINAL_PREFIX);

export const readRejectionMarks = (token: TokenContent | undefined): ServerUuid[] =>
  token?.marks.filter(isRejectionMark) ?? [];

/** Returns the mark of a client ID under which nodes write only provisional totals. */
export const closedMarkOf = (by: string): ServerUuid => formatMark(CLOSED_PREFIX + by);

/** Returns the mark of a client whose new increments may retry a transaction that the node has never seen. */
export const doubtMarkOf = (endMicros: number): ServerUuid =>
  formatMark(DOUBT_PREFIX + Math.floor(endMicros).toString(16).padStart(24, "0"));

export const isDoubtMark = (mark: string): boolean => mark.startsWith(DOUBT_PREFIX);

/** Returns the time at which the last doubt among the marks ends, or 0. */
export const readDoubtEnd = (marks: readonly ServerUuid[]): number =>
  digitsAfter(DOUBT_PREFIX, marks).reduce((latest, digits) => Math.max(latest, Number.parseInt(digits, 16)), 0);

/** The identity under which a rejected transaction may count in another database. */
export interface Original {
  readonly by: string;
  readonly number: number;
}

/** A rejected transaction that a later transaction retries. */
export interface Retried extends Original {
  /** Whether the retry has other increments than the rejected transaction, whose amounts the mark does not have. */
  readonly isAmended: boolean;
}

/** Returns the mark by which `findOriginal` recognizes a retry of the operations, if a retry can be recognized. */
export const originalMarkOf = ({ by, number }: Original, operations: readonly Operation[]): ServerUuid | undefined => {
  const [created, digits] = [operations.find(isCreation), number.toString(16).padStart(NUMBER_DIGITS, "0")];
  if (created === undefined || digits.length > NUMBER_DIGITS) return undefined;
  return formatMark(ORIGINAL_PREFIX + clientTagOf(by) + digits + hashEntry(created) + hashIncrements(operations));
};

/**
 * Returns the rejected transaction of a closed ID whose first new entry the operations create again. Only the UUID of a
 * new entry distinguishes a retry from a new transaction with the same increments.
 */
export const findOriginal = (marks: readonly ServerUuid[], operations: readonly Operation[]): Retried | undefined => {
  const originals = digitsAfter(ORIGINAL_PREFIX, marks);
  if (originals.length === 0) return undefined;
  // A retry may create further entries, such as a parent that was missing.
  const created = new Set(operations.filter(isCreation).map(hashEntry));
  const digits = originals.find((one) => created.has(one.slice(-FINGERPRINT_DIGITS, -INCREMENTS_DIGITS)));
  const by = digits && digitsAfter(CLOSED_PREFIX, marks).find((one) => digits.startsWith(clientTagOf(one)));
  if (!digits || !by) return undefined;
  const number = Number.parseInt(digits.slice(0, -FINGERPRINT_DIGITS).slice(-NUMBER_DIGITS), 16);
  return { by, number, isAmended: !digits.endsWith(hashIncrements(operations)) };
};

const isCreation = ({ op }: Operation): boolean => op === "create";

const hashEntry = ({ uuid }: Operation): string => hashedUuid("retry", uuid).slice(-ENTRY_DIGITS);

const hashIncrements = (operations: readonly Operation[]): string => {
  const increments = sumIncrements(operations).map(({ attribute, increment, uuid }) => [uuid, attribute, increment]);
  return hashedUuid("retry", JSON.stringify(increments.sort())).slice(-INCREMENTS_DIGITS);
};

const digitsAfter = (prefix: string, marks: readonly ServerUuid[]): string[] =>
  marks.filter((mark) => mark.startsWith(prefix)).map((mark) => mark.replaceAll("-", "").slice(prefix.length));
