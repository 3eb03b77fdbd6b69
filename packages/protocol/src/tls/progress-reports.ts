/** A report is a MessagePack `uint 32`. No message or compressed payload starts with this byte. */
const UINT_32 = 0xce;
const REPORT_BYTES = 5;
/** Less data than this is not reported, so that heartbeats and small changes cause no additional traffic. */
const REPORTED_BYTES_MIN = 4_096;
const REPORTS_PER_TIMEOUT = 6;

/**
 * Creates and reads the progress reports of one connection. A report tells the sender how many more bytes have been
 * read. The sender cannot observe this itself, because kernels and proxies buffer minutes of data for a slow link.
 */
export class ProgressReports {
  #unreportedBytes = 0;
  #unconfirmedBytes = 0;
  #sentAtMs: number;

  constructor(
    private readonly frameTimeoutMs: number,
    nowMs: number,
  ) {
    this.#sentAtMs = nowMs;
  }

  /** Records an outgoing frame. It makes a report unnecessary, because it also shows that this side is alive. */
  observeSent(bytes: number, nowMs: number): void {
    this.#unconfirmedBytes += bytes;
    this.#unreportedBytes = 0;
    this.#sentAtMs = nowMs;
  }

  /** Records incoming bytes, and returns the payload of a report if one is due. */
  observeReceived(bytes: number, nowMs: number): Uint8Array | undefined {
    this.#unreportedBytes += bytes;
    if (this.#unreportedBytes < REPORTED_BYTES_MIN) return undefined;
    if (nowMs - this.#sentAtMs < this.frameTimeoutMs / REPORTS_PER_TIMEOUT) return undefined;
    const report = Buffer.alloc(REPORT_BYTES, UINT_32);
    report.writeUInt32BE(Math.min(this.#unreportedBytes, 0xffff_ffff), 1);
    this.observeSent(0, nowMs);
    return report;
  }

  /**
   * Returns the number of bytes that a report confirms, or `undefined` if `payload` is not a report. A partner cannot
   * confirm more than was sent, so false reports cannot keep a connection open indefinitely.
   */
  read(payload: Uint8Array): number | undefined {
    if (payload.length !== REPORT_BYTES || payload[0] !== UINT_32) return undefined;
    const bytes = Math.min(new DataView(payload.buffer, payload.byteOffset).getUint32(1), this.#unconfirmedBytes);
    this.#unconfirmedBytes -= bytes;
    return bytes;
  }
}
