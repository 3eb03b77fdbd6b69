// `modify` stores every field that it names, even if the value is unchanged. Such a write can win over a concurrent
// write, so reverts and reads as of an earlier time must know about it.

import type { Uuid } from "@concordat/crdt";
import { describe, expect, it } from "vitest";
import { type AttributeChanges, type Attributes, REMOVE } from "../index.js";
import { historyNodes } from "../testing/history-nodes.js";
import { openShops } from "../testing/shops.js";
import { heal, restart, SCHEMA, type TestNode } from "../testing/test-topology.js";

const JOB = { by: "app job" };
const attributes = { ...SCHEMA, code: { unique: true }, codes: { merge: "set", unique: true } } as const;

const shown = async ({ replica }: TestNode, uuid: Uuid) => (await replica.get(uuid))?.attributes;

/** Returns a function that modifies an entry one second after the previous write of any of the `nodes`. */
const writerOf =
  (nodes: readonly TestNode[], uuid: Uuid) => (node: TestNode, by: string, changes: AttributeChanges) => {
    for (const { clock } of nodes) clock.advance(1_000);
    return node.replica.transact((tx) => tx.modify(uuid, changes), { by });
  };

const open = async (initial: Attributes) => {
  const nodes = await historyNodes(2, { attributes });
  const [a, b] = nodes;
  const tea = await a.replica.create({ name: "Tea", ...initial });
  await heal(nodes);
  return { a, b, tea, write: writerOf(nodes, tea) };
};

const resolveAll = async ({ replica }: TestNode): Promise<void> => {
  for (const { id } of (await replica.conflicts()).conflicts)
    await replica.resolveConflict(id, { action: "keep-winner" });
};

describe.each<[string, Attributes, other: AttributeChanges, repeat: AttributeChanges]>([
  ["a value", { price: 0 }, { price: 1 }, { price: 0 }],
  ["a unique value", { code: 0 }, { code: 1 }, { code: 0 }],
  ["a unique set element", { codes: [0] }, { codes: { remove: [0] } }, { codes: { add: [0] } }],
  ["the removal of a value", {}, { price: 1 }, { price: REMOVE }],
  ["the removal of a set element", { tags: ["a"] }, { tags: { add: ["b"] } }, { tags: { remove: ["b"] } }],
  [
    "the removal of a map key",
    { settings: { a: 0 } },
    { settings: { set: { b: 1 } } },
    { settings: { remove: ["b"] } },
  ],
])("a write that repeats %s", (_, initial, other, repeat) => {
  const afterWinning = async () => {
    const { a, b, tea, write } = await open(initial);
    await write(a, "clerk", other);
    const changed = await shown(a, tea);
    await write(b, "job", repeat);
    await heal([a, b]);
    return { a, b, changed, tea, write };
  };

  it("is read as of an earlier time, if it has won over a concurrent write", async () => {
    const { a, tea, write } = await afterWinning();
    const at = { ts: a.clock.micros + 500_000 };
    await write(a, "office", { ...repeat, name: "Coffee" });
    expect((await a.replica.get(tea, { at }))?.attributes).toEqual({ name: "Tea", ...initial });
  });

  it("is restored by the revert of a later write, if it has won over a concurrent write", async () => {
    const { a, tea, write } = await afterWinning();
    await resolveAll(a);
    await write(a, "office", repeat);
    await write(a, "typo", other);
    expect(await a.replica.revert({ by: "app typo" })).toMatchObject({ changed: 1, skipped: 0 });
    expect(await shown(a, tea)).toEqual({ name: "Tea", ...initial });
  });

  it("can be reverted, which restores the concurrent write that has lost to it", async () => {
    const { a, changed, tea } = await afterWinning();
    expect(await a.replica.revert(JOB)).toMatchObject({ changed: 1, skipped: 0 });
    expect(await shown(a, tea)).toEqual(changed);
  });

  it("is reverted without effect, if it has repeated an unrecorded write", async () => {
    const { a, b, tea, write } = await open(initial);
    await write(a, "clerk", other);
    await heal([a, b]);
    await b.replica.setHistory({ enabled: false });
    await write(b, "clerk", repeat);
    await b.replica.setHistory({ enabled: true });
    await heal([a, b]);
    await write(a, "job", repeat);
    expect(await a.replica.revert(JOB)).toMatchObject({ changed: 0, skipped: 0 });
    expect(await shown(a, tea)).toEqual({ name: "Tea", ...initial });
  });

  it("does not block the revert of the write that it has repeated", async () => {
    const { a, tea, write } = await open(initial);
    await write(a, "clerk", other);
    const changed = await shown(a, tea);
    await write(a, "job", repeat);
    for (const by of ["office", "clerk"]) await write(a, by, repeat);
    expect(await a.replica.revert(JOB)).toMatchObject({ changed: 1, skipped: 0 });
    expect(await shown(a, tea)).toEqual(changed);
  });

  it("does not block undoing the revert whose value it has repeated", async () => {
    const { a, tea, write } = await open(initial);
    await write(a, "job", other);
    const changed = await shown(a, tea);
    const { revert } = await a.replica.revert(JOB);
    await write(a, "office", repeat);
    await a.replica.revert({ transactions: [revert?.id ?? ""] });
    expect(await shown(a, tea)).toEqual(changed);
  });

  it("is listed with its attribute, but without changed values", async () => {
    const { a, write } = await open(initial);
    await write(a, "job", repeat);
    const [transaction] = (await a.replica.history(JOB)).transactions;
    const [change] = transaction?.entries ?? [];
    expect(transaction?.summary.attributes).toEqual(Object.keys(repeat));
    expect([change?.action, change?.before, change?.after]).toEqual(["changed", {}, {}]);
  });
});

