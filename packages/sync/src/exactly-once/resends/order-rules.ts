import { type ChangeId, isWriterOf } from "@concordat/replica";
import type { FieldWrite, FirstCommit, TokenRow } from "@concordat/replica/internal";
import type { FoundValue } from "../../write/attribute-change.js";

/* Decides whether a write that a client sends again may replace a stored write. See packages/sync/src/README.md. */

/** A write that a node has committed before. */
export interface Confirmed {
  readonly kind: "confirmed";
  readonly first: FirstCommit;
  /** Covers the write's latest execution. */
  readonly rows: readonly TokenRow[];
  /** A hash of the fields in which the first execution has already found its own values, or 0 if there were none. */
  readonly repeatsHash: number;
  /** Whether this node has the receipt of that execution, which therefore has not been lost. */
  readonly isArriving?: boolean;
}

/** A write whose response is missing. A lost database may have committed it at any time after `seenMicros`. */
export interface Unanswered {
  readonly kind: "unanswered";
  /** The time of the newest write that the client had seen. */
  readonly seenMicros: number;
  /** Whether the client may have sent the write to another database than this node has now. */
  readonly isFromElsewhere: boolean;
}

export type Resend = Confirmed | Unanswered;

/** How a stored write relates to a resent write. */
export type Order =
  | "earlier"
  /** The stored write is the resent write itself, or a database has accepted both writes. */
  | "later"
  /** The stored write is later, but its writer may not have had the resent write. */
  | "later-unaware"
  /** The stored write is later, but may only repeat earlier work that was lost. */
  | "new"
  | "unknown";

/** @param now the change that is executing the resent write. */
export const orderOf = (stored: FieldWrite | undefined, resend: Resend, now: ChangeId): Order => {
  if (stored === undefined) return "earlier";
  const { changeId, first } = stored;
  if (resend.kind === "unanswered") {
    const isUnseen = (first?.micros ?? changeId.ts) > resend.seenMicros;
    return isUnseen && (first || resend.isFromElsewhere) ? "unknown" : "earlier";
  }
  const { databases, micros } = resend.first;
  if (resend.rows.every(({ seen, server }) => stored.includes({ server, ts: seen }))) return "later";
  const isLocal = isWriterOf(now.server, changeId.server);
  if (first === undefined) {
    if (changeId.ts > micros) return resend.isArriving ? "later-unaware" : "new";
    // A first commit in the future proves that this node's own timestamps cannot be compared with it.
    return isLocal && micros > now.ts ? "unknown" : "earlier";
  }
  // A database that has executed both writes has already reported any doubt about their order.
  const haveMet = first.databases.some((one) => databases.includes(one));
  if (first.micros <= micros) return !haveMet && mayPrecede(resend.first, first) ? "unknown" : "earlier";
  // A time that was in the future when it was claimed counts only among the resends to one database.
  if (changeId.ts <= micros && !isLocal) return "unknown";
  if (haveMet) return "later";
  return mayPrecede(first, resend.first) ? "new" : "later-unaware";
};

/** Returns whether an execution whose response was lost may have preceded the `other` write. */
const mayPrecede = ({ earliestMicros }: FirstCommit, other: FirstCommit): boolean =>
  earliestMicros !== undefined && earliestMicros < other.micros;

/** Returns whether to skip the resent write. A write that finds a third value is rejected unless it is skipped. */
export const isReplaced = (order: Order, found: FoundValue): boolean =>
  order === "later" || ((order === "later-unaware" || order === "new") && found !== "other");

/** Returns whether a person must check the value, because the other order would have given another value. */
export const isInDoubt = (order: Order, found: FoundValue): boolean =>
  (order === "new" || order === "unknown") && found !== "own";
