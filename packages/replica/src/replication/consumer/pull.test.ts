import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { outcomeOf } from "../../api/failed-outcome.js";
import { ruvRowBytes, ruvRowOf } from "../../database/rows.js";
import { Gate } from "../../testing/gate.js";
import { type ExposedStorage, exposedStorage, rawRows } from "../../testing/raw-rows.js";
import {
  closeAll,
  createEntries,
  dial,
  expectConverged,
  expectSound,
  pullOnce,
  refreshFrom,
  restart,
  type TestNode,
  testNode,
} from "../../testing/test-topology.js";
import { held, observed } from "../../testing/wire.js";

let storage: ExposedStorage;
let a: TestNode;
let b: TestNode;

beforeEach(async () => {
  storage = exposedStorage();
  a = await testNode("a", { storage });
  b = await testNode("b");
  await createEntries(a, 3);
  await refreshFrom(b, a);
});

afterEach(async () => {
  await expectSound([a, b]);
  await closeAll([a, b]);
});

/** Counts the entries that are transferred when B pulls from A. */
const transferred = async (): Promise<number> => {
  let entries = 0;
  const over = observed(dial(b, a), (message) => {
    if (message.type === "chunk") entries += message.records.length;
  });
  await outcomeOf(b.replica.pullFrom(over));
  return entries;
};

describe("a pull", () => {
  test("a pull stops without rewinding the cursor if a concurrent pull has already advanced it", async () => {
    await createEntries(a, 6, "pulled twice");
    const gate = new Gate();
    const slow = held(dial(b, a), ({ type }) => (type === "chunk" ? gate.pass() : undefined));
    const overtaken = b.replica.pullFrom(slow).catch((error: unknown) => error);
    await gate.reached;
    expect(await pullOnce(b, a)).toMatchObject({ kind: "applied" });
    gate.open();
    expect(await overtaken).toMatchObject({ code: "not_pulled", outcome: { kind: "superseded" } });
    await createEntries(a, 1, "the only one that is new");
    expect(await transferred()).toBe(1);
    await expectConverged([a, b]);
  });

  test("a pull transfers only the changes since the previous pull", async () => {
    await createEntries(a, 50, "more");
    expect(await transferred()).toBe(50);
    await createEntries(a, 2, "new");
    expect(await transferred()).toBe(2);
    expect(await transferred()).toBe(0);
  });

  test("pullFrom always closes its channel, even if the replica is closed", async () => {
    const over = dial(b, a);
    await outcomeOf(b.replica.pullFrom(over));
    await expect(over.receive()).rejects.toMatchObject({ code: "closed" });
    await b.replica.close();
    const late = dial(b, a);
    await expect(b.replica.pullFrom(late)).rejects.toMatchObject({ code: "closed" });
    await expect(late.receive()).rejects.toMatchObject({ code: "closed" });
    await restart(b);
  });

  test("a pull ends when the replica closes", async () => {
    await createEntries(a, 6, "new");
    const gate = new Gate();
    const pulling = outcomeOf(
      b.replica.pullFrom(held(dial(b, a), ({ type }) => (type === "chunk" ? gate.pass() : undefined))),
    ).catch((error: unknown) => error);
    await gate.reached;
    await b.replica.close();
    gate.open();
    expect(await pulling).toMatchObject({ code: expect.stringMatching(/closed/) });
    await restart(b);
  });
});

/** Rewrites A's version vector while A is closed, to simulate a purge. */
const purge = async (node: TestNode, from: ExposedStorage, upTo: (seen: number) => number): Promise<void> => {
  const { r } = await rawRows(from.store);
  const operations = r.map((row) => {
    const { server, row: value } = ruvRowOf(row.value);
    return { key: row.key, value: ruvRowBytes(server, { ...value, purged: upTo(value.seen) }) };
  });
  await from.store.commit({ operations });
  await restart(node);
};

describe("a supplier", () => {
  test("a supplier sends a full copy if it has purged deletions that the consumer missed", async () => {
    await createEntries(a, 2, "unseen");
    await purge(a, storage, (seen) => seen);
    const { serverUuid } = b.replica;
    expect(await pullOnce(b, a)).toMatchObject({ kind: "applied" });
    expect(b.replica.serverUuid).toBe(serverUuid);
    expect(await pullOnce(b, a)).toEqual({ kind: "up-to-date" });
    await expectConverged([a, b]);
  });

  test("a supplier declines a pull if it has missed deletions that the consumer has purged", async () => {
    await createEntries(a, 2, "purged here");
    const c = await testNode("c");
    await refreshFrom(c, a);
    await purge(a, storage, (seen) => seen);
    expect(await pullOnce(a, b)).toMatchObject({ kind: "unwilling", reason: "supplier-lags" });
    await c.replica.close();
  });

  test("a supplier sends a full copy if each side has missed deletions that the other has purged", async () => {
    const theirs = exposedStorage();
    const c = await testNode("c", { storage: theirs });
    await refreshFrom(c, a);
    await createEntries(a, 1);
    await createEntries(c, 1);
    await purge(a, storage, (seen) => seen);
    await purge(c, theirs, (seen) => seen);
    for (const [one, other] of [
      [a, c],
      [c, a],
    ] as const)
      expect(await pullOnce(one, other)).toMatchObject({ kind: "applied" });
    await expectConverged([a, c]);
    await c.replica.close();
  });
});
