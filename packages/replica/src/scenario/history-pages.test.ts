// Reading the history is as safe as any other read. Page sizes are bounded, and a deleted entry's values are not
// exposed unless the deletion has a history record.
import { describe, expect, it, onTestFinished } from "vitest";
import type { HistoryOptions, HistoryPage, RecordedTransaction } from "../index.js";
import { historyNodes, writeAs } from "../testing/history-nodes.js";
import { observedStorage } from "../testing/observed-storage.js";
import { heal, refreshFrom, type TestNode, testNode } from "../testing/test-topology.js";

const PHOTO = "x".repeat(10_000);
const BYTES_MAX = 25_000;
const sizeOf = (page: unknown): number => JSON.stringify(page).length;

describe("bytesMax", () => {
  it("bytesMax limits the size of pages of transactions and deleted entries without skipping any items", async () => {
    const [a] = await historyNodes(1);
    const uuids = [];
    for (let count = 0; count < 9; count += 1) uuids.push(await a.replica.create({ photo: PHOTO }));
    for (const uuid of uuids) await a.replica.delete(uuid);

    const transactions = [];
    for (let after: string | undefined, isFirst = true; isFirst || after; isFirst = false) {
      const page: HistoryPage = await a.replica.history({ bytesMax: BYTES_MAX, after });
      expect(sizeOf(page)).toBeLessThan(BYTES_MAX + PHOTO.length);
      transactions.push(...page.transactions);
      after = page.next;
    }
    expect(transactions).toEqual((await a.replica.history()).transactions);

    const first = await a.replica.deletedEntries({ bytesMax: BYTES_MAX });
    expect(first.entries).toHaveLength(3);
    const rest = await a.replica.deletedEntries({ after: first.next });
    expect([...first.entries, ...rest.entries].map(({ uuid }) => uuid)).toEqual(uuids.toReversed());
  });

  it("the entries of a transaction that exceeds bytesMax are split across several pages", async () => {
    const [a] = await historyNodes(1);
    const id = await writeAs(a, "job", async (tx) => {
      for (let count = 0; count < 8; count += 1) await tx.create({ photo: PHOTO });
    });
    await a.replica.create({ title: "newer" });
    // The large transaction is not returned on the same page as the newer transaction.
    expect(await a.replica.history({ bytesMax: BYTES_MAX })).toMatchObject({ transactions: [{ by: "app" }] });

    const lists = [];
    for (let entriesFrom: number | undefined = 0; entriesFrom !== undefined;) {
      const page: HistoryPage = await a.replica.history({ transactions: [id], bytesMax: BYTES_MAX, entriesFrom });
      lists.push(page.transactions[0]?.entries ?? []);
      entriesFrom = page.transactions[0]?.entriesNext;
    }
    expect(lists.map(({ length }) => length)).toEqual([3, 3, 2]);
    expect(lists.flat()).toEqual((await a.replica.history({ transactions: [id] })).transactions[0]?.entries);
  });

  it("followHistory truncates large transactions to bytesMax, but does not skip any", async () => {
    const [a] = await historyNodes(1);
    const write = () =>
      writeAs(a, "job", async (tx) => {
        for (let count = 0; count < 3; count += 1) await tx.create({ photo: PHOTO.repeat(30) });
      });
    const ids = [await write(), await write(), await write()];
    const feed = a.replica.followHistory({ since: new Date(0), bytesMax: 500_000 });
    ids.push(await write(), await write(), await write());
    const followed: RecordedTransaction[] = [];
    for await (const event of feed) if (event.kind === "gap" || followed.push(event) === ids.length) break;
    expect(followed.map(({ id, entriesNext }) => [id, entriesNext])).toEqual(ids.map((id) => [id, 2]));
  });

  it("bytesMax truncates a revert's list of entries, but all entries are still counted and reverted", async () => {
    const [a] = await historyNodes(1);
    await writeAs(a, "job", async (tx) => {
      for (let count = 0; count < 8; count += 1) await tx.create({ photo: PHOTO });
    });
    const { entries, deleted } = await a.replica.revert({ by: "app job" }, { bytesMax: BYTES_MAX });
    expect([entries.length, deleted, await a.replica.count()]).toEqual([3, 8, 0]);
  });

  it("bytesMax limits the size of a page of conflicts", async () => {
    const [a, b] = await historyNodes(2);
    const uuids = [await a.replica.create({}), await a.replica.create({}), await a.replica.create({})];
    await heal([a, b]);
    for (const node of [a, b]) for (const uuid of uuids) await node.replica.modify(uuid, { photo: PHOTO + node.name });
    await heal([a, b]);
    const first = await a.replica.conflicts({ bytesMax: BYTES_MAX });
    const rest = await a.replica.conflicts({ after: first.next });
    expect([first.conflicts.length, rest.conflicts.length]).toEqual([2, 1]);
  });
});

