import type { Connection } from "./wire.js";

const UINT_32 = 0xce;

/** A progress report of 0 bytes, which is the true count directly after the runner has sent a frame. */
export const EMPTY_REPORT: Uint8Array = Uint8Array.of(UINT_32, 0, 0, 0, 0);

/** Returns the next payload that is not a progress report. Use it only if the runner has announced `progress`. */
export const receiveSkippingReports = async (
  connection: Connection,
  timeoutMs?: number,
): Promise<Uint8Array | undefined> => {
  for (;;) {
    const payload = await connection.receive(timeoutMs);
    if (payload?.length !== EMPTY_REPORT.length || payload[0] !== UINT_32) return payload;
  }
};
