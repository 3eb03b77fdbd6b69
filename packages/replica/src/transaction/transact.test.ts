import { parseUuid, type Uuid } from "@concordat/crdt";
import { DEFAULT_LIMITS } from "@concordat/protocol";
import { type FaultPlan, faultyStorage, memoryStorage } from "@concordat/storage";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { Committed, Transaction } from "../index.js";
import { Gate } from "../testing/gate.js";
import { gatedReads } from "../testing/gated-reads.js";
import { closeAll, expectSound, restart, type TestNode, testNode } from "../testing/test-topology.js";

const ABSENT = "22222222-2222-4222-8222-222222222222" as Uuid;

let node: TestNode;
/** The number of commits since the node was opened. */
let commits: number;
let fault: FaultPlan;

beforeEach(async () => {
  fault = () => undefined;
  const storage = faultyStorage(memoryStorage(), (call) => {
    if (call.operation === "commit") commits += 1;
    return fault(call);
  });
  commits = 0;
  node = await testNode("a", { storage });
  commits = 0;
});

afterEach(async () => {
  fault = () => undefined;
  await expectSound([node]);
  await closeAll([node]);
});

const rejectedWith = (code: string) => expect.objectContaining({ code });

describe("a transaction", () => {
  test("all writes of a transaction share one change ID", async () => {
    const before = node.replica.ruv().get(node.replica.serverUuid)?.seen ?? 0;
    const { result, changeId } = await node.replica.transact(async (transaction) => {
      const first = await transaction.create({ title: "first" });
      const second = await transaction.create({ title: "second" });
      await transaction.modify(first, { title: "first, again" });
      return { first, second, changeId: transaction.changeId };
    });
    expect(changeId).toEqual(result.changeId);
    expect(commits).toBe(1);
    for (const uuid of [result.first, result.second]) {
      expect(await node.replica.get(uuid)).toMatchObject({ createdAt: changeId, modifiedAt: changeId });
    }
    expect(changeId?.ts).toBeGreaterThan(before);
    expect(node.replica.ruv().get(node.replica.serverUuid)).toMatchObject({
      seen: changeId?.ts,
      lineage: { at: changeId?.ts },
    });
  });

  test("a transaction is rolled back when its callback throws", async () => {
    const uuid = await node.replica.create({ title: "before" });
    const digest = await node.replica.digest();
    const thrown = new Error("changed my mind");
    const undone = node.replica.transact(async (transaction) => {
      await transaction.modify(uuid, { title: "after" });
      await transaction.create({ title: "new" });
      throw thrown;
    });
    await expect(undone).rejects.toBe(thrown);
    expect(await node.replica.digest()).toEqual(digest);
    expect(commits).toBe(1);
  });

  test("a transaction is rolled back when one of its operations is rejected", async () => {
    const undone = node.replica.transact(async (transaction) => {
      await transaction.create({ title: "good" });
      await transaction.modify(ABSENT, { title: "nowhere" });
    });
    await expect(undone).rejects.toEqual(rejectedWith("entry_not_found"));
    expect(node.replica.status().totals.liveEntries).toBe(0);
  });

  test("a transaction reads its own writes, which become visible to other readers only once they are durable", async () => {
    const uuid = await node.replica.create({ title: "before" });
    await node.replica.transact(async (transaction) => {
      await transaction.modify(uuid, { title: "after" });
      expect((await transaction.get(uuid))?.attributes).toEqual({ title: "after" });
      expect((await node.replica.get(uuid))?.attributes).toEqual({ title: "before" });
      await transaction.delete(uuid);
      expect(await transaction.lookup(uuid)).toEqual({ kind: "tombstone", deletedAt: transaction.changeId });
      expect(await transaction.get(uuid)).toBeUndefined();
    });
    expect((await node.replica.lookup(uuid)).kind).toBe("tombstone");
  });

  test("a transaction returns the version that the entry will have after the commit", async () => {
    const uuid = await node.replica.create({ b: 1, tags: ["z"] });
    const { result } = await node.replica.transact(async (transaction) => {
      await transaction.modify(uuid, { a: 1, tags: { add: ["a"] }, settings: { set: { z: 1, b: 2 } } });
      return (await transaction.get(uuid))?.version;
    });
    expect((await node.replica.get(uuid))?.version).toBe(result);
  });

  test("concurrent operations on one entry within a transaction do not overwrite each other", async () => {
    const { result } = await node.replica.transact(async (transaction) => {
      const uuid = await transaction.create({});
      await Promise.all([transaction.modify(uuid, { a: 1 }), transaction.modify(uuid, { b: 2 })]);
      return uuid;
    });
    const stored = await node.replica.transact((transaction) =>
      Promise.all([transaction.modify(result, { c: 3 }), transaction.modify(result, { d: 4 })]),
    );
    expect(stored.changeId).toBeDefined();
    expect((await node.replica.get(result))?.attributes).toEqual({ a: 1, b: 2, c: 3, d: 4 });
  });

  test("a transaction that does not await its operations is rejected", async () => {
    const uuid = await node.replica.create({ title: "before" });
    const careless = node.replica.transact((transaction) => {
      void transaction.modify(uuid, { title: "after" });
    });
    await expect(careless).rejects.toEqual(rejectedWith("invalid_change"));
    expect((await node.replica.get(uuid))?.attributes).toEqual({ title: "before" });
  });

  test("a transaction cannot be used after it has ended", async () => {
    let kept: Transaction | undefined;
    await node.replica.transact((transaction) => {
      kept = transaction;
    });
    await expect(kept?.create({ title: "late" })).rejects.toEqual(rejectedWith("invalid_change"));
  });
});

