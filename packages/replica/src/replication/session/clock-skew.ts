import { type EntryLimits, ProtocolError, type WireRuvRow } from "@concordat/protocol";
import { localTimeText } from "../../runtime/local-time.js";

/** Both nodes' clocks at the time of the hello, in microseconds since the Unix epoch. */
export interface MetClocks {
  readonly oursMicros: number;
  readonly theirsMicros: number;
}

/** Ends a stream that covers a change with a timestamp in the future. */
export class FutureChange extends ProtocolError {
  constructor(
    message: string,
    /** The timestamp of that change, in microseconds. */
    readonly micros: number,
  ) {
    super("clock_skew", message, { blame: "peer", retryable: true });
  }
}

/**
 * Rejects a stream whose version vector is too far in the future. If this node adopted that vector, this node's
 * partners would reject the vector in turn. See packages/replica/src/lineage/README.md.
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
  throw new FutureChange(
    `The partner${clock} has changes from server ${ahead.server} with the timestamp ${localTimeText(ahead.seen)}, but this node accepts timestamps only up to ${localTimeText(changeMicrosMax)}.`,
    ahead.seen,
  );
};
