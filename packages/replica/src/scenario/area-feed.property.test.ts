// This test runs random histories on two full nodes and a site whose connections break. After every step, the hub's
// streams must be the same with and without the area feed. Whenever the site is up to date, it must have the same entries
// as a new site.

import type { Uuid } from "@concordat/crdt";
import { beforeScan, ProtocolError, placeAfter } from "@concordat/protocol";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { outcomeOf } from "../api/failed-outcome.js";
import { Database } from "../database/database.js";
import { AREA_ROWS, metaKey } from "../database/key-space.js";
import { storedEntryLimits } from "../database/rows.js";
import { firstPageOf, removalsOf } from "../database/snapshot-reads.js";
import { withStatedSnapshot } from "../database/stated-snapshot.js";
import { defineKinds, REMOVE, type Removal } from "../index.js";
import { feedChunks } from "../replication/supplier/feed-stream.js";
import { siteFeed } from "../replication/supplier/site-feed.js";
import { areaFeedBuilt } from "../testing/area-feed.js";
import { backupOf, inPieces } from "../testing/backups.js";
import { exposedStorage } from "../testing/raw-rows.js";
import { admit, follow, shownAt } from "../testing/sites.js";
import {
  closeAll,
  expectSound,
  heal,
  refreshFrom,
  restart,
  type TestNode,
  testNode,
} from "../testing/test-topology.js";

const ITEMS = 8;
const DAY_MS = 86_400_000;
const kinds = defineKinds({
  order: { area: { type: "string", fixed: false }, note: { type: "string" } },
  line: { parent: { reference: "order", belongs: "cascade" } },
});

const WEIGHTS = {
  write: 4,
  move: 6,
  unset: 1,
  delete: 2,
  child: 2,
  twins: 4,
  exchange: 2,
  cut: 8,
  follow: 1,
  rights: 1,
  purge: 1,
  restore: 1,
  downgrade: 1,
};

interface Step {
  readonly action: keyof typeof WEIGHTS;
  readonly item: number;
  readonly area: string;
}

const step: fc.Arbitrary<Step> = fc.record({
  action: fc.oneof(
    ...Object.entries(WEIGHTS).map(([name, weight]) => ({ weight, arbitrary: fc.constant(name as Step["action"]) })),
  ),
  item: fc.nat(ITEMS - 1),
  area: fc.constantFrom("all", "s1", "s2", "s3"),
});

/** Spreads the items over the range of UUIDs, so that a copy is interrupted between them. */
const uuidOf = (item: number): Uuid => `${(2 * item).toString(16)}1111111-1111-4111-8111-111111111111` as Uuid;

const write = async ({ replica }: TestNode, { action, area, item }: Step): Promise<void> => {
  const uuid = uuidOf(item);
  if ((await replica.get(uuid)) === undefined)
    await replica.create({ kind: "order", area, note: area }, { uuid, again: true });
  else if (action === "delete") await replica.delete(uuid);
  else if (action === "child") await replica.create({ kind: "line", parent: uuid });
  else if (action === "write") await replica.modify(uuid, { note: area });
  else if (action !== "unset") await move(replica, uuid, area);
  else if (area === "all") await move(replica, uuid, REMOVE);
  else await replica.modify(uuid, { note: REMOVE });
};

/** Moves an entry, unless the entry was created in several areas, which prevents a move. */
const move = async (replica: TestNode["replica"], uuid: Uuid, area: string | Removal): Promise<void> => {
  try {
    await replica.modify(uuid, { area });
  } catch (error) {
    expect(error).toMatchObject({ code: "invalid_change" });
    expect((await replica.conflicts({ uuid })).conflicts.map(({ kind }) => kind)).toContain("creation");
  }
};

