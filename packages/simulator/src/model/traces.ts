import { elementKey, traceByteOf, type Uuid, type Value } from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";

/** Returns the trace that the purge leaves of a set element or a map key. */
export const traceOf = (uuid: string, attribute: string, type: "set" | "map", part: Value): number =>
  traceByteOf(uuid as Uuid, { attribute, type, key: type === "set" ? elementKey(encodeValue(part)) : String(part) });
