import type { Uuid } from "@concordat/crdt";
import { DEFAULT_LIMITS } from "@concordat/protocol";
import { memoryStorage } from "@concordat/storage";
import { describe, expect, it } from "vitest";
import { outcomeOf } from "../api/failed-outcome.js";
import { actingAs, type Change, defineKinds, openReplica, REMOVE, type RecordedTransaction } from "../index.js";
import { backupOf, inPieces } from "../testing/backups.js";
import { actorsAt, DAY_MS, historyNodes, purgeAfter, writeAs } from "../testing/history-nodes.js";
import { exposedStorage, rawRows } from "../testing/raw-rows.js";
import { createEntries, heal, refreshFrom, restart, testNode } from "../testing/test-topology.js";

describe("the history setting", () => {
  it("history is disabled by default, so writes create no history records", async () => {
    const [a] = await historyNodes(1, { history: undefined });
    const committed = await a.replica.transact((tx) => tx.create({ title: "Tea" }), { by: "ann" });
    expect(committed).not.toHaveProperty("transactionId");
    expect(a.replica.status()).not.toHaveProperty("history");
    expect(await a.replica.digest()).toMatchObject({ liveEntries: 1, tombstones: 0 });
    await expect(a.replica.revert({ by: "app" })).rejects.toMatchObject({ code: "history_off" });
  });

  it("the history setting replicates to other nodes on their next pull", async () => {
    const [a, b] = await historyNodes(2, { history: undefined });
    await a.replica.setHistory({ enabled: true, bytesMax: 5_000_000 });
    await heal([a, b]);
    await b.replica.create({ title: "Tea" });
    expect(b.replica.status().history).toMatchObject({ enabled: true, bytesMax: 5_000_000, records: 1 });
    await b.replica.setHistory({ enabled: false });
    await heal([a, b]);
    await a.replica.create({ title: "Coffee" });
    expect(a.replica.status().history).toMatchObject({ enabled: false, bytesMax: 5_000_000, records: 1 });
  });

  it("an operator's history setting is kept when a node restarts with an unchanged `history` option", async () => {
    const [a] = await historyNodes(1);
    await a.replica.setHistory({ enabled: false });
    await restart(a);
    expect(a.replica.status().history?.enabled).toBe(false);
    await restart(a, { history: { bytesMax: 1_000_000 } });
    expect(a.replica.status().history).toMatchObject({ enabled: true, bytesMax: 1_000_000 });
  });

  it("a node adopts the history setting of the cluster that it joins", async () => {
    const [recording] = await historyNodes(1);
    const [plain] = await historyNodes(1, { history: undefined });
    const [joining] = await historyNodes(1, { history: undefined });
    await joining.replica.setHistory({ enabled: true });
    await refreshFrom(joining, plain);
    expect(joining.replica.status().history).toBeUndefined();
    await refreshFrom(joining, recording, { discardLocalChanges: true });
    expect(joining.replica.status().history?.enabled).toBe(true);
  });

  it("rejects invalid history settings", async () => {
    const [a] = await historyNodes(1);
    for (const settings of [{ enabled: "no" }, { bytesMax: 0 }, { excludedKinds: "reading" }, { on: true }, true])
      await expect(a.replica.setHistory(settings as never)).rejects.toMatchObject({ code: "invalid_argument" });
    await expect(testNode("b", { history: "yes" as never })).rejects.toMatchObject({ code: "invalid_argument" });
  });
});

