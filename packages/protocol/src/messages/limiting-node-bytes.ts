import { PAGED_SERVERS_MAX } from "../limits.js";
import { decodeValue, encodeValue } from "../messagepack/value.js";
import type { LimitingNode } from "./message.js";
import { areTexts } from "./rules-bytes.js";

/**
 * The maximum encoded size of `Hello.limitedBy`. This is enough for a report that has been relayed through about a
 * hundred nodes.
 */
export const LIMITING_NODE_BYTES_MAX = 4_096;

/**
 * Encodes `Hello.limitedBy` as an opaque value. A missing feature takes the place of the limit, so that earlier
 * versions ignore the report.
 */
export const limitingNodeBytes = (node: LimitingNode | undefined): Uint8Array | undefined =>
  node && encodeValue([node.origin, node.lacks ?? node.serversMax, node.via]);

/** Decodes `Hello.limitedBy`, or returns `undefined` if the bytes are invalid. */
export const limitingNodeIn = (bytes: Uint8Array): LimitingNode | undefined => {
  try {
    const [origin, limit, via] = decodeValue(bytes) as readonly unknown[];
    if (typeof origin !== "string" || !areTexts(via)) return undefined;
    if (limit === "compact-counters") return { origin, serversMax: PAGED_SERVERS_MAX, lacks: limit, via };
    const isCount = typeof limit === "number" && Number.isSafeInteger(limit) && limit > 0;
    return isCount ? { origin, serversMax: limit, via } : undefined;
  } catch {
    return undefined;
  }
};
