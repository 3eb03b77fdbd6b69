import { itemEnd } from "../messagepack/item-end.js";
import { malformed } from "../messagepack/malformed.js";
import type { WireReader } from "../messagepack/wire-reader.js";
import { isRecordOpening, RECORD_BYTES_MIN } from "./entry-record.js";
import { PackedRecords } from "./packed-records.js";

/** Reads an array of entry records as views, without validating them. Throws `Malformed`. */
export const readRecords = (reader: WireReader, entryBytesMax: number): PackedRecords => {
  const { bytes, end } = reader;
  const count = reader.array();
  const first = reader.at;
  const ends: number[] = [];
  for (let index = 0; index < count; index += 1) {
    const start = reader.at;
    if (!isRecordOpening(bytes[start])) malformed("expected an entry record", start);
    reader.at = itemEnd(bytes, start, end);
    const length = reader.at - start;
    // Every record has a memory overhead, so reject records that are too short to be valid.
    if (length < RECORD_BYTES_MIN) malformed("an entry record is too short", start);
    if (length > entryBytesMax)
      malformed(`an entry record has ${length} bytes, but the limit is ${entryBytesMax}`, start);
    ends.push(reader.at - first);
  }
  return new PackedRecords(bytes.subarray(first, reader.at), Uint32Array.from(ends));
};