describe("the list of transactions", () => {
  it("every node's history shows who changed what, with the values before and after", async () => {
    const [a, b] = await historyNodes(2);
    const first = { price: 480, tags: ["new", "tea"], settings: { size: "s", colour: "red" }, hits: 3 };
    const tea = await a.replica.create(first);
    const changes = {
      price: 0,
      tags: { add: ["sale"], remove: ["new"] },
      settings: { set: { size: "m" } },
      hits: { increment: 2 },
    };
    await writeAs(a, "ann", (tx) => tx.modify(tea, changes));
    await writeAs(a, "job", (tx) => tx.delete(tea));
    await heal([a, b]);
    const { transactions } = await b.replica.history({ entry: tea, oldestFirst: true });
    const last = { price: 0, tags: ["tea", "sale"], settings: { size: "m", colour: "red" }, hits: 5 };
    expect(transactions.map(({ by, entries: [one] }) => [by, one?.action, one?.before, one?.after])).toEqual([
      ["app", "created", {}, first],
      [
        "app ann",
        "changed",
        { price: 480, tags: ["new"], settings: { size: "s" }, hits: 3 },
        { price: 0, tags: ["sale"], settings: { size: "m" }, hits: 5 },
      ],
      ["app job", "deleted", last, {}],
    ]);
    expect(transactions[1]?.summary).toEqual({
      created: 0,
      changed: 1,
      deleted: 0,
      attributes: ["hits", "price", "settings", "tags"],
    });
    expect(await b.replica.history()).toEqual(await a.replica.history());
    expect((await b.replica.history()).transactions).toEqual(transactions.toReversed());
  });

  it("the history can be filtered by actor (whole words), time and ID, and paginated in both directions", async () => {
    const [a] = await historyNodes(1);
    const tea = await a.replica.create({ price: 0 });
    const ids: string[] = [];
    for (const by of ["job", "job-2", "job nightly", "ann"]) {
      a.clock.advance(3_600_000);
      ids.push(await writeAs(a, by, (tx) => tx.modify(tea, { by })));
    }
    const idsOf = async (options: object) => (await a.replica.history(options)).transactions.map(({ id }) => id);
    const all = (await a.replica.history({ oldestFirst: true })).transactions;
    expect(await idsOf({ by: "app job" })).toEqual([ids[2], ids[0]]);
    expect(await idsOf({ since: all[2]?.changeId, until: new Date((all[3]?.changeId.ts ?? 0) / 1_000) })).toEqual([
      ids[2],
      ids[1],
    ]);
    expect(await idsOf({ transactions: [all[3]?.shortId, ids[0]] })).toEqual([ids[2], ids[0]]);
    for (const options of [{}, { entry: tea }, { oldestFirst: true }, { entry: tea, oldestFirst: true }]) {
      const paged: string[] = [];
      let after: string | undefined;
      do {
        const page = await a.replica.history({ ...options, limit: 2, after });
        paged.push(...page.transactions.map(({ id }) => id));
        after = page.next;
      } while (after);
      expect(paged).toEqual(await idsOf(options));
      expect(paged).toHaveLength(5);
    }
  });

  it("rejects invalid history filters, and an abbreviated ID that matches two transactions", async () => {
    const [a] = await historyNodes(1);
    for (const options of [
      { since: 5 },
      { until: new Date("x") },
      { by: "" },
      { after: "x" },
      { transactions: ["x"] },
      { entriesMax: -1 },
      { uuid: "x" },
    ])
      await expect(a.replica.history(options as never)).rejects.toMatchObject({ code: "invalid_argument" });
    await expect(a.replica.history({ transactions: ["0123abcd"] })).rejects.toMatchObject({
      code: "transaction_not_found",
    });
    for (const title of ["Tea", "Coffee"]) {
      a.clock.micros += 2 ** 32;
      await a.replica.create({ title });
    }
    const [{ shortId }] = (await a.replica.history()).transactions as [RecordedTransaction];
    await expect(a.replica.history({ transactions: [shortId] })).rejects.toThrow(
      /Several transactions have the short ID/,
    );
  });

  it("a caller can append to a transaction's actor name, but cannot replace it", async () => {
    const [a] = await historyNodes(1);
    const token = actingAs(a.replica, "token shop");
    await token.create({ title: "Tea" });
    await token.transact((tx) => tx.create({ title: "Coffee" }), { by: "token admin" });
    await actingAs(token, "till 3").create({ title: "Milk" });
    expect(await actorsAt(a)).toEqual(["token shop", "token shop token admin", "token shop till 3"]);
    await expect(token.transact(() => 0, { by: "ann\nbob" })).rejects.toMatchObject({ code: "invalid_argument" });
  });

  it("a large transaction appears once in the history, and can be found through any of its entries", async () => {
    const [a] = await historyNodes(1, { limits: { ...DEFAULT_LIMITS, entryBytesMax: 2_048 } });
    const uuids = await createEntries(a, 200);
    const { transactions } = await a.replica.history({ entriesMax: 3 });
    expect(a.replica.status().history?.records).toBeGreaterThan(8);
    expect(transactions).toMatchObject([{ summary: { created: 200 }, entries: { length: 3 } }]);
    for (const entry of uuids) expect((await a.replica.history({ entry })).transactions).toHaveLength(1);
  });

  it("the history stores and replicates values that are too large for one record", async () => {
    const [a, b] = await historyNodes(2, { limits: { ...DEFAULT_LIMITS, entryBytesMax: 8_192 } });
    const [before, after] = ["a".repeat(8_000), "b".repeat(8_000)];
    const page = await a.replica.create({ text: before });
    const id = await writeAs(a, "job", (tx) => tx.modify(page, { text: after }));
    await heal([a, b]);
    await b.replica.revert({ transactions: [id] });
    await heal([a, b]);
    expect((await a.replica.get(page))?.attributes).toEqual({ text: before });
  });

  it("followHistory yields local and replicated transactions, even across a refresh", async () => {
    const [a, b] = await historyNodes(2);
    await writeAs(a, "earlier", (tx) => tx.create({}));
    const following = a.replica.followHistory({ since: new Date(0) })[Symbol.asyncIterator]();
    const onlyNew = a.replica.followHistory({ by: "app bob" })[Symbol.asyncIterator]();
    await writeAs(a, "ann", (tx) => tx.create({}));
    await heal([a, b]);
    await writeAs(b, "bob", (tx) => Promise.all(Array.from({ length: 600 }, () => tx.create({}))));
    await heal([a, b]);
    const next = async () => (await following.next()).value;
    expect([(await next()).by, (await next()).by]).toEqual(["app earlier", "app ann"]);
    expect(await next()).toMatchObject({ by: "app bob", summary: { created: 600 } });
    expect((await onlyNew.next()).value).toMatchObject({ by: "app bob" });
    await writeAs(b, "later", (tx) => tx.create({}));
    await refreshFrom(a, b);
    expect([(await next()).kind, (await next()).by]).toEqual(["gap", "app later"]);
    const waiting = following.next();
    await following.return?.();
    expect((await waiting).done).toBe(true);
  });

  it("deletedEntries lists the entries that are still deleted, with their last values", async () => {
    const [a] = await historyNodes(1);
    const uuids = await createEntries(a, 4);
    await writeAs(a, "job", (tx) => Promise.all(uuids.map((uuid) => tx.delete(uuid))));
    await a.replica.create({}, { uuid: uuids[1], again: true });
    const first = await a.replica.deletedEntries({ limit: 2 });
    const second = await a.replica.deletedEntries({ limit: 2, after: first.next });
    expect(
      [...first.entries, ...second.entries].map(({ attributes, deletion }) => [attributes.title, deletion.by]),
    ).toEqual([0, 2, 3].map((index) => [`entry ${index}`, "app job"]));
    expect(second.next).toBeUndefined();
  });

  it("a conflict resolution is recorded in the history, and can be reverted", async () => {
    const [a, b] = await historyNodes(2);
    const tea = await a.replica.create({ price: 480 });
    await heal([a, b]);
    await a.replica.modify(tea, { price: 1 });
    b.clock.advance(1);
    await b.replica.modify(tea, { price: 2 });
    await heal([a, b]);
    const [conflict] = (await a.replica.conflicts()).conflicts;
    const { transactionId = "" } = await a.replica.resolveConflict(
      conflict?.id ?? "",
      { action: "keep-loser" },
      { by: "ann" },
    );
    expect((await a.replica.history({ limit: 1 })).transactions).toMatchObject([
      {
        id: transactionId,
        by: "app ann",
        resolvesConflict: true,
        entries: [{ before: { price: 2 }, after: { price: 1 } }],
      },
    ]);
    await a.replica.revert({ transactions: [transactionId] });
    expect((await a.replica.get(tea))?.attributes).toEqual({ price: 2 });
  });
});

