import { constants, crc32, deflateRawSync } from "node:zlib";

const GZIP_HEADER = Uint8Array.of(0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff);

/**
 * Compresses each chunk separately into one gzip stream (RFC 1952). A compression stream would hold 256 KB for each
 * stalled download, and `CompressionStream` even reads its whole input ahead before Node.js 26.
 */
export class GzipEncoder {
  #unsentHeader = [GZIP_HEADER];
  #checksum = 0;
  #length = 0;

  encode(chunk: Uint8Array): Uint8Array {
    this.#checksum = crc32(chunk, this.#checksum);
    this.#length += chunk.length;
    return Buffer.concat([
      ...this.#unsentHeader.splice(0),
      deflateRawSync(chunk, { finishFlush: constants.Z_SYNC_FLUSH }),
    ]);
  }

  /** Returns the last bytes of the stream. */
  finish(): Uint8Array {
    const trailer = Buffer.alloc(8);
    trailer.writeUInt32LE(this.#checksum, 0);
    trailer.writeUInt32LE(this.#length % 2 ** 32, 4);
    return Buffer.concat([...this.#unsentHeader.splice(0), deflateRawSync(""), trailer]);
  }
}
