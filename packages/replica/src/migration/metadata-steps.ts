import { ruvSummary } from "@concordat/crdt";
import type { Snapshot } from "@concordat/storage";
import { UNCHECKED_ORIGINS } from "../database/checked-origins.js";
import { metaKey, numberOfKey, SPACES, uuidAtEnd } from "../database/key-space.js";
import { KNOWN_SUPPLIERS, supplierKey } from "../database/known-suppliers.js";
import { PURGED_SEQUENCE } from "../database/meta.js";
import { PULL_TIMES } from "../database/pull-times.js";
import { firstRowOf, withSnapshot } from "../database/snapshot-reads.js";
import { completeSpareRows } from "../database/spare-rows.js";
import type { MigrationStep } from "./migration-step.js";

/**
 * Version 0.7 and earlier stored no list of suppliers, so every partner that the node has pulled from counts as one.
 */
export const PRESUME_SUPPLIERS: MigrationStep = {
  name: "suppliers",
  async run({ state, store, suppliers }) {
    if (await KNOWN_SUPPLIERS.read(store)) return undefined;
    const known = new Set(suppliers.all.map(supplierKey));
    for (const origin of await withSnapshot(store, findPulledOrigins))
      if (!known.has(origin)) suppliers.set({ origin, state: "presumed", atMicros: state.clockMicros });
    if (suppliers.all.length > 0) await store.commit({ operations: [suppliers.operation()] });
    return undefined;
  },
};

const findPulledOrigins = async (snapshot: Snapshot): Promise<string[]> => {
  const origins = (await PULL_TIMES.read(snapshot))?.map(([origin]) => origin) ?? [];
  // The purge drops the pull times of partners without a link.
  const cursor = origins.length === 0 ? await firstRowOf(snapshot, SPACES.cursor) : undefined;
  return cursor ? [uuidAtEnd(cursor.key)] : origins;
};

/**
 * Version 0.1 did not record what it purged. If it has purged anything, any gap in the feed may be a purged deletion.
 */
export const FIND_PURGED_SEQUENCE: MigrationStep = {
  name: "purged-sequence",
  async run(database) {
    const { state, store } = database;
    if ((await PURGED_SEQUENCE.read(store)) !== undefined) return undefined;
    const hasPurged = ruvSummary(state.ruv).newestPurged > 0;
    const purgedSequence = hasPurged
      ? await withSnapshot(store, (snapshot) => findNewestFeedGap(snapshot, state.head.sequence))
      : 0;
    const operations = [...database.takeUnwritten(), PURGED_SEQUENCE.write(purgedSequence)];
    await database.commit({ operations }, { ...state, purgedSequence });
    return undefined;
  },
};

/** Returns the highest feed number up to `head` that has no entry. It searches only the last few thousand rows. */
const findNewestFeedGap = async (snapshot: Snapshot, head: number): Promise<number> => {
  const { rows } = await snapshot.scan({ ...SPACES.feed, reverse: true }, { rowsMax: 4_096, bytesMax: 2 ** 20 });
  const gap = rows.findIndex(({ key }, index) => numberOfKey(key) !== head - index);
  return head - (gap === -1 ? rows.length : gap);
};

/** Version 0.8 and earlier stored any origin that a site claimed, so all origins in such a database are unchecked. */
export const DISTRUST_ORIGINS: MigrationStep = {
  name: "unchecked-origins",
  async run({ store, uncheckedOriginsMicros }) {
    if ((await UNCHECKED_ORIGINS.read(store)) === undefined)
      await store.commit({ operations: [UNCHECKED_ORIGINS.write(uncheckedOriginsMicros)] });
    return undefined;
  },
};

const OBSOLETE_ROWS = [
  "copies-checked",
  "partner-limits",
  "partner-reports",
  "partners-with-fixed-areas",
  "partners-with-compact-counters",
];

/** Removes the metadata rows that only earlier versions and earlier steps read. */
export const REMOVE_OBSOLETE_ROWS: MigrationStep = {
  name: "obsolete-rows",
  async run({ store }) {
    await store.commit({ operations: OBSOLETE_ROWS.map((name) => ({ key: metaKey(name), value: undefined })) });
    return undefined;
  },
};

/** A file without checksums has no spare rows, and its conversion by the storage copies the rows as they are. */
export const ADD_SPARE_ROWS: MigrationStep = {
  name: "spare-rows",
  run: async (database) => void (await completeSpareRows(database)),
};