describe("a point-in-time read", () => {
  it.each([
    ["history is off", { enabled: false }],
    ["its kind is excluded", { excludedKinds: ["customer"] }],
  ])("a point-in-time read does not return an entry that was deleted while %s", async (_, settings) => {
    const [a] = await historyNodes(1);
    const uuid = await a.replica.create({ kind: "customer", iban: "XX00" });
    await a.replica.setHistory(settings);
    const at = (await a.replica.transact((tx) => tx.modify(uuid, { iban: "XX11" }))).changeId ?? new Date();
    await a.replica.delete(uuid);
    expect(await a.replica.lookup(uuid, { at })).toEqual({ kind: "absent", isComplete: false });
  });

  it("a point-in-time read returns a deleted entry, unless it was recreated and deleted while history was disabled", async () => {
    const [a] = await historyNodes(1);
    const uuid = await a.replica.create({ iban: "XX00" });
    const [{ changeId: at }] = (await a.replica.history()).transactions as [RecordedTransaction];
    await a.replica.delete(uuid);
    await a.replica.setHistory({ enabled: false });
    expect(await a.replica.get(uuid, { at })).toMatchObject({ attributes: { iban: "XX00" } });

    const { changeId } = await a.replica.transact((tx) => tx.create({ iban: "XX11" }, { uuid, again: true }));
    await a.replica.delete(uuid);
    expect(await a.replica.get(uuid, { at: changeId ?? at })).toBeUndefined();
  });
});

it("a revert's history record lists at most 100 undone transactions, unless the revert is requested by ID", async () => {
  const [a] = await historyNodes(1);
  await Promise.all(Array.from({ length: 130 }, () => writeAs(a, "job", (tx) => tx.create({}))));
  const id = (await a.replica.revert({ by: "app job" })).revert?.id as string;
  const [listed] = (await a.replica.history({ limit: 1 })).transactions;
  expect(listed).toMatchObject({ isReverted: false, revert: { undoneCount: 130, redoneCount: 0 } });
  expect(listed?.revert?.undone).toHaveLength(100);

  await a.replica.revert({ transactions: [id] });
  const [selected] = (await a.replica.history({ transactions: [id] })).transactions;
  expect(selected?.revert?.undone).toHaveLength(130);
  expect([selected?.isReverted, (await a.replica.history({ limit: 2 })).transactions[1]?.isReverted]).toEqual([
    true,
    true,
  ]);
});

it.each([
  ["ann", ["app ann"]],
  ["app Ann", ["app ann"]],
  ["app price", ["app price-job"]],
  ["app prise-job", ["app price-job"]],
  ["backup", undefined],
])("filtering by the actor %j matches nothing, and suggests the similar actors %j", async (by, similar) => {
  const [a] = await historyNodes(1);
  for (const actor of ["ann", "price-job nightly", "price-job weekly"]) await writeAs(a, actor, (tx) => tx.create({}));
  const { transactions, similarActors } = await a.replica.history({ by });
  expect([transactions, similarActors]).toEqual([[], similar]);
  expect((await a.replica.revert({ by })).similarActors).toEqual(similar);
});

/** Returns a storage that counts the rows that its snapshots look up. */
const countingStorage = (counter: { rows: number }) =>
  observedStorage((rows) => {
    counter.rows += rows.length;
  });