describe("a rejected transaction", () => {
  test("each invalid operation is rejected with its own error code", async () => {
    const live = await node.replica.create({ title: "live" });
    const gone = await node.replica.create({ title: "gone" });
    await node.replica.delete(gone);
    const { replica } = node;
    await expect(replica.create({}, { uuid: live })).rejects.toEqual(rejectedWith("entry_exists"));
    await expect(replica.create({}, { uuid: gone })).rejects.toEqual(rejectedWith("entry_deleted"));
    await expect(replica.modify(ABSENT, {})).rejects.toEqual(rejectedWith("entry_not_found"));
    await expect(replica.modify(gone, {})).rejects.toEqual(rejectedWith("entry_deleted"));
    await expect(replica.delete(ABSENT)).rejects.toEqual(rejectedWith("entry_not_found"));
    await expect(replica.delete(gone)).rejects.toEqual(rejectedWith("entry_deleted"));
    await expect(replica.transact((transaction) => transaction.put(gone, {}))).rejects.toEqual(
      rejectedWith("entry_deleted"),
    );
  });

  test("rejects a write that expects a different version of the entry", async () => {
    const uuid = await node.replica.create({ title: "first" });
    const { version = "" } = (await node.replica.get(uuid)) ?? {};
    const stale = { ifVersion: "0123456789abcdef" };
    const { replica } = node;
    await expect(replica.modify(uuid, { title: "x" }, stale)).rejects.toEqual(rejectedWith("version_mismatch"));
    await expect(replica.delete(uuid, stale)).rejects.toEqual(rejectedWith("version_mismatch"));
    const put = (target: Uuid): Promise<Committed<string>> =>
      replica.transact((transaction) => transaction.put(target, {}, stale));
    await expect(put(uuid)).rejects.toEqual(rejectedWith("version_mismatch"));
    await expect(put(ABSENT)).rejects.toEqual(rejectedWith("version_mismatch"));
    await replica.modify(uuid, { title: "second" }, { ifVersion: version });
    await expect(replica.modify(uuid, { title: "third" }, { ifVersion: version })).rejects.toEqual(
      rejectedWith("version_mismatch"),
    );
  });

  test("rejects a write that exceeds the entry size limit", async () => {
    const limits = { ...DEFAULT_LIMITS, entryBytesMax: 1_000 };
    await restart(node, { limits });
    const large = node.replica.transact(async (transaction) => {
      await transaction.create({ title: "small" });
      await transaction.create({ text: "x".repeat(1_000) });
    });
    await expect(large).rejects.toEqual(rejectedWith("entry_too_large"));
    expect(node.replica.status().totals.liveEntries).toBe(0);
    await node.replica.create({ text: "x".repeat(900) });
  });

  test("rejects attribute names and values that the data model does not allow", async () => {
    const { replica } = node;
    const refused: Record<string, unknown>[] = [
      { "": 1 },
      { ["n".repeat(256)]: 1 },
      { "\ud800": 1 },
      { title: null },
      { title: Number.NaN },
      { title: new Date(Number.NaN) },
      { title: "\udc00" },
      { hits: 1.5 },
      { hits: "many" },
      { tags: "no array" },
      { settings: [] },
      { settings: { "\ud800": 1 } },
    ];
    for (const attributes of refused) {
      await expect(replica.create(attributes as never), JSON.stringify(attributes)).rejects.toEqual(
        rejectedWith("invalid_change"),
      );
    }
    expect(replica.status().totals.liveEntries).toBe(0);
    await replica.create({ ["é".repeat(127)]: "fits" });
  });

  test("rejects a change that does not match the merge type", async () => {
    const { replica } = node;
    const uuid = await replica.create({});
    const refused: Record<string, unknown>[] = [
      { title: { add: [1] } },
      { hits: { increment: Number.MAX_SAFE_INTEGER + 1 } },
      { tags: { add: "no array" } },
      { tags: { add: [undefined] } },
      { settings: { remove: [1] } },
      { settings: { set: { "\ud800": 1 } } },
    ];
    for (const changes of refused) {
      await expect(replica.modify(uuid, changes as never), JSON.stringify(changes)).rejects.toEqual(
        rejectedWith("invalid_change"),
      );
    }
    expect((await replica.get(uuid))?.attributes).toEqual({});
  });

  test("rejects a transaction after the replica was closed", async () => {
    await node.replica.close();
    await expect(node.replica.create({})).rejects.toEqual(rejectedWith("closed"));
    await restart(node);
  });
});

