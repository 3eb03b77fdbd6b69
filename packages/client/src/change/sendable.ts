import { type Json, mapMembers } from "@concordat/json/portable";
import { ClientError } from "../api/client-error.js";
import { decodeValue } from "../api/decode-value.js";
import { type Operation, PROTOCOL_LIMITS, type ValueChange } from "../api/messages.js";
import { digestOf } from "../api/value-digest.js";

/** A value with less JSON than this is hardly longer than its digest. */
const DIGESTED_LENGTH_MIN = 100;

const AMENDMENT_REMEDY =
  "It joins the rejected transactions that the callback of retry() corrects. Retry the item without the callback, or correct only the rejected value, and then edit the entries.";

/** Returns the number of bytes that operations or other items take up in a request. */
export const bytesOf = (items: readonly unknown[]): number => new TextEncoder().encode(JSON.stringify(items)).length;

/**
 * Returns the operations of a transaction in a form that fits into a request. The overwritten values are replaced by
 * their digests only if necessary, because a mismatch cannot show a digested value. As a last resort, deletions omit
 * `written`.
 *
 * @param isAmended whether the transaction carries the amendment of a retry.
 * @throws ClientError `transaction_too_large`.
 */
export const sendable = (operations: readonly Operation[], isAmended = false): readonly Operation[] => {
  const { operationsMax, writeBytesMax } = PROTOCOL_LIMITS;
  const fits = (form: readonly Operation[]): boolean => form.length <= operationsMax && bytesOf(form) <= writeBytesMax;
  if (fits(operations)) return operations;
  const digested = operations.map((one) => ({ ...one, changes: mapMembers(one.changes, withDigests) }));
  if (fits(digested)) return digested;
  const bare = digested.map(({ written: _, ...one }) => one);
  if (fits(bare)) return bare;
  const ordinary =
    operations.length > 1 ? "Split it into smaller transactions." : 'Declare large values with type: "file".';
  const remedy = isAmended ? AMENDMENT_REMEDY : ordinary;
  throw new ClientError(
    "transaction_too_large",
    `The transaction has ${operations.length} writes and ${bytesOf(bare)} bytes, but the limits are ${operationsMax} writes and ${writeBytesMax} bytes. ${remedy}`,
  );
};

const withDigests = (change: ValueChange): ValueChange => {
  if (change.merge === "map") return { ...change, seen: mapMembers(change.seen, shortened) };
  return change.merge === "register" && change.seen ? { ...change, seen: shortened(change.seen) } : change;
};

const shortened = (seen: Json): Json =>
  JSON.stringify(seen).length < DIGESTED_LENGTH_MIN ? seen : digestOf(decodeValue(seen));