describe("a point-in-time read", () => {
  it("a point-in-time read returns the values at that time, and nothing before creation or after deletion", async () => {
    const [a] = await historyNodes(1);
    const moment = () => {
      a.clock.advance(1_000);
      const at = new Date(a.clock.micros / 1_000);
      a.clock.advance(1_000);
      return { at };
    };
    const unborn = moment();
    const tea = await a.replica.create({ price: 480, tags: ["new"], hits: 3 });
    const created = moment();
    await a.replica.modify(tea, { price: REMOVE, tags: ["old"], hits: { increment: 4 }, note: "x" });
    const changed = moment();
    await a.replica.delete(tea);
    expect(await a.replica.lookup(tea, unborn)).toEqual({ kind: "absent", isComplete: true });
    expect(await a.replica.get(tea, created)).toEqual({
      uuid: tea,
      attributes: { price: 480, tags: ["new"], hits: 3 },
      isComplete: true,
    });
    expect((await a.replica.get(tea, changed))?.attributes).toEqual({ tags: ["old"], hits: 7, note: "x" });
    expect(await a.replica.get(tea, moment())).toBeUndefined();
  });

  it("a point-in-time read is marked as incomplete if a later change has no history record", async () => {
    const [a] = await historyNodes(1, { history: undefined });
    const { result: tea, changeId: created = { ts: 0 } } = await a.replica.transact((tx) => tx.create({ price: 1 }));
    const { changeId: unrecorded = { ts: 0 } } = await a.replica.transact((tx) => tx.modify(tea, { price: 2 }));
    await a.replica.setHistory({ enabled: true });
    await a.replica.modify(tea, { price: 3 });
    expect(await a.replica.get(tea, { at: created })).toMatchObject({ isComplete: false });
    expect(await a.replica.get(tea, { at: unrecorded })).toMatchObject({ attributes: { price: 2 }, isComplete: true });
  });
});