describe("a write that changes nothing", () => {
  test("a no-op write does not consume a change ID or create a commit", async () => {
    const uuid = await node.replica.create({ title: "as it is", tags: ["a"], settings: { k: 1 }, hits: 2 });
    const before = { digest: await node.replica.digest(), ruv: node.replica.ruv() };
    commits = 0;
    const nothing: ((transaction: Transaction) => unknown)[] = [
      () => "read only",
      (transaction) => transaction.get(uuid),
      (transaction) => transaction.modify(uuid, {}),
      (transaction) => transaction.modify(uuid, { title: "as it is" }, { seen: { title: "as it is" } }),
      (transaction) => transaction.modify(uuid, { tags: { add: [], remove: [] } }),
      (transaction) => transaction.modify(uuid, { tags: ["a"] }),
      (transaction) => transaction.modify(uuid, { settings: { k: 1 } }),
      (transaction) => transaction.modify(uuid, { hits: { increment: 0 } }),
      (transaction) => transaction.modify(uuid, { hits: 2, tags: ["a"] }),
      (transaction) => transaction.put(uuid, { title: "as it is", tags: ["a"], settings: { k: 1 }, hits: 2 }),
    ];
    for (const work of nothing) expect((await node.replica.transact(work)).changeId).toBeUndefined();
    expect(commits).toBe(0);
    expect({ digest: await node.replica.digest(), ruv: node.replica.ruv() }).toEqual(before);
  });
});

