// An entry that was deleted and created again has several lives, and a revert must choose the right one.

import type { Uuid } from "@concordat/crdt";
import { expect, it } from "vitest";
import { historyNodes, writeAs } from "../testing/history-nodes.js";
import { heal } from "../testing/test-topology.js";

const TEA = "00000000-0000-4000-8000-000000000001" as Uuid;
const OLD = { name: "Old", price: 1, note: "old life", hits: 7 };
const NEW = { name: "New", price: 2, hits: 34 };

it("a reverted recreation keeps its values if a write has lost to the deletion that is reverted", async () => {
  const [a, b] = await historyNodes(2);
  await a.replica.create(OLD, { uuid: TEA });
  await writeAs(a, "bob", (tx) => tx.delete(TEA));
  await writeAs(a, "import", (tx) => tx.create(NEW, { uuid: TEA, again: true }));
  await heal([a, b]);
  await writeAs(a, "job", (tx) => tx.delete(TEA));
  b.clock.advance(1_000);
  await writeAs(b, "clerk", (tx) => tx.modify(TEA, { price: 3 }));
  await heal([a, b]);
  await a.replica.revert({ by: "app import" });

  expect(await a.replica.revert({ by: "app job" })).toMatchObject({ returned: 1, skipped: 0 });
  expect((await a.replica.get(TEA))?.attributes).toEqual({ ...NEW, price: 3 });
});

it("a reverted recreation keeps its values if a later deletion is reverted", async () => {
  const [a] = await historyNodes(1);
  await a.replica.create(OLD, { uuid: TEA });
  await writeAs(a, "bob", (tx) => tx.delete(TEA));
  await writeAs(a, "import", (tx) => tx.create(NEW, { uuid: TEA, again: true }));
  await writeAs(a, "clerk", (tx) => tx.modify(TEA, { price: 3 }));
  await a.replica.revert({ by: "app import" });
  await writeAs(a, "job", (tx) => tx.delete(TEA));

  expect(await a.replica.revert({ by: "app job" })).toMatchObject({ returned: 1, skipped: 0 });
  expect((await a.replica.get(TEA))?.attributes).toEqual({ ...NEW, price: 3 });
});

it("reverting a deletion and a recreation restores an entry that only a later write had kept alive", async () => {
  const [a] = await historyNodes(1);
  await writeAs(a, "import", (tx) => tx.create(OLD, { uuid: TEA }));
  await writeAs(a, "clerk", (tx) => tx.modify(TEA, { price: 3 }));
  await a.replica.revert({ by: "app import" });
  await writeAs(a, "job", (tx) => tx.delete(TEA));
  await writeAs(a, "job", (tx) => tx.create(NEW, { uuid: TEA, again: true }));

  await a.replica.revert({ by: "app job" });
  expect((await a.replica.get(TEA))?.attributes).toEqual({ ...OLD, price: 3 });
});

it("a write that has lost to a deletion does not keep a reverted creation in effect", async () => {
  const [a, b] = await historyNodes(2);
  await writeAs(a, "import", (tx) => tx.create(OLD, { uuid: TEA }));
  await heal([a, b]);
  await writeAs(a, "bob", (tx) => tx.delete(TEA));
  b.clock.advance(1_000);
  await writeAs(b, "bob", (tx) => tx.modify(TEA, { price: 3 }));
  await heal([a, b]);
  await writeAs(a, "job", (tx) => tx.create(NEW, { uuid: TEA, again: true }));
  await a.replica.revert({ by: "app job" });
  await a.replica.revert({ by: "app import" });

  expect(await a.replica.revert({ by: "app bob" })).toMatchObject({ returned: 0 });
  expect(await a.replica.get(TEA)).toBeUndefined();
});

it("a restored entry does not get a value that an earlier revert took from a reverted recreation", async () => {
  const [a] = await historyNodes(1);
  await a.replica.create(OLD, { uuid: TEA });
  await writeAs(a, "bob", (tx) => tx.delete(TEA));
  await writeAs(a, "import", (tx) => tx.create(NEW, { uuid: TEA, again: true }));
  await writeAs(a, "clerk", (tx) => tx.modify(TEA, { price: 3 }));
  await a.replica.revert({ by: "app clerk" });
  await a.replica.revert({ by: "app import" });

  expect(await a.replica.revert({ by: "app bob" })).toMatchObject({ returned: 1, skipped: 0 });
  expect((await a.replica.get(TEA))?.attributes).toEqual(OLD);
});

it("a write keeps the creation that its writer saw, even if a later creation exists", async () => {
  const [a] = await historyNodes(1);
  await writeAs(a, "import", (tx) => tx.create(OLD, { uuid: TEA }));
  const { revert } = await a.replica.revert({ by: "app import" });
  await writeAs(a, "job", (tx) => tx.create(NEW, { uuid: TEA, again: true }));
  await a.replica.revert({ by: "app job" });
  await a.replica.revert({ transactions: [revert?.id ?? ""] });
  await writeAs(a, "clerk", (tx) => tx.modify(TEA, { price: 3 }));

  expect(await a.replica.revert({ by: "app import" })).toMatchObject({ skipped: 1 });
  expect((await a.replica.get(TEA))?.attributes).toEqual({ ...OLD, price: 3 });
});