describe("kinds", () => {
  const kinds = defineKinds({
    user: {
      name: { type: "string", stored: "n" },
      born: { type: "date" },
      role: { type: "string", default: "guest" },
      password: { type: "string", history: false },
    },
    reading: { value: { type: "number" } },
  });

  it("a kind's history is typed, and uses the declared attribute names", async () => {
    const db = await openReplica({ storage: memoryStorage(), kinds, history: true });
    const { user, reading } = actingAs(db, "ui ann").kinds;
    const ada = await user.create({ name: "Ada", born: new Date(5) });
    await user.modify(ada, { name: "Ada L." });
    await user.delete(ada);
    const { transactions } = await user.history(ada, { oldestFirst: true });
    const names: (string | undefined)[] = transactions.map(({ entries }) => entries[0]?.after.name);
    expect(names).toEqual(["Ada", "Ada L.", undefined]);
    const at = transactions[0]?.changeId ?? { ts: 0 };
    expect((await user.get(ada, { at }))?.attributes).toEqual({ name: "Ada", born: new Date(5), role: "guest" });
    expect((await user.deletedEntries()).entries).toMatchObject([
      { attributes: { name: "Ada L." }, deletion: { by: "ui ann" } },
    ]);
    expect([await reading.get(ada, { at }), (await reading.history(ada)).transactions]).toEqual([undefined, []]);
    await db.close();
  });

  it("the history omits secrets and excluded kinds, even on a node that does not declare them", async () => {
    const [a] = await historyNodes(1, { attributes: {}, kinds, history: { excludedKinds: ["reading"] } });
    const storage = exposedStorage();
    const b = await testNode("b", { storage, attributes: {} });
    await refreshFrom(b, a);
    await heal([a, b]);
    const ada = await b.replica.create({ kind: "user", n: "Ada", password: "first secret" });
    await b.replica.modify(ada, { password: "second secret" });
    const id = await writeAs(b, "job", (tx) => tx.modify(ada, { n: "?", password: "third secret" }));
    await b.replica.modify(await b.replica.create({ kind: "reading", value: 1 }), { value: 2 });
    expect(await actorsAt(b)).toEqual(["app", "app job"]);
    await b.replica.revert({ transactions: [id] });
    await b.replica.revert({ transactions: [await writeAs(b, "job", (tx) => tx.delete(ada))] });
    expect((await b.replica.get(ada))?.attributes).toEqual({ kind: "user", n: "Ada", password: "third secret" });
    const stored = Buffer.concat((await rawRows(storage.store)).e.map(({ value }) => value));
    expect([stored.includes("first secret"), stored.includes("second secret")]).toEqual([false, false]);
    expect(JSON.stringify(await b.replica.history())).not.toContain("secret");
    await b.replica.close();
  });
});

