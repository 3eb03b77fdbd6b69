import type { Replica, ServerUuid } from "@concordat/replica";
import type { TokenContent } from "../../request/client-token.js";
import { formatUuid, hashedUuid } from "../../write/hashed-uuid.js";

/**
 * A reminder that a node leaves for itself in a client's token. A node that serves the client replaces the token, so a
 * reminder comes back only if no other node has served the client.
 */
type Reminder =
  /** The node was behind the client, and has let the client try another node. */
  | "passed"
  /** The node has already waited for replication in vain. */
  | "waited";

export const markOf = (reminder: Reminder, replica: Replica): ServerUuid =>
  hashedUuid(reminder, replica.status().serverUuid) as string as ServerUuid;

export const hasMark = ({ marks }: TokenContent, reminder: Reminder, replica: Replica): boolean =>
  marks.includes(markOf(reminder, replica));

/** Formats 32 hexadecimal digits as a mark. */
export const formatMark = (digits: string): ServerUuid => formatUuid(digits) as ServerUuid;

/** A mark with this prefix has the time of a response, in microseconds. */
const TIME_PREFIX = "ffffff6";
const TIME_DIGITS = 25;

export const timeMarkOf = (micros: number): ServerUuid =>
  formatMark(TIME_PREFIX + Math.floor(micros).toString(16).padStart(TIME_DIGITS, "0"));

/** Returns the time in a token's mark, or 0 if the token has no such mark. */
export const readTimeMark = ({ marks }: TokenContent): number => {
  const mark = marks.find((one) => one.startsWith(TIME_PREFIX));
  return mark === undefined ? 0 : Number.parseInt(mark.replaceAll("-", "").slice(TIME_PREFIX.length), 16);
};

/** How far a client had come when a token was issued. The node therefore need not take the client's word for it. */
export interface Progress {
  /** The last transaction that the node had applied or rejected. The token says nothing about later transactions. */
  readonly settled: number;
  /** The last transaction that the client had yet to resend, or 0. */
  readonly owed: number;
}

/** A mark of progress has this prefix, five digits that identify the client, and ten digits for each number. */
const PROGRESS_PREFIX = "ffffffc";
const NUMBER_DIGITS = 10;
const TAG_DIGITS = 5;

/** Returns the digits by which a token identifies its client among the clients of one user. */
export const clientTagOf = (by: string): string => by.slice(-TAG_DIGITS);

export const findProgressMark = ({ marks }: TokenContent): ServerUuid | undefined => marks.find(isProgress);

export const readClientTag = (token: TokenContent): string | undefined =>
  findProgressMark(token)
    ?.replaceAll("-", "")
    .slice(PROGRESS_PREFIX.length, PROGRESS_PREFIX.length + TAG_DIGITS);

const prefixFor = (by: string): string => PROGRESS_PREFIX + clientTagOf(by);

/** Returns `undefined` if the token was issued for another client ID, or by a node that does not record progress. */
export const readProgress = ({ marks }: TokenContent, by: string): Progress | undefined => {
  const prefix = prefixFor(by);
  const digits = marks
    .filter(isProgress)
    .map((mark) => mark.replaceAll("-", ""))
    .find((one) => one.startsWith(prefix));
  if (digits === undefined) return undefined;
  return {
    settled: Number.parseInt(digits.slice(prefix.length, -NUMBER_DIGITS), 16),
    owed: Number.parseInt(digits.slice(-NUMBER_DIGITS), 16),
  };
};

/** Returns whether a token was certainly issued for another client ID. */
export const isForOtherId = (token: TokenContent, by: string): boolean =>
  token.marks.some(isProgress) && readProgress(token, by) === undefined;

/** Returns `marks` with this progress instead of any earlier progress. */
export const withProgress = (marks: readonly ServerUuid[], by: string, { owed, settled }: Progress): ServerUuid[] => [
  ...marks.filter((mark) => !isProgress(mark)),
  formatMark(prefixFor(by) + formatNumber(settled) + formatNumber(owed)),
];

const isProgress = (mark: string): boolean => mark.startsWith(PROGRESS_PREFIX);

const formatNumber = (number: number): string =>
  Math.min(number, 16 ** NUMBER_DIGITS - 1)
    .toString(16)
    .padStart(NUMBER_DIGITS, "0");
