import { type EntryState, isElsewhere, ServerTable } from "@concordat/crdt";
import { DEFAULT_LIMITS, encodeEntry, type Reply, wireRows } from "@concordat/protocol";
import { keySuccessor, type Snapshot } from "@concordat/storage";
import { isIn, placementOf, placementOfRecord } from "../../database/area.js";
import { lostUuidOf } from "../../database/combined-rows.js";
import { HOLE_SERVERS_MAX, HOLES_MAX } from "../../database/holes.js";
import { entryKey, uuidAtEnd } from "../../database/key-space.js";
import { storedEntryOf } from "../../database/rows.js";
import { pagesOf } from "../../database/snapshot-reads.js";
import { withStatedSnapshot } from "../../database/stated-snapshot.js";
import { creationsOf } from "../../database/stored-state.js";
import { intersectRanges, type UuidRange, type UuidRanges, uniteRanges } from "../../database/uuid-ranges.js";
import type { SentTo } from "./send-stream.js";

/** The number of rows that one request may read. A site's range also contains the entries of all other areas. */
const SCANNED_ROWS_MAX = 100_000;

/** The version vector has grown since the consumer was damaged. This many rows and their servers take 3 MB. */
const VECTOR_ROWS_MAX = 2 * HOLE_SERVERS_MAX;

/** Returns the whole entries in the requested ranges, whatever the consumer has seen. */
export const answerFetch = (context: SentTo, ranges: UuidRanges): Promise<Reply> => {
  const { database, site } = context;
  // Read the holes before the snapshot, because they may close in between.
  const { holes } = database;
  const lost = intersectRanges(ranges, holes?.ranges ?? []);
  return withStatedSnapshot(database, async ({ ruv, snapshot }) => {
    const page = new FetchedPage(context, snapshot);
    const unfinished: UuidRange[] = [];
    const hasVector = ruv.size <= VECTOR_ROWS_MAX;
    for (const range of ranges) if (!hasVector || !(await page.add(range))) unfinished.push(range);
    // The exact holes would reveal UUIDs that a site is not allowed to read.
    const unanswered = site && lost.length > 0 ? ranges : uniteRanges(unfinished, lost);
    return {
      type: "fetched",
      isIntact: holes === undefined,
      unanswered: unanswered.length > HOLES_MAX ? ranges : unanswered,
      rows: hasVector ? wireRows(ruv) : [],
      servers: page.table.slice(),
      entries: page.entries,
    };
  });
};

/** Collects as many entries as fit into one reply. */
class FetchedPage {
  readonly table = new ServerTable();
  readonly entries: Uint8Array[] = [];
  #bytesLeft: number;
  #rowsLeft = SCANNED_ROWS_MAX;

  constructor(
    private readonly context: SentTo,
    private readonly snapshot: Snapshot,
  ) {
    const { entryBytesMax, replyFrameBytesMax } = context.consumer.limits;
    this.#bytesLeft = Math.min(DEFAULT_LIMITS.entryBytesMax, entryBytesMax, replyFrameBytesMax / 2);
  }

  /** Adds the entries in a range, and returns whether all of them have fitted. */
  async add({ first, last }: UuidRange): Promise<boolean> {
    if (this.#rowsLeft <= 0) return false;
    for await (const rows of pagesOf(this.snapshot, { from: entryKey(first), to: keySuccessor(entryKey(last)) })) {
      if (this.#rowsLeft <= 0) return false;
      this.#rowsLeft -= rows.length;
      for (const { key, value } of rows) {
        const records = (await this.#creationsAt(key, value)).map((state) => encodeEntry(state, this.table.indexOf));
        const bytes = records.reduce((sum, { length }) => sum + length, 0);
        if (bytes > this.#bytesLeft || this.entries.length + records.length > HOLES_MAX) return false;
        this.#bytesLeft -= bytes;
        this.entries.push(...records);
      }
    }
    return true;
  }

  /** Reads the creations of a row's UUID that the consumer may have. */
  async #creationsAt(key: Uint8Array, value: Uint8Array): Promise<EntryState[]> {
    const { database, site } = this.context;
    if (lostUuidOf(value)) return [];
    const placement = site && placementOfRecord(storedEntryOf(value).record, database.table.servers, site.attribute);
    if (placement && !database.hasCombined && !isIn(site.reads, placement)) return [];
    const creations = await creationsOf(database, this.snapshot, uuidAtEnd(key));
    return creations.filter(
      (state) => !isElsewhere(state) && (!site || isIn(site.reads, placementOf(state, site.attribute))),
    );
  }
}