describe("records", () => {
  it("history records are excluded from lists, counts, the change feed and the unsent count", async () => {
    const [a] = await historyNodes(1);
    const feed = a.replica.changes()[Symbol.asyncIterator]();
    const last = "ffffffff-ffff-ffff-ffff-ffffffffffff" as Uuid;
    const uuids = [await a.replica.create({}), await a.replica.create({}, { uuid: last })];
    expect([(await feed.next()).value, (await feed.next()).value].map(({ uuid }: Change) => uuid)).toEqual(uuids);
    expect((await a.replica.list()).entries.map(({ uuid }) => uuid)).toEqual(uuids);
    expect((await a.replica.query({ reverse: true })).entries.map(({ uuid }) => uuid)).toEqual(uuids.toReversed());
    expect(a.replica.status()).toMatchObject({ totals: { liveEntries: 2, tombstones: 0 }, history: { records: 2 } });
    expect((await a.replica.unsent()).entries).toBe(2);
  });

  it("an entry is still visible if its UUID falls in the range that history records use", async () => {
    const [a] = await historyNodes(1);
    const uuid = await a.replica.create({ title: "Tea" }, { uuid: "ffffffff-0010-4000-8000-000000000001" as Uuid });
    await a.replica.modify(uuid, { title: "Coffee" });
    expect((await a.replica.list()).entries).toMatchObject([{ uuid }]);
    expect((await a.replica.history()).transactions).toHaveLength(2);
  });

  it("history records expire without causing replication lag or resetting change feed readers", async () => {
    const [a] = await historyNodes(1);
    const tea = await a.replica.create({ price: 1 });
    await a.replica.modify(tea, { price: 2 });
    await purgeAfter([a], 8 * DAY_MS);
    expect(a.replica.status().history).toMatchObject({ records: 0, bytes: 0 });
    expect([...a.replica.ruv().values()].map(({ purged }) => purged)).toEqual([0]);
    const feed = a.replica.changes()[Symbol.asyncIterator]();
    await a.replica.modify(tea, { price: 3 });
    await a.replica.setHistory({ bytesMax: 1 });
    await a.replica.purge();
    expect([a.replica.status().history?.records, (await feed.next()).value.kind]).toEqual([0, "put"]);
  });

  it("history records retain no data about a deleted person once the deletion is purged", async () => {
    const storage = exposedStorage();
    const [a] = await historyNodes(1, { storage });
    const erika = await a.replica.create({ name: "Erika Mustermann", tags: ["Erika's tag"] });
    await a.replica.modify(erika, { name: "Erika Musterfrau", tags: [] });
    await a.replica.revert({ transactions: [await writeAs(a, "job", (tx) => tx.delete(erika))] });
    await a.replica.delete(erika);
    await purgeAfter([a], 8 * DAY_MS);
    const rows = await rawRows(storage.store);
    expect([rows.e, rows.m.filter(({ key }) => key[1] === "~".charCodeAt(0))]).toEqual([[], []]);
  });

  it("history records expire when a partner purges deletions, even if an earlier refresh undid a deletion", async () => {
    const [a, b] = await historyNodes(2, { onDiscard: async () => {} });
    const [erika, other] = (await createEntries(a, 2)) as [Uuid, Uuid];
    await heal([a, b]);
    await b.replica.delete(other);
    expect(await refreshFrom(b, a, { localDeletions: "undo" })).toMatchObject({ kind: "refreshed" });
    a.clock.advance(1_000);
    await a.replica.delete(erika);
    for (const { clock } of [a, b]) clock.micros += 8 * DAY_MS * 1_000;
    await heal([a, b]);
    await a.replica.purge();
    await writeAs(a, "later", (tx) => tx.create({}));
    await heal([a, b]);
    expect([await actorsAt(a), await actorsAt(b)]).toEqual([["app later"], ["app later"]]);
  });

  it("the oldest history records are trimmed when the size limit is exceeded, without waiting for a purge", async () => {
    const [a] = await historyNodes(1, { history: { bytesMax: 2_000 } });
    const tea = await a.replica.create({ price: 0 });
    for (let price = 1; price <= 100; price += 1) await a.replica.modify(tea, { price });
    expect(a.replica.status().history?.bytes).toBeLessThan(2_500);
    await a.replica.purge();
    const { bytes = 0, records = 0 } = a.replica.status().history ?? {};
    expect([bytes > 1_800, bytes <= 2_000]).toEqual([true, true]);
    const prices = (await a.replica.history()).transactions.map(({ entries }) => entries[0]?.after.price);
    expect(prices).toEqual(Array.from({ length: records }, (_, at) => 100 - at));
  });

  it("history records survive a refresh, a restore and a compaction, and are not reported as discarded", async () => {
    const [a, b] = await historyNodes(2);
    const tea = await a.replica.create({ price: 480 });
    await writeAs(a, "job", (tx) => tx.modify(tea, { price: 0 }));
    const backup = await backupOf(a);
    await refreshFrom(b, a);
    await b.replica.compact();
    await a.replica.modify(tea, { note: "after the backup" });
    expect(await outcomeOf(a.replica.restore({ backup: inPieces(backup) }))).toMatchObject({
      kind: "would-discard",
      entries: 1,
    });
    expect(await a.replica.restore({ backup: inPieces(backup), discardLocalChanges: true })).toMatchObject({
      discarded: 1,
    });
    for (const node of [a, b]) expect(await actorsAt(node, { entry: tea })).toEqual(["app", "app job"]);
  });

  it("reading one entry's history does not read the records of other entries", async () => {
    const storage = exposedStorage();
    const [a] = await historyNodes(1, { storage });
    const [tea, other] = (await createEntries(a, 2)) as [Uuid, Uuid];
    await a.replica.modify(tea, { price: 1 });
    const rowsRead = async (read: () => Promise<unknown>): Promise<number> => {
      const { store } = storage;
      const original = store.snapshot.bind(store);
      let rows = 0;
      store.snapshot = async () => {
        const snapshot = await original();
        return {
          getMany: (keys) => {
            rows += keys.length;
            return snapshot.getMany(keys);
          },
          scan: async (range, limits) => {
            const page = await snapshot.scan(range, limits);
            rows += page.rows.length;
            return page;
          },
          close: () => snapshot.close(),
        };
      };
      await read();
      store.snapshot = original;
      return rows;
    };
    const reads = [() => a.replica.history({ entry: tea }), () => a.replica.list()];
    const amongFew = [await rowsRead(reads[0] as never), await rowsRead(reads[1] as never)];
    await Promise.all(Array.from({ length: 500 }, (_, price) => a.replica.modify(other, { price })));
    expect([await rowsRead(reads[0] as never), await rowsRead(reads[1] as never)]).toEqual(amongFew);
  });

  it("the history index is rebuilt after another version writes to the database, and verify detects a missing row", async () => {
    const storage = exposedStorage();
    const [a] = await historyNodes(1, { storage });
    const tea = await a.replica.create({ price: 480 });
    await writeAs(a, "job", (tx) => tx.modify(tea, { price: 0 }));
    const { m } = await rawRows(storage.store);
    const remove = (prefix: string) =>
      storage.store.commit({
        operations: m
          .filter(({ key }) => Buffer.from(key).includes(prefix))
          .map(({ key }) => ({ key, value: undefined })),
      });
    await remove("m~");
    expect((await a.replica.verify()).problems).toEqual([expect.stringMatching(/lacks 1 of its mention rows/)]);
    await remove("mhistory");
    await restart(a);
    expect(await actorsAt(a, { entry: tea })).toEqual(["app", "app job"]);
  });
});

// The server UUIDs break the tie, so each node takes both roles.
it.each([0, 1])(
  "reads and reverts ignore a write to a deleted entry in the microsecond of its recreation (%i)",
  async (role) => {
    const [first, second] = await historyNodes(2);
    const [a, b] = role === 0 ? [first, second] : [second, first];
    const uuid = await a.replica.create({ title: "Tea" });
    await heal([a, b]);
    await a.replica.delete(uuid);
    a.clock.advance(1_000);
    b.clock.micros = a.clock.micros;
    await a.replica.create({ title: "Coffee" }, { uuid, again: true });
    await b.replica.modify(uuid, { title: "Green tea" });
    await heal([a, b]);
    expect((await a.replica.get(uuid))?.attributes).toEqual({ title: "Coffee" });

    const at = await a.replica.announce();
    await writeAs(a, "job", (tx) => tx.modify(uuid, { title: "Wrong" }));
    expect.soft((await a.replica.get(uuid, { at }))?.attributes).toEqual({ title: "Coffee" });
    await a.replica.revert({ by: "app job" });
    expect((await a.replica.get(uuid))?.attributes).toEqual({ title: "Coffee" });
  },
);
