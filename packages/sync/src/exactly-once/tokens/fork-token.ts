import type { TokenRow } from "@concordat/replica/internal";
import type { TokenContent } from "../../request/client-token.js";
import { hashedUuid } from "../../write/hashed-uuid.js";
import { formatMark } from "./token-marks.js";

/*
 * A client may ignore a suspected fork, so the response's token keeps the rows that the node lacks. A client that does
 * fork keeps that token permanently, although those rows include lost executions of transactions that it has resent.
 * A mark therefore states how much of such a row a node needs. The mark's UUID has these hexadecimal digits:
 *
 *     ffffffb   the prefix
 *     11 digits a hash of the row
 *     14 digits the time that is needed, in microseconds
 */
const PREFIX = "ffffffb";
const HASH_DIGITS = 11;
const TIME_DIGITS = 14;

/** Keeps the token small. Any further rows are needed in full. */
const MARKED_ROWS_MAX = 64;

/** Returns a token that stands for all of `token`, but that needs only the rows `needed` when it is a fork token. */
export const withNeededRows = (token: TokenContent, needed: readonly TokenRow[]): TokenContent => {
  const neededMicros = new Map<string, number>();
  for (const { seen, server } of needed) neededMicros.set(server, Math.max(seen, neededMicros.get(server) ?? 0));
  const microsOf = ({ server }: TokenRow): number => neededMicros.get(server) ?? 0;
  const marks = token.rows
    .filter((row) => row.seen > microsOf(row))
    .slice(0, MARKED_ROWS_MAX)
    .map((row) => formatMark(prefixFor(row) + microsOf(row).toString(16).padStart(TIME_DIGITS, "0")));
  return { rows: [...token.rows, ...needed], marks: [...token.marks, ...marks] };
};

/** Returns the part of a fork token that a node must cover. Any other token is returned unchanged. */
export const neededPartOf = (token: TokenContent): TokenContent => {
  const neededMicros = new Map<string, number>();
  for (const digits of token.marks.filter(isNeededMark).map((mark) => mark.replaceAll("-", "")))
    neededMicros.set(digits.slice(0, -TIME_DIGITS), Number.parseInt(digits.slice(-TIME_DIGITS), 16));
  if (neededMicros.size === 0) return token;
  const rows = token.rows.map((row) => ({
    server: row.server,
    seen: Math.min(row.seen, neededMicros.get(prefixFor(row)) ?? row.seen),
  }));
  return { rows: rows.filter(({ seen }) => seen > 0), marks: token.marks };
};

export const isNeededMark = (mark: string): boolean => mark.startsWith(PREFIX);

const prefixFor = ({ seen, server }: TokenRow): string => PREFIX + hashedUuid("row", server, seen).slice(-HASH_DIGITS);
