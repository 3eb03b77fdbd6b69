import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
// Damages the rows of a hub that are not entries, and checks that the hub serves again without any help.

import { defineKinds, type Uuid } from "@concordat/replica";
import { prefixRange, type Row, StorageError, type Store } from "@concordat/storage";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { expect, it, onTestFinished } from "vitest";
import { campaignTimeoutMs } from "../../../../vitest.defaults.js";
import { Random } from "../fuzz/random.js";
import { editDatabase } from "../testing/damaged-files.js";
import { useReleasedFolder } from "../testing/released-node.js";
import { syncLibraryOf, unpackProgram } from "../testing/released-program.js";
import { CORRUPT, DAY_MS, EmbeddedNode, expectSameEntries, meet, SHOP } from "./embedded-nodes.js";
import { damageFile } from "./file-damage.js";

const { CONCORDAT_REPAIR_SEED = 1, CONCORDAT_REPAIR_TRIALS } = process.env;

const area = { type: "string" } as const;
const kinds = defineKinds({
  product: { area, sold: { merge: "counter" } },
  order: {
    area,
    name: { type: "string", unique: true },
    till: { type: "integer", index: true },
    number: { type: "integer", ordered: true },
    product: { reference: "product" },
  },
});
const OPTIONS = { kinds, attributes: {}, history: true };

/** The key prefixes of the rows that a node can rebuild or do without. */
const PREFIXES = {
  reference: "b",
  commit: "c",
  feed: "f",
  "local commit": "h",
  index: "i",
  mention: "m~",
  area: "m\x7ff",
  counter: "n",
  ordered: "o",
  purge: "p",
  unique: "u",
};

const sell = async ({ db }: EmbeddedNode, first: number, count: number): Promise<void> => {
  for (let number = first; number < first + count; number += 1) {
    const { result: order } = await db.transact(async (transaction) => {
      const product = await transaction.create({ kind: "product", area: "north", sold: 1 });
      return transaction.create({
        kind: "order",
        area: "north",
        name: `order-${number}.`,
        till: number % 7,
        number,
        product,
      });
    });
    if (number % 4 === 0) await db.delete(order);
  }
};

/** Returns a closed hub, and two closed partners that have only the first half of its sales. */
const prepareChain = async (sales = 20) => {
  const hub = await new EmbeddedNode("hub", OPTIONS).open();
  const partners = [new EmbeddedNode("full", OPTIONS), new EmbeddedNode("shop", OPTIONS, SHOP)];
  await sell(hub, 0, sales);
  for (const partner of partners) await meet(await partner.open(), hub);
  // The restart leaves older versions of many pages in the file.
  await sell(await hub.open(), sales, sales);
  const [entries, history, { serverUuid }] = [await hub.entries(), await hub.db.history(), hub.db.status()];
  for (const { db } of [hub, ...partners]) await db.close();

  const expectWhole = async (node: EmbeddedNode): Promise<void> => {
    expect(await node.entries()).toEqual(entries);
    expect(await node.db.history()).toEqual(history);
    expect((await node.db.verify()).problems).toEqual([]);
    await sell(node, 2 * sales, 1);
    const copies = partners.map((partner) => partner.copy());
    for (const copy of copies) await meet(await copy.open(), node);
    await expectSameEntries(node, ...copies);
    expect(node.db.status().serverUuid).toBe(serverUuid);
    expect(node.db.status().losses).toBeUndefined();
    for (const { db } of copies) await db.close();
  };
  return { hub, expectWhole };
};

const withStore = async <T>(directory: string, use: (store: Store) => Promise<T>): Promise<T> => {
  const storage = lmdbStorage(directory);
  return use(await storage.openStore((await storage.open()) as string)).finally(() => storage.close());
};

const readRows = (directory: string, prefix: string): Promise<readonly Row[]> =>
  withStore(directory, async (store) => {
    const snapshot = await store.snapshot();
    const page = snapshot.scan(prefixRange(Buffer.from(prefix)), { rowsMax: 1e6, bytesMax: 1e9 });
    return (await page.finally(() => snapshot.close())).rows;
  });

