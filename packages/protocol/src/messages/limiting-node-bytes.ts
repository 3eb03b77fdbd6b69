import { decodeValue, encodeValue } from "../messagepack/value.js";
import type { LimitingNode } from "./message.js";
import { areTexts } from "./rules-bytes.js";

/**
 * The maximum encoded size of `Hello.limitedBy`. This is enough for a report that has been relayed through about a
 * hundred nodes.
 */
export const LIMITING_NODE_BYTES_MAX = 4_096;

/** Encodes `Hello.limitedBy` as an opaque value. */
export const limitingNodeBytes = (node: LimitingNode | undefined): Uint8Array | undefined =>
  node && encodeValue([node.origin, node.serversMax, node.via]);

/** Decodes `Hello.limitedBy`, or returns `undefined` if the bytes are invalid. */
export const limitingNodeIn = (bytes: Uint8Array): LimitingNode | undefined => {
  try {
    const [origin, serversMax, via] = decodeValue(bytes) as readonly unknown[];
    const isCount = typeof serversMax === "number" && Number.isSafeInteger(serversMax) && serversMax > 0;
    return typeof origin === "string" && isCount && areTexts(via) ? { origin, serversMax, via } : undefined;
  } catch {
    return undefined;
  }
};