describe("a conflict resolution that keeps a value", () => {
  const afterConflict = async () => {
    const { a, b, tea, write } = await open({ price: 0 });
    await write(b, "clerk", { price: 1 });
    await write(a, "job", { price: 2 });
    await heal([a, b]);
    return { a, b, tea, write };
  };

  it("is read as of an earlier time, if it has won over a concurrent write", async () => {
    const { a, b, tea, write } = await afterConflict();
    await write(b, "clerk", { price: 3 });
    a.clock.advance(1_000);
    await resolveAll(a);
    await heal([a, b]);
    expect(await shown(a, tea)).toMatchObject({ price: 2 });
    const at = { ts: a.clock.micros + 500_000 };
    await write(a, "office", { name: "Coffee" });
    expect((await a.replica.get(tea, { at }))?.attributes).toEqual({ name: "Tea", price: 2 });
  });

  it("does not block the revert of the write that it has kept", async () => {
    const { a, tea } = await afterConflict();
    await resolveAll(a);
    expect(await a.replica.revert(JOB)).toMatchObject({ changed: 1, skipped: 0 });
    expect(await shown(a, tea)).toMatchObject({ price: 1 });
  });
});

it("a site's revert reports the hub's dropped write, if that write has replaced a repeated unique value", async () => {
  const { hq, north, sync } = await openShops({ attributes, history: true });
  const tea = await hq.replica.create({ area: "north", code: 480 });
  const write = writerOf([hq, north], tea);
  await write(hq, "office", { code: 480 });
  await sync();
  await write(hq, "office", { code: 500 });
  await write(north, "job", { code: 1 });
  await sync();
  await write(north, "job", { code: 2 });
  expect(await north.replica.revert(JOB)).toMatchObject({ skippedEntries: [{ uuid: tea, reason: "unrecorded" }] });
});

describe("a repeated unique value whose record has no row for it, as in version 1.5", () => {
  const initial = { name: "Tea", code: 7, codes: [1] };
  const repeat = { code: 7, codes: { add: [1] } };

  /** The record lacks the rows, because the schema excludes the attributes from the history for that one write. */
  const openOld = async () => {
    const [a] = await historyNodes(1, { attributes });
    const uuid = await a.replica.create(initial);
    const at = { ts: a.clock.micros + 500_000 };
    const write = writerOf([a], uuid);
    const [code, codes] = [
      { ...attributes.code, history: false },
      { ...attributes.codes, history: false },
    ] as const;
    await restart(a, { attributes: { ...attributes, code, codes } });
    await write(a, "office", { ...repeat, name: "Coffee" });
    await restart(a, { attributes });
    return { a, at, uuid, write };
  };

  it.for<[string, AttributeChanges]>([
    ["left alone", { name: "Cocoa" }],
    ["repeated again", repeat],
    ["replaced", { code: 8, codes: { remove: [1] } }],
  ])("is still read as of an earlier time after it has been %s", async ([, later]) => {
    const { a, at, uuid, write } = await openOld();
    await write(a, "job", later);
    expect(await a.replica.get(uuid, { at })).toMatchObject({ attributes: initial, isComplete: true });
    const [created] = (await a.replica.history({ oldestFirst: true })).transactions.flatMap(({ entries }) => entries);
    expect(created?.after).toEqual(initial);
    await a.replica.revert(JOB);
    expect(await shown(a, uuid)).toEqual({ ...initial, name: "Coffee" });
  });
});
