import { isWriterOf, type ServerUuid } from "@concordat/replica";
import { type FieldName, nodeKeyOf, type TokenRow } from "@concordat/replica/internal";
import type { TokenContent } from "../../request/client-token.js";
import { nameOfField } from "../../write/field-receipts.js";
import { hashedUuid } from "../../write/hashed-uuid.js";
import { formatMark } from "../tokens/token-marks.js";
import type { Confirmed, Unanswered } from "./order-rules.js";

/*
 * A client keeps only its latest tokens, so marks carry what the order of writes needs from earlier tokens. The UUID
 * of each mark has these hexadecimal digits:
 *
 *     7 digits   the prefix
 *     4 digits   a detail that depends on the prefix
 *     7 digits   the hash of a database
 *     14 digits  a time in microseconds
 */
const [CONFIRMED_PREFIX, UNANSWERED_PREFIX, EARLIEST_PREFIX] = ["ffffffa", "ffffff9", "ffffff8"];
const DETAIL_DIGITS = 4;
const DATABASE_DIGITS = 7;
const TIME_DIGITS = 14;

interface OrderMark {
  readonly detail: number;
  readonly database: string;
  readonly micros: number;
}

/** Returns the hash by which a first commit names the database of a writer. */
export const databaseOf = (server: string): string => hashedUuid("database", nodeKeyOf(server)).slice(-DATABASE_DIGITS);

/** Reads a write's first commit from the token that has last confirmed the write. */
export const readConfirmed = (token: TokenContent): Confirmed => {
  const { seen = 0, server = "" } = newestRowOf(token) ?? {};
  const latest = databaseOf(server);
  const { database = latest, detail = 0, micros = seen } = readMark(token, CONFIRMED_PREFIX) ?? {};
  const earliestMicros = readMark(token, EARLIEST_PREFIX)?.micros;
  const first = { micros, earliestMicros, databases: [...new Set([database, latest])] };
  return { kind: "confirmed", first, rows: token.rows, repeatsHash: detail };
};

/** Returns `marks` with the first commit of a write. */
export const withConfirmed = (marks: readonly ServerUuid[], { first, repeatsHash }: Confirmed): ServerUuid[] => {
  const { databases, earliestMicros, micros } = first;
  const earliest = earliestMicros === undefined ? undefined : { detail: 0, database: "", micros: earliestMicros };
  const confirmed = { detail: repeatsHash, database: databases[0] ?? "", micros };
  return withMark(withMark(marks, EARLIEST_PREFIX, earliest), CONFIRMED_PREFIX, confirmed);
};

/** Reads what a client had seen when it first sent its oldest unanswered transaction. */
export const readUnanswered = (token: TokenContent, node: ServerUuid): Unanswered => {
  const { detail = 0, micros = newestRowOf(token)?.seen ?? 0 } = readMark(token, UNANSWERED_PREFIX) ?? {};
  const isOwn = token.rows.some(({ server }) => isWriterOf(node, server)) || token.marks.includes(issuerMarkOf(node));
  return { kind: "unanswered", seenMicros: micros, isFromElsewhere: detail !== 0 || !isOwn };
};

/** Returns the mark by which a node recognizes a token that it has issued before its first write. */
export const issuerMarkOf = (node: ServerUuid): ServerUuid =>
  hashedUuid("issuer", nodeKeyOf(node)) as string as ServerUuid;

/** Returns `marks` with this state of the unanswered transactions instead of any earlier state. */
export const withUnanswered = (marks: readonly ServerUuid[], state: Unanswered | undefined): ServerUuid[] =>
  withMark(
    marks,
    UNANSWERED_PREFIX,
    state && { detail: Number(state.isFromElsewhere), database: "", micros: state.seenMicros },
  );

/** Returns a hash of some fields that fits into a mark. Only the hash of no fields is 0. */
export const hashFields = (fields: readonly FieldName[]): number =>
  fields.length === 0
    ? 0
    : Number.parseInt(hashedUuid("fields", fields.map(nameOfField).join()).slice(-DETAIL_DIGITS), 16) || 1;

export const newestRowOf = ({ rows }: Pick<TokenContent, "rows">): TokenRow | undefined =>
  rows.reduce<TokenRow | undefined>((newest, row) => (newest && newest.seen >= row.seen ? newest : row), undefined);

const readMark = ({ marks }: TokenContent, prefix: string): OrderMark | undefined => {
  const digits = marks
    .find((mark) => mark.startsWith(prefix))
    ?.replaceAll("-", "")
    .slice(prefix.length);
  if (digits === undefined) return undefined;
  const micros = Math.min(Number.parseInt(digits.slice(-TIME_DIGITS), 16), Number.MAX_SAFE_INTEGER);
  return {
    detail: Number.parseInt(digits.slice(0, DETAIL_DIGITS), 16),
    database: digits.slice(DETAIL_DIGITS, -TIME_DIGITS),
    micros,
  };
};

const withMark = (marks: readonly ServerUuid[], prefix: string, mark: OrderMark | undefined): ServerUuid[] => {
  const others = marks.filter((one) => !one.startsWith(prefix));
  if (mark === undefined) return others;
  const detail = mark.detail.toString(16).padStart(DETAIL_DIGITS, "0");
  const time = mark.micros.toString(16).padStart(TIME_DIGITS, "0");
  return [...others, formatMark(prefix + detail + mark.database.padStart(DATABASE_DIGITS, "0") + time)];
};
