import type { Operation } from "@concordat/client/protocol";
import type { ServerUuid } from "@concordat/replica";
import type { TokenContent } from "../../request/client-token.js";
import { sumIncrements } from "../../write/counter-increments.js";
import { hashedUuid } from "../../write/hashed-uuid.js";
import { clientTagOf, formatMark } from "../tokens/token-marks.js";

/*
 * Two marks record the rejections of transactions that another database may have applied. They are in the client's
 * token, and not on the node, so that they survive a further restore.
 *
 *     a closed ID   ffffff70, and the 24 digits of the client's name in counters
 *     an original   ffffff6, 5 digits for the client, 8 for the transaction's number, and 12 for its fingerprint
 */
const [CLOSED_PREFIX, ORIGINAL_PREFIX] = ["ffffff70", "ffffff6"];
const NUMBER_DIGITS = 8;
const FINGERPRINT_DIGITS = 12;

export const isRejectionMark = (mark: string): boolean =>
  mark.startsWith(CLOSED_PREFIX) || mark.startsWith(ORIGINAL_PREFIX);

export const readRejectionMarks = (token: TokenContent | undefined): ServerUuid[] =>
  token?.marks.filter(isRejectionMark) ?? [];

/** Returns the mark of a client ID under which nodes write only provisional totals. */
export const closedMarkOf = (by: string): ServerUuid => formatMark(CLOSED_PREFIX + by);

/** The identity under which a rejected transaction may count in another database. */
export interface Original {
  readonly by: string;
  readonly number: number;
}

/** Returns the mark by which `findOriginal` recognizes a retry of the operations, if a retry can be recognized. */
export const originalMarkOf = ({ by, number }: Original, operations: readonly Operation[]): ServerUuid | undefined => {
  const [fingerprint, digits] = [fingerprintOf(operations), number.toString(16).padStart(NUMBER_DIGITS, "0")];
  if (fingerprint === undefined || digits.length > NUMBER_DIGITS) return undefined;
  return formatMark(ORIGINAL_PREFIX + clientTagOf(by) + digits + fingerprint);
};

/** Returns the rejected transaction of a closed ID that has created the same entries, with the same increments. */
export const findOriginal = (marks: readonly ServerUuid[], operations: readonly Operation[]): Original | undefined => {
  const originals = digitsAfter(ORIGINAL_PREFIX, marks);
  const fingerprint = originals.length > 0 ? fingerprintOf(operations) : undefined;
  const digits = fingerprint && originals.find((one) => one.endsWith(fingerprint))?.slice(0, -FINGERPRINT_DIGITS);
  if (!digits) return undefined;
  const by = digitsAfter(CLOSED_PREFIX, marks).find((one) => digits.startsWith(clientTagOf(one)));
  return by === undefined ? undefined : { by, number: Number.parseInt(digits.slice(-NUMBER_DIGITS), 16) };
};

/** Only the UUID of a new entry distinguishes a retry from a new transaction with the same increments. */
const fingerprintOf = (operations: readonly Operation[]): string | undefined => {
  const created = operations.flatMap(({ op, uuid }) => (op === "create" ? uuid : []));
  if (created.length === 0) return undefined;
  const increments = sumIncrements(operations).map(({ attribute, increment, uuid }) => [uuid, attribute, increment]);
  return hashedUuid("retry", JSON.stringify([created.sort(), increments.sort()])).slice(-FINGERPRINT_DIGITS);
};

const digitsAfter = (prefix: string, marks: readonly ServerUuid[]): string[] =>
  marks.filter((mark) => mark.startsWith(prefix)).map((mark) => mark.replaceAll("-", "").slice(prefix.length));