describe("an entry that was deleted and created again many times", () => {
  const afterLives = async (lives: number) => {
    const counter = { rows: 0 };
    const [{ replica }] = await historyNodes(1, { storage: countingStorage(counter) });
    const uuid = await replica.create({});
    await replica.delete(uuid);
    for (let day = 0; day < lives; day += 1) {
      await replica.create({ day, hits: 1, tags: ["new"] }, { uuid, again: true });
      await replica.modify(uuid, { day: -day - 1, hits: { increment: 2 }, tags: { add: ["used"], remove: ["new"] } });
      await replica.delete(uuid);
    }
    counter.rows = 0;
    const { transactions } = await replica.history({ limit: 9 });
    return { replica, uuid, rows: counter.rows, changes: transactions.flatMap(({ entries }) => entries) };
  };

  it.each([4, 12])(
    "the history of an entry that was recreated %i times shows the values from each creation",
    async (lives) => {
      const { replica, uuid, changes } = await afterLives(lives);
      const day = lives - 3;
      expect(changes.slice(-3)).toMatchObject([
        { action: "deleted", before: { day: -day - 1, hits: 3, tags: ["used"] } },
        { action: "changed", before: { day } },
        { action: "created", after: { day, hits: 1, tags: ["new"] } },
      ]);
      const { transactions } = await replica.history({ entry: uuid, oldestFirst: true });
      expect(transactions).toHaveLength(2 + 3 * lives);
      expect(transactions.flatMap(({ entries }) => entries).slice(-9)).toEqual(changes.toReversed());
    },
  );

  it("the number of reads per history page does not depend on how often the entry was recreated", async () => {
    const { rows } = await afterLives(12);
    expect(rows).toBeGreaterThan(0);
    expect((await afterLives(40)).rows).toBe(rows);
  });
});

describe("an entry that was restored many times", () => {
  const afterRestores = async (restores: number, hasLateWrite = false) => {
    const counter = { rows: 0 };
    const [a] = await historyNodes(1, { storage: countingStorage(counter) });
    const uuid = await a.replica.create({ day: -1, born: true, hits: 1, tags: ["first"] });
    const b = hasLateWrite ? await partnerOf(a) : undefined;
    for (let day = 0; day < restores; day += 1) {
      await a.replica.revert({ transactions: [await writeAs(a, "job", (tx) => tx.delete(uuid))] });
      if (b && day === restores - 1) {
        b.clock.micros += 1_000_000;
        await b.replica.modify(uuid, { late: true, hits: { increment: 100 } });
        await heal([a, b]);
      }
      const tags = { add: [`day ${day}`], remove: [`day ${day - 1}`] };
      await a.replica.modify(uuid, { day, hits: { increment: 2 }, tags });
    }
    await a.replica.delete(uuid);
    const pageOf = async (options: HistoryOptions) => {
      counter.rows = 0;
      const { transactions } = await a.replica.history(options);
      return { rows: counter.rows, transactions };
    };
    return { replica: a.replica, uuid, pageOf };
  };

  const partnerOf = async (a: TestNode): Promise<TestNode> => {
    const b = await testNode("b", { history: true });
    onTestFinished(() => b.replica.close());
    await refreshFrom(b, a);
    return b;
  };

  it.each([false, true])(
    "the history of a repeatedly restored entry shows its values at each point in time (late write: %s)",
    async (hasLateWrite) => {
      const { replica, uuid, pageOf } = await afterRestores(10, hasLateWrite);
      const { transactions } = await pageOf({ entry: uuid });
      expect(transactions).toEqual((await pageOf({})).transactions.filter(({ entries }) => entries.length > 0));
      const whole = transactions.filter(({ entries }) => entries[0]?.action !== "changed");
      expect(whole).toHaveLength(22);
      for (const { changeId, entries } of whole) {
        const isDeletion = entries[0]?.action === "deleted";
        const then = await replica.get(uuid, { at: { ...changeId, ts: changeId.ts - (isDeletion ? 1 : 0) } });
        expect(isDeletion ? entries[0]?.before : entries[0]?.after).toEqual(then?.attributes);
      }
      expect(whole[0]?.entries[0]?.before).toMatchObject({ day: 9, born: true, hits: hasLateWrite ? 121 : 21 });
    },
  );

  it("a history page reads the entry's records once, however many of its restores the page lists", async () => {
    const { pageOf } = await afterRestores(20);
    const [few, many] = [await pageOf({ limit: 3 }), await pageOf({ limit: 30 })];
    expect(many.rows - few.rows).toBeLessThanOrEqual(2 * 27);
  });
});
