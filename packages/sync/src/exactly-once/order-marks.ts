import { isWriterOf, type ServerUuid } from "@concordat/replica";
import { nodeKeyOf, type TokenRow } from "@concordat/replica/internal";
import type { TokenContent } from "../request/client-token.js";
import { hashedUuid } from "../write/hashed-uuid.js";
import type { Confirmed, Unanswered } from "./order-rules.js";
import { formatMark } from "./token-marks.js";

/*
 * A client keeps only its latest tokens, so marks carry what the order of writes needs from earlier tokens. The UUID
 * of each mark has these hexadecimal digits:
 *
 *     7 digits   the prefix
 *     1 digit    a flag
 *     10 digits  the hash of a database
 *     14 digits  a time in microseconds
 */
const [CONFIRMED_PREFIX, UNANSWERED_PREFIX, EARLIEST_PREFIX] = ["ffffffa", "ffffff9", "ffffff8"];
const DATABASE_DIGITS = 10;
const TIME_DIGITS = 14;

interface OrderMark {
  readonly flag: boolean;
  readonly database: string;
  readonly micros: number;
}

/** Reads a write's first commit from the token that has last confirmed the write. */
export const readConfirmed = (token: TokenContent): Confirmed => {
  const { seen = 0, server = "" } = newestRowOf(token) ?? {};
  const latest = hashedUuid("database", nodeKeyOf(server)).slice(-DATABASE_DIGITS);
  const { database = latest, flag = false, micros = seen } = readMark(token, CONFIRMED_PREFIX) ?? {};
  const earliestMicros = readMark(token, EARLIEST_PREFIX)?.micros;
  const first = { micros, earliestMicros, databases: [...new Set([database, latest])] };
  return { kind: "confirmed", first, rows: token.rows, hasFoundOwnValue: flag };
};

/** Returns `marks` with the first commit of a write. */
export const withConfirmed = (marks: readonly ServerUuid[], { first, hasFoundOwnValue }: Confirmed): ServerUuid[] => {
  const { databases, earliestMicros, micros } = first;
  const earliest = earliestMicros === undefined ? undefined : { flag: false, database: "", micros: earliestMicros };
  const confirmed = { flag: hasFoundOwnValue, database: databases[0] ?? "", micros };
  return withMark(withMark(marks, EARLIEST_PREFIX, earliest), CONFIRMED_PREFIX, confirmed);
};

/** Reads what a client had seen when it first sent its oldest unanswered transaction. */
export const readUnanswered = (token: TokenContent, node: ServerUuid): Unanswered => {
  const { flag = false, micros = newestRowOf(token)?.seen ?? 0 } = readMark(token, UNANSWERED_PREFIX) ?? {};
  const isFromElsewhere = flag || !token.rows.some(({ server }) => isWriterOf(node, server));
  return { kind: "unanswered", seenMicros: micros, isFromElsewhere };
};

/** Returns `marks` with this state of the unanswered transactions instead of any earlier state. */
export const withUnanswered = (marks: readonly ServerUuid[], state: Unanswered | undefined): ServerUuid[] =>
  withMark(marks, UNANSWERED_PREFIX, state && { flag: state.isFromElsewhere, database: "", micros: state.seenMicros });

export const newestRowOf = ({ rows }: TokenContent): TokenRow | undefined =>
  rows.reduce<TokenRow | undefined>((newest, row) => (newest && newest.seen >= row.seen ? newest : row), undefined);

const readMark = ({ marks }: TokenContent, prefix: string): OrderMark | undefined => {
  const digits = marks
    .find((mark) => mark.startsWith(prefix))
    ?.replaceAll("-", "")
    .slice(prefix.length);
  if (digits === undefined) return undefined;
  const micros = Math.min(Number.parseInt(digits.slice(-TIME_DIGITS), 16), Number.MAX_SAFE_INTEGER);
  return { flag: digits.startsWith("1"), database: digits.slice(1, -TIME_DIGITS), micros };
};

const withMark = (marks: readonly ServerUuid[], prefix: string, mark: OrderMark | undefined): ServerUuid[] => {
  const others = marks.filter((one) => !one.startsWith(prefix));
  if (mark === undefined) return others;
  const time = mark.micros.toString(16).padStart(TIME_DIGITS, "0");
  return [...others, formatMark(prefix + Number(mark.flag) + mark.database.padStart(DATABASE_DIGITS, "0") + time)];
};
