import { ProtocolError } from "../protocol-error.js";
import { FrameBufferPool } from "./frame-buffer-pool.js";

/** The size of the frame header, which holds the payload length as an unsigned big-endian integer. */
export const FRAME_HEADER_BYTES = 4;

/** Returns the frame header for a payload of `payloadBytes` bytes. */
export const frameHeader = (payloadBytes: number): Uint8Array => {
  const header = new Uint8Array(FRAME_HEADER_BYTES);
  new DataView(header.buffer).setUint32(0, payloadBytes);
  return header;
};

/**
 * Splits a byte stream into frame payloads.
 *
 * Beyond an initial buffer of at most 512 KiB, memory use grows with the bytes received, not with the announced length.
 * Each payload has its own buffer, which is reused after `release`.
 *
 * After an error, the frame boundaries are lost and the caller must close the connection.
 */
export class FrameReader {
  readonly #frameBytesMax: number;
  readonly #pool = new FrameBufferPool();
  #payloads: Uint8Array[] = [];
  readonly #header = new DataView(new ArrayBuffer(FRAME_HEADER_BYTES));
  #headerBytes = 0;
  #payloadBytes = 0;
  #payload: Uint8Array = NOTHING;
  #filledBytes = 0;
  #pendingBytes = 0;
  /** The error for an invalid header that follows the last complete frame. */
  #failure: ProtocolError | undefined;

  constructor(options: { readonly frameBytesMax: number }) {
    this.#frameBytesMax = options.frameBytesMax;
  }

  /** The number of received bytes, including headers, that `next` has not returned yet. */
  get pendingBytes(): number {
    return this.#pendingBytes;
  }

  /**
   * Adds received bytes. The bytes are copied.
   *
   * @throws ProtocolError `frame` or `frame_too_large` if the next frame's header is invalid.
   */
  push(bytes: Uint8Array): void {
    this.#pendingBytes += bytes.length;
    for (let at = 0; at < bytes.length && this.#failure === undefined;) {
      at += this.#headerBytes < FRAME_HEADER_BYTES ? this.#readHeader(bytes[at] as number) : this.#fill(bytes, at);
    }
    if (this.#payloads.length === 0) this.#assertFramed();
  }

  /**
   * Returns the payload of the next frame, or `undefined` if the frame is not complete yet.
   *
   * @throws ProtocolError `frame` or `frame_too_large` if the next frame's header is invalid.
   */
  next(): Uint8Array | undefined {
    const payload = this.#payloads.shift();
    if (payload === undefined) this.#assertFramed();
    else this.#pendingBytes -= FRAME_HEADER_BYTES + payload.length;
    return payload;
  }

  /**
   * Removes the complete frames for whose payload `isRemoved` returns true, so that `next` does not return them.
   *
   * @internal
   */
  removeWhere(isRemoved: (payload: Uint8Array) => boolean): void {
    this.#payloads = this.#payloads.filter((payload) => {
      if (!isRemoved(payload)) return true;
      this.#pendingBytes -= FRAME_HEADER_BYTES + payload.length;
      return false;
    });
  }

  /** Releases the payload that contains `bytes`, so that its memory can be reused. */
  release(bytes: Uint8Array): void {
    this.#pool.giveBack(bytes.buffer);
  }

  #assertFramed(): void {
    if (this.#failure) throw this.#failure;
  }

  #readHeader(byte: number): 1 {
    this.#header.setUint8(this.#headerBytes, byte);
    this.#headerBytes += 1;
    if (this.#headerBytes === FRAME_HEADER_BYTES) this.#begin(this.#header.getUint32(0));
    return 1;
  }

  #begin(payloadBytes: number): void {
    if (payloadBytes === 0) this.#failure = new ProtocolError("frame", "Received an empty frame.", { blame: "peer" });
    else if (payloadBytes > this.#frameBytesMax) this.#failure = frameTooLarge(payloadBytes, this.#frameBytesMax);
    this.#payloadBytes = payloadBytes;
    this.#payload = NOTHING;
    this.#filledBytes = 0;
  }

  /** Copies bytes into the current payload, and returns the number of bytes consumed. */
  #fill(bytes: Uint8Array, at: number): number {
    if (this.#filledBytes === this.#payload.length) this.#grow();
    const count = Math.min(bytes.length - at, this.#payload.length - this.#filledBytes);
    this.#payload.set(bytes.subarray(at, at + count), this.#filledBytes);
    this.#filledBytes += count;
    if (this.#filledBytes === this.#payloadBytes) {
      this.#payloads.push(this.#payload);
      this.#headerBytes = 0;
    }
    return count;
  }

  #grow(): void {
    const full = this.#payload;
    const wanted = Math.max(INITIAL_BUFFER_BYTES, 2 * full.length);
    this.#payload = this.#pool.take(Math.min(this.#payloadBytes, wanted));
    this.#payload.set(full);
  }
}

const NOTHING = new Uint8Array(0);

/** The maximum initial buffer size, regardless of the announced length. Most payloads fit into it. */
const INITIAL_BUFFER_BYTES = 512 << 10;

const frameTooLarge = (payloadBytes: number, frameBytesMax: number): ProtocolError =>
  new ProtocolError(
    "frame_too_large",
    `Received a frame of ${payloadBytes} bytes, but the limit is ${frameBytesMax}.`,
    { blame: "peer" },
  );
