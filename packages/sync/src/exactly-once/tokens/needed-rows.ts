import type { TokenRow } from "@concordat/replica/internal";
import type { TokenContent } from "../../request/client-token.js";
import { hashedUuid } from "../../write/hashed-uuid.js";
import { findProgressMark, formatMark } from "./token-marks.js";

/*
 * During a gap, a response's token keeps the rows that the node lacks, so that the gap is not forgotten. The client
 * stores that token for other purposes too, which do not need all of those rows. A mark therefore states how much of
 * such a row a purpose needs. The mark's UUID has these hexadecimal digits:
 *
 *     7 digits  the prefix of the purpose
 *     11 digits a hash of the row
 *     14 digits the time that is needed, in microseconds
 */
const PREFIXES = {
  /** The token stands for the forgotten writes of a former client ID, but not for lost executions of resent writes. */
  fork: "ffffffb",
  /** The token stands for the transactions that its response has confirmed, but not for those in the gap. */
  confirmation: "ffffff5",
} as const;

type Purpose = keyof typeof PREFIXES;

const HASH_DIGITS = 11;
const TIME_DIGITS = 14;

/** Keeps the token small. Any further rows are needed in full. */
const MARKED_ROWS_MAX = 64;

/** Returns a token that stands for all of `token`, but that needs only the rows `needed` for one purpose. */
export const withNeededRows = (token: TokenContent, purpose: Purpose, needed: readonly TokenRow[]): TokenContent => {
  const neededMicros = new Map<string, number>();
  for (const { seen, server } of needed) neededMicros.set(server, Math.max(seen, neededMicros.get(server) ?? 0));
  const microsOf = ({ server }: TokenRow): number => neededMicros.get(server) ?? 0;
  const prefixFor = createPrefixFor(token, purpose);
  const marks = token.rows
    .filter((row) => row.seen > microsOf(row))
    .slice(0, MARKED_ROWS_MAX)
    .map((row) => formatMark(prefixFor(row) + microsOf(row).toString(16).padStart(TIME_DIGITS, "0")));
  return { rows: [...token.rows, ...needed], marks: [...token.marks, ...marks] };
};

/** Returns the part of a token that a node must cover for a purpose. A token without marks is returned unchanged. */
export const neededPartOf = (token: TokenContent, purpose: Purpose): TokenContent => {
  const neededMicros = new Map<string, number>();
  for (const digits of token.marks.filter(isNeededMark).map((mark) => mark.replaceAll("-", "")))
    neededMicros.set(digits.slice(0, -TIME_DIGITS), Number.parseInt(digits.slice(-TIME_DIGITS), 16));
  if (neededMicros.size === 0) return token;
  const prefixFor = createPrefixFor(token, purpose);
  const rows = token.rows.map((row) => ({
    server: row.server,
    seen: Math.min(row.seen, neededMicros.get(prefixFor(row)) ?? row.seen),
  }));
  return { rows: rows.filter(({ seen }) => seen > 0), marks: token.marks };
};

export const isNeededMark = (mark: string): boolean =>
  mark.startsWith(PREFIXES.fork) || mark.startsWith(PREFIXES.confirmation);

/** Creates a function that returns the digits which precede the time in the mark of a row. */
const createPrefixFor = (token: TokenContent, purpose: Purpose): ((row: TokenRow) => string) => {
  // The progress ties a mark to one confirmation, because later confirmations may need more of the row.
  const scope = purpose === "confirmation" ? `row ${findProgressMark(token)}` : "row";
  return ({ seen, server }) => PREFIXES[purpose] + hashedUuid(scope, server, seen).slice(-HASH_DIGITS);
};
