import { type Uuid, uuidToBytes } from "@concordat/crdt";
import { joinedBytes } from "@concordat/protocol";
import { type KeyRange, prefixRange } from "@concordat/storage";
import { metaKey } from "./key-space.js";

/**
 * The salvaged entries that may be outdated, while their UUIDs are in a hole. No reader or partner sees them. If a full
 * copy ends the hole, their unsent changes are merged into that copy.
 */
export const DOUBTFUL_ROWS: KeyRange = prefixRange(metaKey("damage-rows/"));

export const doubtfulKey = (uuid: Uuid): Uint8Array => joinedBytes([DOUBTFUL_ROWS.from, uuidToBytes(uuid)]);
