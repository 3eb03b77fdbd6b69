import { ServerTable, type ServerUuid } from "@concordat/crdt";
import {
  encodeEntry,
  PackedRecords,
  readEntry,
  type SentServers,
  type ServerNames,
  serverIndexesIn,
} from "@concordat/protocol";
import type { Database } from "../../database/database.js";
import type { FeedChunk } from "./feed-stream.js";

/** A stream's chunks, together with the server table information that the consumer needs to decode their records. */
export interface TabledChunks {
  readonly chunks: AsyncIterable<FeedChunk> | readonly FeedChunk[];
  /** The server table to send in the `Begin` message. */
  readonly servers: readonly ServerUuid[];
  /** All servers that the records refer to, if the stream is short enough to know them in advance. */
  readonly named?: readonly ServerUuid[];
  /** Returns the messages that must precede a chunk. */
  readonly namesBefore?: (records: PackedRecords) => readonly ServerNames[];
}

/** Re-encoding one record is worthwhile if it saves at least this many rows of the server table. */
const SERVERS_PER_RECORD = 16;

/**
 * Chooses the server table of an incremental stream, or of a copy that follows an exchange of version vectors.
 *
 * In a long-lived cluster, most server UUIDs are no longer in use. If `sent` is given, the stream's table therefore
 * lists only the servers that its records refer to. Without `sent`, the table can be reduced only if the stream is a
 * single short chunk, which is then re-encoded.
 *
 * @param tableLength the number of servers in the stream's snapshot.
 */
export const withStreamTable = async (
  { limits, table }: Database,
  feed: AsyncGenerator<FeedChunk>,
  tableLength: number,
  sent: SentServers | undefined,
): Promise<TabledChunks> => {
  const first = [await feed.next(), await feed.next()].flatMap(({ done, value }) => (done ? [] : [value]));
  const [only] = first;
  if (only === undefined) return { chunks: [], servers: [], named: [] };
  if (sent && first.length > 1)
    return { chunks: withFirst(first, feed), servers: [], namesBefore: (records) => sent.namesBefore(records) };
  if (sent) {
    const indexes = serverIndexesIn(only.records, table, limits);
    const named = Array.from(indexes, (index) => table.at(index) as ServerUuid);
    return { chunks: first, servers: [], named, namesBefore: (records) => sent.namesBefore(records, indexes) };
  }
  if (first.length > 1 || only.records.length * SERVERS_PER_RECORD >= tableLength)
    return { chunks: withFirst(first, feed), servers: table.slice(0, tableLength) };
  const own = new ServerTable();
  const records = Array.from(only.records, (record) => encodeEntry(readEntry(record, table), own.indexOf));
  const servers = own.slice();
  return { chunks: [{ ...only, records: PackedRecords.of(records) }], servers, named: servers };
};

async function* withFirst(first: readonly FeedChunk[], others: AsyncIterable<FeedChunk>): AsyncGenerator<FeedChunk> {
  yield* first;
  yield* others;
}
