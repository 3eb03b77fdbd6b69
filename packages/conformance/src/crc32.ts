const POLYNOMIAL = 0xedb8_8320;

const shifted = (value: number): number => (value & 1 ? POLYNOMIAL ^ (value >>> 1) : value >>> 1);

const TABLE = Uint32Array.from({ length: 256 }, (_, byte) => {
  let value = byte;
  for (let bit = 0; bit < 8; bit += 1) value = shifted(value);
  return value;
});

/**
 * Incrementally computes the CRC-32 used by gzip and PNG (RFC 1952, section 8). It has the same interface as
 * `@noble/hashes`.
 */
export class Crc32 {
  readonly outputLen = 4;
  #value = 0xffff_ffff;

  update(bytes: Uint8Array): this {
    for (const byte of bytes) this.#value = (TABLE[(this.#value ^ byte) & 0xff] as number) ^ (this.#value >>> 8);
    return this;
  }

  /** Returns the checksum as four big-endian bytes. */
  digest(): Uint8Array {
    const digest = new Uint8Array(this.outputLen);
    new DataView(digest.buffer).setUint32(0, ~this.#value >>> 0);
    return digest;
  }
}