describe("queued transactions", () => {
  test("queued transactions share commits, but each receives its own change ID in call order", async () => {
    const all = await Promise.all(
      Array.from({ length: 600 }, (_, index) => node.replica.transact((transaction) => transaction.create({ index }))),
    );
    // The first commit contains only the transactions that were queued when it began, and at most 256 transactions
    // share a commit.
    expect(commits).toBeLessThanOrEqual(4);
    const times = all.map(({ changeId }) => changeId?.ts ?? 0);
    expect(new Set(times).size).toBe(600);
    expect(times).toEqual(times.toSorted((left, right) => left - right));
    const entries = await node.replica.getMany(all.map(({ result }) => result));
    expect(entries.map((entry) => entry?.attributes.index)).toEqual(all.map((_, index) => index));
  });

  test("queued transactions see the writes of earlier ones", async () => {
    const uuid = await node.replica.create({ hits: 0 });
    await Promise.all(
      Array.from({ length: 50 }, () => node.replica.transact((t) => t.modify(uuid, { hits: { increment: 1 } }))),
    );
    expect((await node.replica.get(uuid))?.attributes).toEqual({ hits: 50 });
  });

  test("queued transactions succeed even if one of them fails", async () => {
    const settled = await Promise.allSettled(
      Array.from({ length: 30 }, (_, index) =>
        node.replica.transact(async (transaction) => {
          const uuid = await transaction.create({ index });
          if (index % 3 === 0) throw new Error(`no ${index}`);
          if (index % 3 === 1) await Promise.all([transaction.delete(ABSENT), transaction.get(uuid)]);
        }),
      ),
    );
    expect(settled.map(({ status }) => status === "fulfilled")).toEqual(
      Array.from({ length: 30 }, (_, index) => index % 3 === 2),
    );
    const { entries } = await node.replica.list();
    expect(entries.map(({ attributes }) => attributes.index).toSorted()).toHaveLength(10);
  });

  test("queued transactions succeed even if a failed transaction still has a pending read", async () => {
    const storage = gatedReads(memoryStorage());
    const own = await testNode("own", { storage });
    const uuid = await own.replica.create({ hits: 0 });
    const gate = new Gate();
    storage.holdNextRead(gate);
    let reading: Promise<unknown> = Promise.resolve();
    const failing = own.replica.transact((transaction) => {
      reading = transaction.get(uuid);
      throw new Error("without waiting");
    });
    const first = own.replica.modify(uuid, { hits: { increment: 1 } });
    const second = own.replica.transact(async (transaction) => {
      gate.open();
      await reading;
      await transaction.modify(uuid, { hits: { increment: 1 } });
    });
    await expect(failing).rejects.toThrow("without waiting");
    await Promise.all([first, second]);
    expect((await own.replica.get(uuid))?.attributes).toEqual({ hits: 2 });
    await expectSound([own]);
    await own.replica.close();
  });

  test("all queued transactions are rejected when the disk is full, and the next write succeeds", async () => {
    const kept = await node.replica.create({ title: "kept" });
    const before = { digest: await node.replica.digest(), status: node.replica.status() };
    fault = ({ operation }) => (operation === "commit" ? { kind: "error", code: "store_full" } : undefined);
    const settled = await Promise.allSettled(
      Array.from({ length: 10 }, (_, index) => node.replica.transact((t) => t.modify(kept, { index }))),
    );
    for (const outcome of settled)
      expect(outcome).toMatchObject({ status: "rejected", reason: { code: "store_full" } });
    expect({ digest: await node.replica.digest(), status: node.replica.status() }).toEqual(before);
    await expectSound([node]);
    fault = () => undefined;
    await node.replica.modify(kept, { title: "there is room again" });
    await restart(node);
    expect((await node.replica.get(kept))?.attributes).toEqual({ title: "there is room again" });
  });

  test("close waits for the running transaction", async () => {
    const gate = new Gate();
    const running = node.replica.transact(async (transaction) => {
      await gate.pass();
      return transaction.create({ title: "in time" });
    });
    await gate.reached;
    const closing = Promise.all([node.replica.close(), node.replica.close()]);
    gate.open();
    const { result } = await running;
    await closing;
    await restart(node);
    expect((await node.replica.get(result))?.attributes).toEqual({ title: "in time" });
  });
});

test("the replica generates a valid new UUID for each entry", async () => {
  const uuids = await Promise.all([node.replica.create({}), node.replica.create({})]);
  expect(new Set(uuids).size).toBe(2);
  for (const uuid of uuids) expect(parseUuid(uuid)).toBe(uuid);
});
