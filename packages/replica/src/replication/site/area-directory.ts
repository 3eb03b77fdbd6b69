import { UUID_BYTES, type Uuid, uuidFromBytes } from "@concordat/crdt";
import type { Begin } from "@concordat/protocol";
import { ENTRY_UUID_OFFSET, readEntryKind, readLostUuid, type SiteRights } from "@concordat/protocol";
import type { Row } from "@concordat/storage";
import { placementOfRecord } from "../../database/area.js";
import type { Database } from "../../database/database.js";
import { ALL_ENTRIES, entryKey, feedBetween } from "../../database/key-space.js";
import { storedEntryOf } from "../../database/rows.js";
import { pagesOf, withEntries } from "../../database/snapshot-reads.js";
import { type StatedSnapshot, withStatedSnapshot } from "../../database/stated-snapshot.js";

/**
 * Lists the entries in each area as of a given position in the change feed. Later changes are found by reading the feed
 * from that position.
 */
interface AreaDirectory {
  readonly attribute: string;
  readonly sequence: number;
  readonly byArea: Promise<ReadonlyMap<string | undefined, Listed>>;
}

interface Listed {
  /** The UUIDs as packed bytes. The buffer has spare capacity beyond `length`. */
  uuids: Uint8Array;
  length: number;
  /** The number of entries in the area that are visible to readers. */
  visible: number;
  /** The total size of these entries' records, in bytes. */
  recordBytes: number;
}

/**
 * The cached directory of each database. A directory uses 16 bytes per entry, and lets the node build copies for many
 * sites from a single scan.
 */
const DIRECTORIES = new WeakMap<Database, AreaDirectory>();

/** If more than this fraction of the entries has changed since the scan, a new scan is faster than reading the feed. */
const CHANGED_SHARE_MAX = 0.1;

/**
 * Counts the entries in each area. Entries without an area are counted under `undefined`. The function reads all
 * entries, and caches the result for building site copies later.
 */
export const scanAreas = (database: Database, attribute: string): Promise<Map<string | undefined, number>> =>
  withStatedSnapshot(database, async (stated) => {
    const byArea = await scanned(database, stated, attribute).byArea;
    return new Map([...byArea].flatMap(([area, { visible }]) => (visible > 0 ? [[area, visible] as const] : [])));
  });

/**
 * Yields the rows of all entries in a site's areas, sorted by UUID. It also yields recently changed entries of other
 * areas, which the caller must filter out.
 */
export async function* rowsOfPart(
  database: Database,
  stated: StatedSnapshot,
  { attribute, reads }: SiteRights,
): AsyncGenerator<readonly Row[]> {
  const { head, snapshot } = stated;
  const directory = recentDirectory(database, stated, attribute);
  const byArea = await directory.byArea;
  const uuids = new Set<Uuid>();
  for (const { uuids: bytes, length } of reads.flatMap((area) => byArea.get(area) ?? []))
    for (let at = 0; at < length; at += UUID_BYTES) uuids.add(uuidFromBytes<Uuid>(bytes, at));
  for await (const rows of pagesOf(snapshot, feedBetween(directory.sequence, head.sequence)))
    for (const { value } of rows) uuids.add(uuidFromBytes<Uuid>(value));
  for await (const page of withEntries(snapshot, [[...uuids].sort().map(entryKey)], (key) => key))
    yield page.flatMap(([key, value]) => (value ? [{ key, value }] : []));
}

/** Estimates the size of a site's copy. Changes since the last scan are not counted. */
export const estimateOfPart = async (
  database: Database,
  stated: StatedSnapshot,
  { attribute, reads }: SiteRights,
): Promise<Begin["estimate"]> => {
  const byArea = await recentDirectory(database, stated, attribute).byArea;
  const estimate = { entries: 0, bytes: 0 };
  for (const { length, recordBytes } of reads.flatMap((area) => byArea.get(area) ?? [])) {
    estimate.entries += length / UUID_BYTES;
    estimate.bytes += recordBytes;
  }
  return estimate;
};

/** Returns the cached directory, or starts a new scan if too many entries have changed since the last scan. */
const recentDirectory = (database: Database, stated: StatedSnapshot, attribute: string): AreaDirectory => {
  const known = DIRECTORIES.get(database);
  const changes = stated.head.sequence - (known?.sequence ?? 0);
  const isNear = changes >= 0 && changes <= database.state.totals.liveEntries * CHANGED_SHARE_MAX;
  return known?.attribute === attribute && isNear ? known : scanned(database, stated, attribute);
};

const scanned = (database: Database, stated: StatedSnapshot, attribute: string): AreaDirectory => {
  const directory = { attribute, sequence: stated.head.sequence, byArea: scan(database, stated, attribute) };
  DIRECTORIES.set(database, directory);
  directory.byArea.catch(() => DIRECTORIES.get(database) === directory && DIRECTORIES.delete(database));
  return directory;
};

const scan = async ({ table }: Database, { snapshot }: StatedSnapshot, attribute: string): AreaDirectory["byArea"] => {
  const byArea = new Map<string | undefined, Listed>();
  for await (const rows of pagesOf(snapshot, ALL_ENTRIES))
    for (const { value } of rows) {
      const { record } = storedEntryOf(value);
      const { area } = placementOfRecord(record, table.servers, attribute);
      const listed = byArea.get(area) ?? { uuids: new Uint8Array(UUID_BYTES), length: 0, visible: 0, recordBytes: 0 };
      if (listed.length + listed.visible === 0) byArea.set(area, listed);
      if (readEntryKind(record) === "live" && readLostUuid(record) === undefined) listed.visible += 1;
      listed.recordBytes += record.length;
      if (area !== undefined) append(listed, record);
    }
  return byArea;
};

const append = (listed: Listed, record: Uint8Array): void => {
  if (listed.length === listed.uuids.length) {
    const larger = new Uint8Array(2 * listed.length);
    larger.set(listed.uuids);
    listed.uuids = larger;
  }
  for (let at = 0; at < UUID_BYTES; at += 1) listed.uuids[listed.length++] = record[ENTRY_UUID_OFFSET + at] as number;
};
