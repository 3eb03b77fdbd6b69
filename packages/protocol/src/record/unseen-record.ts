import { writtenBytes } from "../messagepack/byte-writer.js";
import { PlainRecord } from "./plain-record.js";

/** The reason for returning no record: all changes have been seen, or the entry is not plain and must be decoded. */
export type NoUnseenRecord = "nothing" | "not-plain";

/**
 * Returns a record with only the attributes that have unseen changes, or `record` itself if everything is unseen. The
 * result is equivalent to calling `unseenPart`, but nothing is decoded. Without this fast path, a supplier uses 40%
 * more CPU time.
 *
 * @param record A validated record.
 * @param seenMicros For each server in the record's table, the timestamp up to which its changes have been seen. If a
 * server has no timestamp here, all of its changes count as unseen.
 */
export const unseenRecord = (
  record: Uint8Array,
  seenMicros: Pick<readonly number[], "at">,
): Uint8Array | NoUnseenRecord => {
  const entry = new PlainRecord(record);
  const isUnseen = (): boolean => entry.micros > (seenMicros.at(entry.server) ?? 0);
  if (isUnseen()) return record;
  const { reader } = entry;
  const header = reader.at + 1;
  const count = entry.attributes();
  if (count === undefined) return "not-plain";
  const spans: number[] = [];
  for (let left = count; left > 0; left -= 1) {
    const start = reader.at;
    if (entry.next() === undefined) return "not-plain";
    entry.value();
    if (isUnseen()) spans.push(start, reader.at);
  }
  if (spans.length === 0) return "nothing";
  if (spans.length === 2 * count) return record;
  return writtenBytes((writer) => {
    writer.raw(record, 0, header);
    writer.map(spans.length / 2);
    for (let at = 0; at < spans.length; at += 2) writer.raw(record, spans[at], spans[at + 1]);
  });
};
