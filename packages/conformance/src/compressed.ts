import { message } from "./message.js";
import { joined } from "./message-pack.js";

const COMPRESSED_TYPE = 27;

export const compressed = (payload: Uint8Array): Uint8Array =>
  message(COMPRESSED_TYPE, payload.length, deflated(payload));

const BLOCK_BYTES_MAX = 0xffff;

/** Encodes bytes as DEFLATE using only uncompressed blocks (RFC 1951, section 3.2.4). */
const deflated = (bytes: Uint8Array): Uint8Array => {
  const blocks: Uint8Array[] = [];
  for (let at = 0; at < bytes.length; at += BLOCK_BYTES_MAX) {
    const block = bytes.subarray(at, at + BLOCK_BYTES_MAX);
    const { length } = block;
    const isLast = at + length === bytes.length;
    blocks.push(
      Uint8Array.of(isLast ? 1 : 0, length & 0xff, length >> 8, ~length & 0xff, (~length >> 8) & 0xff),
      block,
    );
  }
  return joined(blocks);
};
