import { type EntryLimits, ProtocolError, type WireRuvRow } from "@concordat/protocol";
import { localTimeText } from "../../runtime/local-time.js";

/** Both nodes' clocks at the time of the hello, in microseconds since the Unix epoch. */
export interface MetClocks {
  readonly oursMicros: number;
  readonly theirsMicros: number;
}

/**
 * Rejects a stream whose version vector is too far in the future. If this node adopted that vector, this node's
 * partners would reject the vector in turn. See section 1 of the data model.
 *
 * @param partnerMicros the partner's clock, for the error message.
 * @throws ProtocolError `clock_skew`.
 */
export const rejectFutureRows = (
  rows: readonly WireRuvRow[],
  { changeMicrosMax }: EntryLimits,
  partnerMicros?: number,
): void => {
  if (changeMicrosMax === undefined) return;
  const ahead = rows.find(({ seen }) => seen > changeMicrosMax);
  if (ahead === undefined) return;
  const clock = partnerMicros === undefined ? "" : `, whose clock showed ${localTimeText(partnerMicros)},`;
  throw new ProtocolError(
    "clock_skew",
    `The partner${clock} has changes from server ${ahead.server} with the timestamp ${localTimeText(ahead.seen)}, but this node accepts timestamps only up to ${localTimeText(changeMicrosMax)}.`,
    { blame: "peer", retryable: true },
  );
};
