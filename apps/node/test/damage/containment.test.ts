import { defineKinds, liveRows, type Uuid, visitEntries } from "@concordat/replica";
import { outcomeOf } from "@concordat/replica/internal";
import { expect, it } from "vitest";
import { damageMetadata, editDatabase, flipBitIn, offsetsOf, removeChecksums } from "../testing/damaged-files.js";
import { CORRUPT, collect, DAY_MS, EmbeddedNode, expectSameEntries, meet, SHOP, until } from "./embedded-nodes.js";

it.each(["reopen", "manual"])("a damaged replica answers no reader, writer or partner (repair: %s)", async (repair) => {
  const hub = await new EmbeddedNode("hub").open();
  const partners = [await new EmbeddedNode("shop", {}, SHOP).open(), await new EmbeddedNode("full").open()];
  const [uuid] = (await hub.fill("shared")) as [Uuid];
  for (const partner of partners) await meet(partner, hub);
  await hub.fill("late");
  await hub.open();
  const token = hub.db.token();
  const waiting = collect(hub.db.changes()).catch((error: unknown) => error);
  flipBitIn(hub.directory, "shared-7.");
  await expect(hub.entries()).rejects.toMatchObject({ code: "store_corrupt" });
  expect(await waiting).toMatchObject(CORRUPT);
  if (repair === "manual") await hub.damage(damageMetadata);

  const { db } = hub;
  expect(db.status().damage?.repair).toBe(repair);
  expect((await db.verify()).problems).toHaveLength(1);
  const calls: (() => unknown)[] = [
    () => db.get(uuid),
    () => db.getMany([uuid]),
    () => db.lookup(uuid),
    () => db.list(),
    () => db.count(),
    () => db.query({}),
    () => collect(db.live({})),
    () => collect(db.entries()),
    () => collect(db.changes()),
    () => collect(db.backup()),
    () => db.conflicts(),
    () => db.history(),
    () => db.digest(),
    () => db.token(),
    () => db.waitFor(token),
    () => db.unsent(),
    () => db.waitUntilSent(),
    () => db.create({ area: "north" }),
    () => db.announce(),
    () => outcomeOf(db.purge()),
    () => db.compact(),
  ];
  for (const call of calls) await expect(async () => call(), String(call)).rejects.toMatchObject(CORRUPT);

  for (const partner of partners) {
    await partner.fill("sale", 1);
    hub.link(partner);
    partner.link(hub, { automaticRefresh: true });
    await until(() => partner.db.status().partners[0]?.message.includes("being refreshed"));
    expect(await outcomeOf(partner.db.refresh())).toMatchObject({ kind: "refused" });
    expect(await partner.db.count()).toBe(21);
    expect(await partner.db.unsent()).toMatchObject({ entries: 1 });
  }
  expect(db.status().damage?.repair).toBe(repair);
});

const kinds = defineKinds({ note: { text: { type: "string" } } });

/** Hides the last row of each page that contains `text`. */
const hideRowNear = ({ directory }: EmbeddedNode, text: string): void =>
  editDatabase(directory, (bytes) => {
    // This field of a page header is twice the number of rows.
    const fields = offsetsOf(bytes, text).map((at) => at - (at % 4_096) + 20);
    for (const at of fields) bytes.writeUInt16LE(bytes.readUInt16LE(at) - 2, at);
  });

const WHOLE_READS: Readonly<Record<string, (node: EmbeddedNode) => Promise<unknown>>> = {
  "a backup": ({ db }) => collect(db.backup()),
  "an export": ({ db }) => collect(visitEntries(db, { record: () => true, entry: () => undefined })),
  "a Parquet export": ({ db }) => collect(liveRows(db, "note").pages),
  "a compaction": ({ db }) => db.compact(),
  "a full copy": async (node) => {
    const other = await new EmbeddedNode("other").open();
    other.link(node);
    return other.db.refresh();
  },
};

it.each(Object.entries(WHOLE_READS))("%s fails if a page hides a row from the scan", async (_, read) => {
  const node = await new EmbeddedNode("node", { kinds }).open();
  await node.fill("entry", 300);
  await node.open();
  hideRowNear(node, "entry-150.");
  await expect(read(node)).rejects.toThrow();
  expect(node.db.status().damage).toBeDefined();
});

it("retention deletes no parent if a page hides one of its children", async () => {
  const kinds = defineKinds({
    order: { placedAt: { type: "date", ordered: true } },
    line: { order: { reference: "order", belongs: "cascade" }, text: { type: "string" } },
  });
  const archived: unknown[] = [];
  const archive = async (rows: readonly unknown[]) => archived.push(...rows);
  const retention = { order: { by: "placedAt", keepMs: DAY_MS, archive } };
  const node = await new EmbeddedNode("node", { kinds, retention }).open();
  await node.db.transact(async (transaction) => {
    const order = await transaction.create({ kind: "order", placedAt: new Date(0) });
    for (let at = 0; at < 300; at += 1) await transaction.create({ kind: "line", order, text: `line-${at}.` });
  });
  await node.open();
  hideRowNear(node, "line-150.");
  await node.db.runRetention({ includeRecent: true }).catch(() => undefined);
  expect(archived).toEqual([]);
  expect(node.db.status().damage).toBeDefined();
});

it("a supplier stops checking its file when the consumer of a copy has gone", async () => {
  const node = new EmbeddedNode("node", { chunk: { entriesMax: 1, bytesMax: 1_024 } });
  const checks: (AbortSignal | undefined)[] = [];
  node.wrap = (storage) => {
    const openStore = storage.openStore.bind(storage);
    storage.openStore = async (name) => {
      const store = await openStore(name);
      const check = (signal?: AbortSignal) => new Promise<void>(() => checks.push(signal));
      Object.assign(store.integrity ?? {}, { check });
      return store;
    };
    return storage;
  };
  await (await node.open()).fill("entry", 300);
  const other = await new EmbeddedNode("other").open();
  await other.fill("own", 1);
  other.link(node);
  expect(await outcomeOf(other.db.refresh())).toMatchObject({ kind: "would-discard" });
  await expect.poll(() => checks.map((signal) => signal?.aborted), { timeout: 10_000 }).toEqual([true]);
});

it("an undecodable entry in a file without checksums counts as damage, and is repaired", async () => {
  const hub = await new EmbeddedNode("hub").open();
  const node = await new EmbeddedNode("node").open();
  await hub.fill("shared");
  await meet(node, hub);
  await node.fill("own");
  await node.db.close();
  await removeChecksums(node.directory);
  await node.damage((directory) =>
    editDatabase(directory, (bytes) => {
      for (const at of offsetsOf(bytes, "shared-7.")) bytes.fill(0xff, at - 8, at);
    }),
  );
  await expect(node.entries()).rejects.toMatchObject(CORRUPT);
  await meet(await node.open(), hub);
  expect(await hub.db.count()).toBe(40);
  await expectSameEntries(hub, await node.open());
});

it("a site leaves a damaged hub for a healthy one", async () => {
  const [hub, other] = [await new EmbeddedNode("hub").open(), await new EmbeddedNode("other").open()];
  const shop = await new EmbeddedNode("shop", { switchAfterMs: 100 }, SHOP).open();
  await hub.fill("shared");
  for (const node of [other, shop]) await meet(node, hub);
  await shop.fill("sale");
  await hub.disable("shared-7.");
  for (const node of [hub, other]) {
    node.link(shop);
    shop.link(node, { automaticRefresh: true });
  }
  await until(async () => (await other.db.count()) === 40);
  await expectSameEntries(other, shop);
});