const expectSameStreams = (database: Database, reads: readonly string[]): Promise<void> =>
  withStatedSnapshot(database, async (stated) => {
    const head = stated.head.sequence;
    const site = { tag: "000000000000", attribute: "area", reads, writes: [], was: [], sinceMicros: 0 };
    const middle = Math.ceil(head / 2);
    for (const after of [beforeScan(head), placeAfter(middle), { sequence: middle, scanned: uuidOf(ITEMS / 2) }])
      for (const seen of [undefined, () => 0]) {
        const recordsFrom = async (source: typeof stated): Promise<string[]> => {
          const part = { ...siteFeed(database, source, site, after, seen), after, head, seen };
          const sent: string[] = [];
          for await (const { records } of feedChunks(database, stated.snapshot, part))
            for (const record of records) sent.push(Buffer.from(record).toString("hex"));
          return sent;
        };
        expect(await recordsFrom(stated)).toEqual(await recordsFrom({ ...stated, areaFeed: undefined }));
      }
  });

/** Follows the hub. Like a link, it tries again after the site has discarded a copy that cannot be resumed. */
const followWithRetry = (site: TestNode, hub: TestNode, afterFrames?: number): Promise<string> =>
  follow(site, hub, { afterFrames }).catch((error: unknown) => {
    if (error instanceof ProtocolError && error.code === "stream_digest") return follow(site, hub, { afterFrames });
    throw error;
  });

const run = async (steps: readonly Step[]): Promise<void> => {
  const storage = exposedStorage();
  const hq = await testNode("hq", { kinds, storage, chunk: { entriesMax: 1, bytesMax: 1_024 } });
  const [other, site] = [await testNode("other", { kinds }), await testNode("s1", { kinds })];
  const nodes = [hq, other, site];
  let reads = ["all", "s1"];
  const admitSite = (): void => admit(hq, [site], () => ({ reads, writes: [] }));
  admitSite();
  for (let item = 0; item < ITEMS; item += 2) await write(hq, { action: "write", item, area: "s1" });
  for (let count = 0; count < 4; count += 1) await hq.replica.create({ kind: "order", area: "all" });
  await refreshFrom(other, hq);
  const backup = await backupOf(hq);

  const actions: Partial<Record<Step["action"], (step: Step) => Promise<unknown>>> = {
    twins: async (one) => {
      await write(other, one);
      hq.clock.advance(1);
      await write(hq, { ...one, area: "s1" });
    },
    exchange: () => heal([hq, other]),
    cut: ({ item }) => followWithRetry(site, hq, 4 + (item % 4)),
    follow: async () => {
      await followWithRetry(site, hq);
      const fresh = await testNode(site.name, { kinds, clock: site.clock });
      await follow(fresh, hq);
      expect(await shownAt(site)).toEqual(await shownAt(fresh));
      await fresh.replica.close();
    },
    rights: async ({ area }) => {
      reads = [...new Set(["s1", area])];
    },
    purge: async () => {
      await heal([hq, other]);
      for (const { clock } of nodes) clock.advance(8 * DAY_MS);
      await hq.replica.create({ kind: "order", area: "s3" });
      await heal([hq, other]);
      await outcomeOf(hq.replica.purge());
    },
    restore: async () => {
      await heal([hq, other]);
      expect((await hq.replica.restore({ backup: inPieces(backup), discardLocalChanges: true })).kind).toBe("restored");
      await heal([hq, other]);
    },
    // An older version leaves the area feed and its stamp as they were before the write.
    downgrade: async (one) => {
      const key = metaKey("area-feed");
      const [value] = await storage.store.getMany([key]);
      const { rows } = await firstPageOf(storage.store, AREA_ROWS, 10_000);
      await write(hq, one);
      await hq.replica.close();
      const store = await storage.openStore((await storage.open()) as string);
      await store.commit({ operations: [...(await removalsOf(store, AREA_ROWS)), ...rows, { key, value }] });
      await storage.close();
      await restart(hq);
    },
  };
  for (const one of [...steps, { action: "follow", item: 0, area: "" } as const]) {
    for (const { clock } of nodes) clock.advance(100);
    await (actions[one.action]?.(one) ?? write(hq, one));
    admitSite();
    await areaFeedBuilt(storage);
    await expectSameStreams((await Database.open("hq", storage.store, storedEntryLimits())) as Database, reads);
  }
  await expectSound(nodes);
  await closeAll(nodes);
};

test("a site receives exactly the entries that a scan would select", { timeout: 300_000 }, () =>
  fc.assert(fc.property(fc.array(step, { maxLength: 24, size: "max" }), run)),
);
