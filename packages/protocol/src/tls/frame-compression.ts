import { promisify } from "node:util";
import { constants, deflateRaw, inflateRaw } from "node:zlib";
import { writtenBytes } from "../messagepack/byte-writer.js";
import { joinedBytes } from "../messagepack/joined-bytes.js";
import { WireReader } from "../messagepack/wire-reader.js";
import { ProtocolError } from "../protocol-error.js";

/** A compressed payload is `[27, length, raw DEFLATE]`. No message uses the type number 27. */
const COMPRESSED_TYPE = 27;
const ARRAY_OF_THREE = 0x93;

const FASTEST = { level: constants.Z_BEST_SPEED };

export const isCompressed = (payload: Uint8Array): boolean =>
  payload[0] === ARRAY_OF_THREE && payload[1] === COMPRESSED_TYPE;

/** Compresses a payload in the thread pool, so that the event loop is not blocked. */
export const compress = async (parts: readonly Uint8Array[]): Promise<Uint8Array> => {
  const payload = joinedBytes(parts);
  const deflated = await promisify(deflateRaw)(payload, FASTEST);
  return writtenBytes((writer) => {
    writer.array(3);
    writer.integer(COMPRESSED_TYPE);
    writer.integer(payload.length);
    writer.binary(deflated);
  });
};

/** Decompresses a payload. Throws `frame_too_large` if it exceeds the limit, and `frame` if it is corrupt. */
export const decompress = async (compressed: Uint8Array, payloadBytesMax: number): Promise<Uint8Array> => {
  try {
    const reader = new WireReader(compressed, 2);
    const length = reader.integer();
    if (length > payloadBytesMax) {
      const message = `A compressed frame expands to ${length} bytes, but the limit is ${payloadBytesMax}.`;
      throw new ProtocolError("frame_too_large", message, { blame: "peer" });
    }
    const deflated = compressed.subarray(reader.binary(), reader.at);
    const payload = await promisify(inflateRaw)(deflated, { maxOutputLength: Math.max(1, length) });
    if (payload.length === length) return payload;
    throw new RangeError(`Expected ${length} decompressed bytes, but got ${payload.length}.`);
  } catch (cause) {
    if (cause instanceof ProtocolError) throw cause;
    throw new ProtocolError("frame", "A compressed frame is corrupt and cannot be decompressed.", {
      blame: "peer",
      cause,
    });
  }
};