/** Flips a bit in each of the rows that `choose` selects among the rows with `prefix`, on a closed node. */
const damageRows = async (
  { directory }: EmbeddedNode,
  prefix: string,
  choose = (rows: readonly Row[]) => rows.slice(1, -1),
) => {
  const rows = await readRows(directory, prefix);
  expect(choose(rows), prefix).not.toEqual([]);
  editDatabase(directory, (bytes) => {
    for (const { key, value } of choose(rows)) {
      // A leaf stores the sizes, the key and the value of a row together. The size of the value includes its checksum.
      const stored = Buffer.concat([Buffer.alloc(8), key, value]);
      stored.writeUInt32LE(value.length + 4);
      stored.writeUInt16LE(key.length, 6);
      for (let at = bytes.indexOf(stored); at >= 0; at = bytes.indexOf(stored, at + 1))
        bytes.writeUInt8(bytes.readUInt8(at + stored.length) ^ 1, at + stored.length);
    }
  });
};

it("serves again without a partner after damage to each type of derived row", async () => {
  const { hub, expectWhole } = await prepareChain();
  for (const [name, prefix] of Object.entries(PREFIXES)) {
    const node = hub.copy();
    // The gap of the first feed row reaches into the entries, so only the totals show that none is lost.
    await damageRows(node, prefix, name === "feed" ? (rows) => [...rows] : undefined);
    const { damage, salvagedAtMicros } = (await node.open()).db.status();
    expect([damage, salvagedAtMicros], name).toEqual([undefined, expect.any(Number)]);
    await expectWhole(node);
    await node.db.close();
  }
});

it("removes intact derived rows whose deletion a damaged key has misdirected", async () => {
  const node = await new EmbeddedNode("node", OPTIONS).open();
  await sell(node, 0, 4);
  await node.db.close();
  const operations = [
    ...(await readRows(node.directory, PREFIXES.feed)),
    ...(await readRows(node.directory, PREFIXES.ordered)),
  ];
  for (const { attributes, uuid } of (await (await node.open()).db.query({})).entries)
    if (attributes.kind === "order") await node.db.delete(uuid);
  await node.db.close();
  await withStore(node.directory, (store) => store.commit({ operations }));
  await damageRows(node, PREFIXES.commit);
  expect((await (await node.open()).db.verify()).problems).toEqual([]);
});

it("does not serve an older version of a damaged entry, even if the totals match", async () => {
  const node = await new EmbeddedNode("node").open();
  const uuid = (await node.fill("entry")).sort()[10] as Uuid;
  for (const name of ["older value", "newer value"]) await (await node.open()).db.modify(uuid, { name });
  await node.spoil("newer value");
  await expect(node.db.get(uuid)).rejects.toMatchObject(CORRUPT);
});

it("does not mistake lost commit records for a fork, even after a purge has dropped the earlier records", async () => {
  const [hub, other] = [await new EmbeddedNode("hub").open(), await new EmbeddedNode("other").open()];
  await hub.fill("old");
  await meet(other, hub);
  // A purge drops only the commits that an earlier purge has dated.
  for (const one of [hub, other]) one.aheadMs = 30 * DAY_MS;
  await hub.db.purge();
  for (const one of [hub, other]) one.aheadMs = 60 * DAY_MS;
  await hub.fill("shared", 1);
  await meet(other, hub);
  await hub.fill("unsent", 1);
  const { serverUuid } = hub.db.status();
  await hub.db.close();
  await damageRows(hub, PREFIXES["local commit"], (rows) => rows.slice(-2, -1));
  await (await hub.open()).db.purge();
  await meet(other, hub);
  expect(hub.db.status().serverUuid).toBe(serverUuid);
});

