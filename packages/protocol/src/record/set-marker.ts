import { isWithholding, type ServerList, type ServerUuid, TRACES } from "@concordat/crdt";
import { writtenBytes } from "../messagepack/byte-writer.js";
import type { WireReader } from "../messagepack/wire-reader.js";

/** The end of a marker's row: the element is absent, and its value is the reserved string. */
const ENDING = writtenBytes((writer) => {
  writer.boolean(false);
  writer.text(TRACES);
}).slice();

/** The offset of that end in the usual row, whose server index takes one byte, and whose timestamp takes nine. */
export const MARKER_OFFSET = 12;

/** The byte at that offset. Callers test it first, so that the elements of an ordinary set cost no call. */
export const MARKER_BYTE = ENDING[0] as number;

const INTEGER_64 = 0xcf;

/**
 * Skips the next row of a set in a validated record if it is the marker that the purge leaves, and returns whether it
 * is. A marker with an unusual encoding is not skipped. See packages/replica/src/purge/README.md.
 */
export const skipSetMarker = (reader: WireReader, servers: ServerList): boolean => {
  const { at, bytes } = reader;
  const index = bytes[at + 2] as number;
  if (index >= 0x80 || bytes[at + 3] !== INTEGER_64) return false;
  for (let one = 0; one < ENDING.length; one += 1) if (bytes[at + MARKER_OFFSET + one] !== ENDING[one]) return false;
  if (isWithholding({ ts: 0, server: servers.at(index) as ServerUuid })) return false;
  reader.at += MARKER_OFFSET + ENDING.length;
  return true;
};
