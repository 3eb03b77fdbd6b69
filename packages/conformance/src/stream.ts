import type { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex } from "@noble/hashes/utils.js";
import type { Crc32 } from "./crc32.js";
import { type DescribedRecord, describeRecord } from "./described-record.js";
import { mergeRecords } from "./merged-record.js";
import {
  type Cursor,
  cursorOf,
  expectType,
  fieldsOf,
  type ReceivedMessage,
  TYPE,
  type Vector,
  vectorOf,
} from "./message.js";
import { elementsOf, encoded, hexOfLength, integerOf, textOf } from "./message-pack.js";
import { must, Violation, violation } from "./violation.js";

/**
 * A stream received from the peer. `problems` contains the first problem of each type, because each type is checked by
 * a separate requirement.
 */
export interface Stream {
  readonly kind: string;
  readonly domain: string;
  readonly servers: readonly string[];
  readonly rows: Vector;
  readonly head: number;
  /** The cursor of each chunk, and the chunk's records that `keep` selected. */
  readonly chunks: readonly { readonly cursor: Cursor; readonly records: readonly DescribedRecord[] }[];
  readonly end: Cursor;
  readonly count: number;
  readonly frameBytesMax: number;
  /** The records that `keep` selected. The parts of an entry are merged. */
  readonly records: ReadonlyMap<string, DescribedRecord>;
  readonly problems: {
    readonly record?: string;
    readonly cursor?: string;
    readonly end?: string;
    readonly count?: string;
    readonly digest?: string;
  };
}

export type StreamHash = Crc32 | ReturnType<typeof sha256.create>;

/**
 * Reads the rest of a stream that began with `first`.
 *
 * @param keep Selects the records to return. All other records are only checked.
 * @param hash Computes the digest to compare with the one in `End`.
 */
export const readStream = async (
  first: ReceivedMessage | undefined,
  receive: () => Promise<ReceivedMessage | undefined>,
  supplier: string,
  keep: (uuid: string) => boolean,
  hash: StreamHash,
): Promise<Stream> => {
  const begin = beginOf(expectType(first, TYPE.begin, "a request"));
  const chunks: Stream["chunks"][number][] = [];
  const records = new Map<string, DescribedRecord>();
  const problems: { -readonly [K in keyof Stream["problems"]]: string } = {};
  let count = 0;
  let frameBytesMax = 0;
  let reached = { sequence: 0, scanned: "" };
  for (;;) {
    const said = await receive();
    if (said === undefined) return violation("the peer closed the connection in the middle of a stream");
    frameBytesMax = Math.max(frameBytesMax, said.payload.length);
    if (said.type !== TYPE.chunk) {
      const [at, total, digest] = fieldsOf(expectType(said, TYPE.end, "a chunk"), 3);
      const cursor = cursorOf(at, "the cursor of End");
      const told = { count: integerOf(total, "end.count"), digest: hexOfLength(digest, hash.outputLen, "end.digest") };
      if (cursor.server !== supplier) problems.end ??= "the cursor in End belongs to another server";
      if (cursor.sequence !== begin.head || cursor.scan)
        problems.end ??= "the cursor in End is not at the head of the stream";
      if (told.count !== count) problems.count ??= `End reports ${told.count} records, but the stream had ${count}`;
      if (told.digest !== bytesToHex(hash.digest())) problems.digest ??= "the digest in End does not match the records";
      return { ...begin, chunks, end: cursor, count, frameBytesMax, records, problems };
    }
    const [reachedBy, items] = fieldsOf(said, 2);
    const cursor = cursorOf(reachedBy, "the cursor of a chunk");
    const kept: DescribedRecord[] = [];
    chunks.push({ cursor, records: kept });
    if (cursor.server !== supplier) problems.cursor ??= "a chunk's cursor names a different server than Hello";
    const place = placeOf(cursor);
    if (place.sequence > begin.head)
      problems.cursor ??= `a chunk's cursor is at ${place.sequence}, beyond the head at ${begin.head}`;
    if (comparePlaces(reached, place) >= 0)
      problems.cursor ??= "a chunk's cursor does not advance beyond the previous one";
    reached = place;
    for (const item of elementsOf(items, 0, "the record list of a chunk")) {
      hash.update(encoded(item));
      count += 1;
      try {
        const record = describeRecord(item, begin.servers);
        if (!keep(record.uuid)) continue;
        const part = records.get(record.uuid);
        records.set(record.uuid, part?.created === record.created ? mergeRecords(part, record) : record);
        kept.push(record);
      } catch (error) {
        if (!(error instanceof Violation)) throw error;
        problems.record ??= error.message;
      }
    }
  }
};

const beginOf = (said: ReceivedMessage) => {
  const [kind, domain, servers, rows, head, estimate] = fieldsOf(said, 6);
  const table = elementsOf(servers, 0, "begin.servers").map((item) => hexOfLength(item, 16, "a server"));
  must(new Set(table).size === table.length, "a server is listed twice in begin.servers");
  for (const item of elementsOf(estimate, 2, "begin.estimate").slice(0, 2)) integerOf(item, "an estimate");
  return {
    kind: textOf(kind, "begin.kind", 255),
    domain: hexOfLength(domain, 16, "begin.domain"),
    servers: table,
    rows: vectorOf(rows, "begin.rows"),
    head: integerOf(head, "begin.head"),
  };
};

/**
 * Returns a cursor's sort key, which is its sequence number followed by its scan UUID. A cursor without a scan position
 * sorts last.
 */
const placeOf = ({ sequence, scan }: Cursor) =>
  scan ? { sequence: scan.sequence, scanned: scan.uuid } : { sequence, scanned: "g" };

const comparePlaces = (left: ReturnType<typeof placeOf>, right: ReturnType<typeof placeOf>): number => {
  if (left.sequence !== right.sequence) return left.sequence - right.sequence;
  if (left.scanned === right.scanned) return 0;
  return left.scanned < right.scanned ? -1 : 1;
};
