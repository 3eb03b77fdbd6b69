/**
 * Parses the `\x…` form of `bytea`. The result is a plain `Uint8Array` rather than a `Buffer`, so that `slice` returns
 * a copy.
 */
export const parseBytea = (text: string): Uint8Array => {
  const { buffer, byteOffset, length } = Buffer.from(text.slice(2), "hex");
  return new Uint8Array(buffer, byteOffset, length);
};

/** Wraps bytes in a `Buffer` for the driver, without copying them. */
export const byteaParameter = (bytes: Uint8Array): Buffer =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);

/** Converts a key to a Latin-1 string, which sorts in the same order as the key. */
export const keyText = (key: Uint8Array): string => byteaParameter(key).toString("latin1");

const BYTEA_OID = 17;
const HEADER_BYTES = 20;

/**
 * Encodes `bytea[]` in the binary format of the server's `array_recv`: dimensions, null flag, element type, length and
 * lower bound, followed by each value with its length. The text format would be twice as long, and parsed twice.
 */
export const byteaArrayParameter = (values: readonly Uint8Array[]): Buffer => {
  const bytes = values.reduce((sum, value) => sum + 4 + value.length, HEADER_BYTES);
  const buffer = Buffer.allocUnsafe(bytes);
  let at = 0;
  for (const word of [1, 0, BYTEA_OID, values.length, 1]) at = buffer.writeInt32BE(word, at);
  for (const value of values) {
    at = buffer.writeInt32BE(value.length, at);
    buffer.set(value, at);
    at += value.length;
  }
  return buffer;
};
