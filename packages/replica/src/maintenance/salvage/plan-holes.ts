import type { ServerUuid, Uuid } from "@concordat/crdt";
import type { Snapshot } from "@concordat/storage";
import { valueKeyOfBytes } from "../../constraint/ruled-values.js";
import { holdersOfRow } from "../../constraint/unique-index.js";
import { readAreaFeed } from "../../database/area-feed-state.js";
import { MOVED_LIST } from "../../database/area-rows.js";
import { combinedRowOf } from "../../database/combined-rows.js";
import { readHistoryTotals } from "../../database/history-rows.js";
import { HOLE_SERVERS_MAX, HOLES_MAX, type Holes, type LostClaims, type LostEntry } from "../../database/holes.js";
import { AREA_LISTS, feedKey, listOfAreaKey, SPACES, uuidAtEnd } from "../../database/key-space.js";
import { FORMER_ROWS, type Meta, ROWS_DESCRIPTION } from "../../database/meta.js";
import { RECORD_UUIDS } from "../../database/record-uuid.js";
import { pagesOf, readHead } from "../../database/snapshot-reads.js";
import type { StoredRuv } from "../../database/stored-ruv.js";
import {
  intersectRanges,
  isInRanges,
  rangesOfUuids,
  type UuidRanges,
  uniteRanges,
} from "../../database/uuid-ranges.js";
import { hexadecimal } from "../../runtime/hexadecimal.js";
import { boundLostChanges } from "./bound-lost-changes.js";
import { isUnproven, touches } from "./salvage-gaps.js";
import type { EntrySurvey, SalvagedSnapshot } from "./survey-entries.js";

/** The holes of one salvage. */
export type FoundHoles = Omit<Holes, "id" | "isAcknowledged" | "isRepeated">;

/** The limit keeps the row of the holes small. With more values, every unique value counts as possibly lost. */
const CLAIMS_MAX = 10_000;

/**
 * Describes the lost entries from the rows that were derived from them, and adds any `earlier` holes. Returns `undefined`
 * if the database cannot stay in service.
 */
export const planHoles = async (
  salvaged: SalvagedSnapshot,
  meta: Meta & StoredRuv,
  survey: EntrySurvey,
  earlier: Holes | undefined,
): Promise<FoundHoles | undefined> => {
  const { listed, totals } = survey;
  const live = meta.totals.liveEntries - totals.liveEntries;
  const tombstones = meta.totals.tombstones - totals.tombstones;
  const isExplained = live >= 0 && tombstones >= 0 && live + tombstones > 0 && survey.ranges.length > 0;
  // A database without any entry would be mistaken for that of a new node.
  if (!isExplained || totals.recordBytes === 0 || meta.ruv.size > HOLE_SERVERS_MAX) return undefined;
  if (touches(salvaged.gaps, SPACES.together)) return undefined;
  if (listed.size > HOLES_MAX || (await touchesCombined(salvaged.snapshot, survey.ranges))) return undefined;
  const named = await nameLostEntries(salvaged, survey);
  const history = await readHistoryTotals(salvaged.snapshot, await readHead(salvaged.snapshot), meta.totals);
  // A gap at either end of the history also spans the UUIDs up to the nearest entry.
  const areAllRecords = history?.others === 0 && history.records - survey.inRecordRange === live + tombstones;
  const spans = areAllRecords ? intersectRanges(survey.ranges, [RECORD_UUIDS]) : survey.ranges;
  const ranges = named.length === live + tombstones ? rangesOfUuids(named.map(({ uuid }) => uuid)) : spans;
  const found: FoundHoles = {
    ranges,
    named,
    need: await boundLostChanges(salvaged, meta, Math.max(0, salvaged.feedIntactAfter - 1, ...listed.values())),
    claims: await readLostClaims(salvaged, ranges),
    sinceMicros: meta.clockMicros,
    isRecordRangePure: history && history.others === 0,
  };
  const all = earlier ? uniteHoles(earlier, found) : found;
  return Math.max(all.ranges.length, all.named.length) > HOLES_MAX ? undefined : all;
};

/** Returns whether readers could see an entry without one of its creations. */
const touchesCombined = async (snapshot: Snapshot, ranges: UuidRanges): Promise<boolean> => {
  for await (const rows of pagesOf(snapshot, SPACES.together))
    for (const { key, value } of rows)
      if ([uuidAtEnd(key), ...combinedRowOf(value).later].some((uuid) => isInRanges(ranges, uuid))) return true;
  return false;
};

/** Lists the lost entries that the change feed or the area feed names. Neither has to list every entry. */
const nameLostEntries = async (salvaged: SalvagedSnapshot, { listed, ranges }: EntrySurvey): Promise<LostEntry[]> => {
  const { snapshot } = salvaged;
  const named = new Map<Uuid, LostEntry>();
  for (const [uuid, sequence] of listed) if (!isUnproven(salvaged, feedKey(sequence))) named.set(uuid, { uuid });
  const hasAreas = (await readAreaFeed(snapshot))?.phase === "complete";
  for await (const rows of hasAreas ? pagesOf(snapshot, AREA_LISTS) : [])
    for (const { key } of rows) {
      const [uuid, list] = [uuidAtEnd(key), listOfAreaKey(key)];
      if (list !== MOVED_LIST && isInRanges(ranges, uuid) && !isUnproven(salvaged, key))
        named.set(uuid, { uuid, list });
    }
  return [...named.values()];
};

const readLostClaims = async (
  { gaps, snapshot }: SalvagedSnapshot,
  ranges: UuidRanges,
): Promise<LostClaims | undefined> => {
  const description = await ROWS_DESCRIPTION.read(snapshot);
  if (!description || (await FORMER_ROWS.read(snapshot)) || touches(gaps, SPACES.unique)) return undefined;
  const keys: string[] = [];
  for await (const rows of pagesOf(snapshot, SPACES.unique))
    for (const { key, value } of rows)
      if ([...holdersOfRow(value).keys()].some((uuid) => isInRanges(ranges, uuid)))
        keys.push(valueKeyOfBytes(key.subarray(1)));
  return keys.length > CLAIMS_MAX ? undefined : { schema: hexadecimal(description), keys };
};

const uniteHoles = (earlier: Holes, found: FoundHoles): FoundHoles => {
  const need = { ...earlier.need };
  for (const [server, ts] of Object.entries(found.need) as [ServerUuid, number][])
    need[server] = Math.max(ts, need[server] ?? 0);
  const [before, now] = [earlier.claims, found.claims];
  return {
    ranges: uniteRanges(earlier.ranges, found.ranges),
    named: [...earlier.named, ...found.named],
    need,
    claims: now && now.schema === before?.schema ? { ...now, keys: [...before.keys, ...now.keys] } : undefined,
    sinceMicros: found.sinceMicros,
    isRecordRangePure: found.isRecordRangePure === false ? false : earlier.isRecordRangePure && found.isRecordRangePure,
  };
};
