import { UUID_BYTES, type Uuid, uuidFromBytes } from "@concordat/crdt";
import { readEntryKind, readLostUuid } from "@concordat/protocol";
import type { KeyRange, Row, Snapshot } from "@concordat/storage";
import type { Totals } from "../../api/replica-status.js";
import { ALL_ENTRIES, feedKey, numberOfKey, SPACES, uuidAtEnd } from "../../database/key-space.js";
import { NO_TOTALS } from "../../database/meta.js";
import { isInRecordRange } from "../../database/record-uuid.js";
import { storedEntryOf } from "../../database/rows.js";
import { pagesOf } from "../../database/snapshot-reads.js";
import { isInRanges, rangesOfUuids, subtractRanges, type UuidRanges, uniteRanges } from "../../database/uuid-ranges.js";
import { isUnproven, type SalvageGaps, touches } from "./salvage-gaps.js";

export interface SalvagedSnapshot extends SalvageGaps {
  readonly snapshot: Snapshot;
  /** The feed number from which every row of the change feed has survived. */
  readonly feedIntactAfter: number;
}

export interface EntrySurvey {
  /** The totals of the entries that are certainly current. */
  readonly totals: Totals;
  /** How many of the current entries are in the range of the history records. */
  readonly inRecordRange: number;
  /** The entries that may be outdated. */
  readonly doubtful: readonly Row[];
  /** The UUIDs in the gaps that have no current entry. */
  readonly ranges: UuidRanges;
  /** The feed number of each UUID in `ranges` that the change feed lists. */
  readonly listed: ReadonlyMap<Uuid, number>;
  readonly newestSequence: number;
  /** Whether any UUID has several creations. */
  readonly hasCombined: boolean;
}

/** Works out which salvaged entries are current, and where entries may be missing. */
export const surveyEntries = async (salvaged: SalvagedSnapshot): Promise<EntrySurvey> => {
  const { feedIntactAfter, gaps, snapshot } = salvaged;
  const spans = gaps
    .filter((gap) => touches([gap], SPACES.entry))
    .reduce<UuidRanges>((all, gap) => uniteRanges(all, uuidsAround(gap)), []);
  const listed = await readFeedNumbers(snapshot, spans);
  // A row from an old page is current if it has the number of the entry's last change.
  const isLastChange = (uuid: Uuid, sequence: number): boolean =>
    listed.get(uuid) === sequence && sequence >= feedIntactAfter && !isUnproven(salvaged, feedKey(sequence));
  const totals = { ...NO_TOTALS };
  const doubtful: Row[] = [];
  const current: Uuid[] = [];
  let newestSequence = 0;
  let inRecordRange = 0;
  let hasCombined = false;
  for await (const rows of pagesOf(snapshot, ALL_ENTRIES))
    for (const row of rows) {
      const [uuid, { record, sequence }] = [uuidAtEnd(row.key), storedEntryOf(row.value)];
      // The storage may put an empty value just before the real one, and it can remain in the unused space of a page.
      const isEmpty = row.value.length === 0;
      hasCombined ||= !isEmpty && readLostUuid(record) !== undefined;
      if (isUnproven(salvaged, row.key) && (isEmpty || !isLastChange(uuid, sequence))) {
        doubtful.push(row);
        continue;
      }
      if (isInRanges(spans, uuid)) current.push(uuid);
      if (isInRecordRange(uuid)) inRecordRange += 1;
      listed.delete(uuid);
      totals[readEntryKind(record) === "live" ? "liveEntries" : "tombstones"] += 1;
      totals.recordBytes += record.length;
      newestSequence = Math.max(newestSequence, sequence);
    }
  const ranges = subtractRanges(spans, rangesOfUuids(current));
  return { totals, inRecordRange, doubtful, ranges, listed, newestSequence, hasCombined };
};

/** Reads the highest feed number of each UUID in `ranges`. */
const readFeedNumbers = async (snapshot: Snapshot, ranges: UuidRanges): Promise<Map<Uuid, number>> => {
  const numbers = new Map<Uuid, number>();
  for await (const rows of ranges.length > 0 ? pagesOf(snapshot, SPACES.feed) : [])
    for (const { key, value } of rows) {
      if (value.length !== UUID_BYTES) continue;
      const uuid = uuidFromBytes<Uuid>(value);
      if (isInRanges(ranges, uuid)) numbers.set(uuid, numberOfKey(key));
    }
  return numbers;
};

/** Returns the UUIDs in a gap, including those of the surviving entries at both ends. */
const uuidsAround = ({ from, to }: KeyRange): UuidRanges => {
  const boundOf = (key: Uint8Array | undefined, outside: number): Uuid => {
    const bytes = new Uint8Array(UUID_BYTES).fill(outside);
    if (key?.[0] === SPACES.entry.byte) bytes.set(key.subarray(1, 1 + UUID_BYTES));
    return uuidFromBytes<Uuid>(bytes);
  };
  return [{ first: boundOf(from, 0), last: boundOf(to, 0xff) }];
};