/** Opens a node whose disk is full after `allowed` commits. Returns the files that a crash would then have left. */
const interruptRepair = async (node: EmbeddedNode, allowed: number): Promise<EmbeddedNode | undefined> => {
  let crashed: EmbeddedNode | undefined;
  let left = allowed;
  node.wrap = (storage) => {
    const openStore = storage.openStore.bind(storage);
    storage.openStore = async (name) => {
      const store = await openStore(name);
      const commit = store.commit.bind(store);
      store.commit = async (batch) => {
        left -= 1;
        if (left >= 0) return commit(batch);
        crashed ??= node.copy();
        throw new StorageError("store_full", "The test has filled the disk.");
      };
      return store;
    };
    return storage;
  };
  await node.open().catch((error: unknown) => expect(error).toMatchObject({ code: "store_full" }));
  await node.db?.close();
  return crashed;
};

it("finishes the repair after a crash or a full disk", async () => {
  const { hub, expectWhole } = await prepareChain(4);
  await damageRows(hub, PREFIXES.feed);
  for (let allowed = 0; ; allowed += 1) {
    const node = hub.copy();
    const crashed = await interruptRepair(node, allowed);
    if (crashed === undefined) return expect(allowed).toBeGreaterThan(1);
    for (const one of [crashed, node.copy()]) await expectWhole(await one.open());
  }
});

it("waits for a partner if new damage hits an unfinished repair", async () => {
  const { hub } = await prepareChain(4);
  await damageRows(hub, PREFIXES.feed);
  await interruptRepair(hub, 0);
  await damageRows(hub, PREFIXES.unique);
  expect((await hub.copy().open()).db.status().damage).toBeDefined();
});

it("repairs a directory that the previous release has salvaged", async () => {
  const program = await unpackProgram();
  onTestFinished(() => rmSync(program, { recursive: true }));
  const { lmdb, replica } = await syncLibraryOf(program);
  const [hub, node] = [new EmbeddedNode("hub"), new EmbeddedNode("node")];
  const { library } = hub;
  for (const one of [hub, node]) {
    one.library = { openReplica: replica.openReplica, lmdbStorage: lmdb.lmdbStorage };
    await one.open();
  }
  await hub.fill("shared");
  await meet(node, hub);
  await node.fill("own");
  await node.disable("shared-7.");
  for (const one of [hub, node]) await Object.assign(one, { library }).open();
  expect(node.db.status().damage).toBeDefined();
  await meet(node, hub);
  expect(await hub.db.count()).toBe(40);
  await expectSameEntries(hub, node);
});

it("repairs a directory that version 0.7.0 has salvaged", async () => {
  const recorded = await useReleasedFolder("bc1cb67", "salvaged-nodes");
  const [hub, node] = [new EmbeddedNode("hub"), new EmbeddedNode("node")];
  for (const { name, directory } of [hub, node]) cpSync(join(recorded, name), directory, { recursive: true });
  await hub.open();
  expect((await node.open()).db.status().damage).toBeDefined();
  await meet(node, hub);
  expect(await hub.db.count()).toBe(40);
  await expectSameEntries(hub, node);
});

it("counts as repaired after random damage only if nothing is lost", {
  timeout: campaignTimeoutMs(CONCORDAT_REPAIR_TRIALS),
}, async () => {
  const { hub, expectWhole } = await prepareChain(100);
  const counts = { harmless: 0, repaired: 0, waiting: 0 };
  for (let trial = 0; trial < Number(CONCORDAT_REPAIR_TRIALS ?? 12); trial += 1) {
    const node = hub.copy();
    const harm = damageFile(node.directory, "database", false, Random.ofCase(Number(CONCORDAT_REPAIR_SEED), trial));
    try {
      const { salvagedAtMicros } = (await node.open()).db.status();
      const outcome = !node.isRepaired ? "waiting" : salvagedAtMicros ? "repaired" : "harmless";
      counts[outcome] += 1;
      if (outcome === "repaired") await expectWhole(node);
    } catch (cause) {
      throw new Error(`Trial ${trial} of CONCORDAT_REPAIR_SEED=${CONCORDAT_REPAIR_SEED} failed: ${harm}.`, { cause });
    }
    await node.db.close();
  }
  if (CONCORDAT_REPAIR_TRIALS) process.stdout.write(`${JSON.stringify(counts)}\n`);
});
