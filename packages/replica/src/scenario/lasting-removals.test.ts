// A removal wins over an earlier write, even if the removal has been purged before the two meet, or if the two are in
// different creations of the entry.
import { elementKey, TRACES, traceByteOf, type Uuid } from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type AttributeChanges, type Attributes, type DiscardedEntry, REMOVE, recoverDiscarded } from "../index.js";
import { backupOf } from "../testing/backups.js";
import {
  closeAll,
  expectConverged,
  heal,
  pullOnce,
  refreshFrom,
  restart,
  type TestNode,
  topology,
} from "../testing/test-topology.js";
import { withLimits } from "../testing/with-limits.js";

const DAY_MICROS = 86_400_000_000;
const ANN = "00000000-0000-4000-8000-000000000001" as Uuid;

let nodes: TestNode[];
let a: TestNode;
let b: TestNode;
let c: TestNode;

beforeEach(async () => {
  nodes = await topology(["a", "b", "c"]);
  [a, b, c] = nodes as [TestNode, TestNode, TestNode];
});
afterEach(() => closeAll(nodes));

const pass = (days: number): void => {
  for (const { clock } of nodes) clock.micros += days * DAY_MICROS;
};

const create = (node: TestNode, attributes: Attributes, defaults = false): Promise<Uuid> => {
  pass(1 / 64);
  return node.replica.create(attributes, { uuid: ANN, defaults });
};

const write = (node: TestNode, changes: AttributeChanges): Promise<void> => {
  pass(1 / 64);
  return node.replica.modify(ANN, changes);
};

const purgeAfterMonth = async (...connected: TestNode[]): Promise<void> => {
  await heal(connected);
  pass(30);
  await heal(connected);
  for (const { replica } of connected) await replica.purge();
};

const conflictsOf = async ({ replica }: TestNode) => (await replica.conflicts()).conflicts;

/** Lets all nodes meet, and checks Ann's attributes and the values that have lost a conflict. */
const expectEverywhere = async (attributes: Attributes | undefined, lost: readonly unknown[]): Promise<void> => {
  await heal(nodes);
  await heal(nodes);
  for (const node of nodes) {
    expect((await node.replica.get(ANN))?.attributes, node.name).toEqual(attributes);
    expect(
      (await conflictsOf(node)).map(({ losers }) => losers[0]?.value),
      node.name,
    ).toEqual(lost);
  }
};

const isStored = async (node: TestNode, text: string): Promise<boolean> =>
  Buffer.from(await backupOf(node)).includes(text);

const RIGHTS = [
  {
    field: "a set element",
    grant: { tags: { add: ["payroll"] } },
    revoke: { tags: { remove: ["payroll"] } },
    value: "payroll",
    granted: { tags: ["payroll"] },
  },
  {
    field: "a map key",
    grant: { settings: { set: { door: 7 } } },
    revoke: { settings: { remove: ["door"] } },
    value: 7,
    granted: { settings: { door: 7 } },
  },
  { field: "a register", grant: { admin: true }, revoke: { admin: REMOVE }, value: true, granted: { admin: true } },
];

describe.each(RIGHTS)("the removal of $field", ({ grant, granted, revoke, value }) => {
  const revokeWhileOffline = async (): Promise<void> => {
    await create(a, {});
    await heal(nodes);
    await write(c, grant);
    await write(a, grant);
    await write(a, revoke);
    await purgeAfterMonth(a, b);
  };

  it.each(["the late node", "another node"])("holds after the purge, if %s pulls first", async (first) => {
    await revokeWhileOffline();
    await (first === "the late node" ? pullOnce(c, a) : pullOnce(b, c));
    await expectEverywhere({}, [value]);
  });

  it.each([
    ["keep-winner", {}],
    ["keep-loser", granted],
  ] as const)("stays listed until it is resolved with %s", async (action, attributes) => {
    await revokeWhileOffline();
    await heal(nodes);
    await purgeAfterMonth(...nodes);
    const [conflict] = await conflictsOf(b);
    await b.replica.resolveConflict(conflict?.id ?? "", { action });
    await purgeAfterMonth(...nodes);
    await expectEverywhere(attributes, []);
    await expectConverged(nodes);
  });

  it("loses to a later grant from the offline node", async () => {
    await create(a, granted);
    await heal(nodes);
    await write(a, revoke);
    await write(c, revoke);
    await write(c, grant);
    await purgeAfterMonth(a, b);
    await heal(nodes);
    expect((await a.replica.get(ANN))?.attributes).toEqual(granted);
  });

  it("holds when a discarded grant is recovered", async () => {
    await revokeWhileOffline();
    const discarded: DiscardedEntry[] = [];
    const onDiscard = async (entries: AsyncIterable<DiscardedEntry>) => {
      for await (const entry of entries) discarded.push(entry);
    };
    await restart(c, { onDiscard });
    await refreshFrom(c, a, { discardLocalChanges: true });
    for (const { state } of discarded) await a.replica.transact((transaction) => recoverDiscarded(transaction, state));
    expect((await a.replica.get(ANN))?.attributes).toEqual({});
    await expectEverywhere({}, [value]);
  });

  it.each(["before", "after"])("holds in another creation that arrives %s the purge", async (when) => {
    await create(c, granted);
    await create(a, granted);
    await write(a, revoke);
    if (when === "after") await purgeAfterMonth(a, b);
    await expectEverywhere({}, [value]);
  });

  describe.each(["before", "after"])("in another creation, %s the purge,", (when) => {
    it.each(["granted", "revoked"])("holds after a refresh of the node that has %s the value", async (which) => {
      await create(c, granted);
      await create(a, granted);
      await write(a, revoke);
      if (when === "after") await purgeAfterMonth(a, b);
      const [refreshed, supplier] = which === "granted" ? [c, a] : [a, c];
      expect(await refreshFrom(refreshed, supplier, { localDeletions: "keep" })).toMatchObject({ kind: "refreshed" });
      expect((await refreshed.replica.get(ANN))?.attributes).toEqual({});
      await expectEverywhere({}, [value]);
      await expectConverged(nodes);
    });

    it("holds once a writable node has pulled both creations from a read-only relay", async () => {
      await create(c, granted);
      await create(a, granted);
      await write(a, revoke);
      if (when === "after") await purgeAfterMonth(a, b);
      await pullOnce(b, a);
      await restart(b, { readOnly: true });
      await pullOnce(b, c);
      await pullOnce(c, b);
      expect((await c.replica.get(ANN))?.attributes).toEqual({});
      await expectEverywhere({}, [value]);
    });
  });

  it("holds on a node that has stored both creations, and receives only the purged removal", async () => {
    await create(a, {});
    await create(c, granted);
    await pullOnce(c, a);
    await write(a, revoke);
    await purgeAfterMonth(a, b);
    await pullOnce(c, a);
    expect((await c.replica.get(ANN))?.attributes).toEqual({});
    await expectEverywhere({}, [value]);
  });

  it("holds after the purge against a grant that replaces an earlier removal in another creation", async () => {
    await create(c, {});
    await write(c, revoke);
    await create(a, {});
    await pullOnce(b, c);
    await write(c, grant);
    await write(a, revoke);
    await purgeAfterMonth(a, b);
    await pullOnce(a, c);
    expect((await a.replica.get(ANN))?.attributes).toEqual({});
    await expectEverywhere({}, [value]);
  });

  it("holds in a third creation, after a write to the combined entry", async () => {
    await create(a, {});
    await create(c, granted);
    await create(b, { ...granted, title: "old" });
    await write(b, revoke);
    await heal([a, b]);
    await write(b, { title: "new" });
    await expectEverywhere({ title: "new" }, [value]);
  });

  it("hides a default of another creation without a conflict, even after the purge", async () => {
    await create(a, granted, true);
    await create(b, granted, true);
    await write(a, revoke);
    await expectEverywhere({}, []);
    await purgeAfterMonth(...nodes);
    await expectEverywhere({}, []);
    expect([await isStored(a, "payroll"), await isStored(b, "door")]).toEqual([false, false]);
  });

  it("lists a default that only matches a trace, because the trace may belong to another element", async () => {
    const traceOf = (tag: string): number =>
      traceByteOf(ANN, { attribute: "tags", type: "set", key: elementKey(encodeValue(tag)) });
    const tags = Array.from({ length: 4_096 }, (_, at) => `tag ${at}`);
    const similar = tags.find((tag) => traceOf(tag) === traceOf("payroll")) as string;
    await create(a, { tags: ["payroll"] });
    await write(a, { tags: { remove: ["payroll"] } });
    await purgeAfterMonth(a, b);
    await create(c, { tags: [similar] }, true);
    await expectEverywhere({}, [similar]);
  });
});

describe("a write that has moved a value to the first creation", () => {
  it("is no removal for a node that rejoins after the purge", async () => {
    // A rejoin copies the entries in the order of their UUIDs, so the second creation arrives in an earlier commit.
    const uuid = "ffffffff-0000-4000-8000-000000000001" as Uuid;
    await restart(a, { chunk: { entriesMax: 1, bytesMax: 1_024 } });
    for (const { replica } of [a, b]) await replica.create({ price: 1, title: "old", tags: ["old"] }, { uuid });
    await heal(nodes);
    pass(1);
    await a.replica.modify(uuid, { price: 2 });
    await a.replica.modify(uuid, { title: "new", tags: { remove: ["old"] } });
    await purgeAfterMonth(a, b);
    await withLimits({ chunksAppliedMax: 1 }, () => pullOnce(c, a));
    await heal(nodes);
    expect((await a.replica.get(uuid))?.attributes).toEqual({ price: 2, title: "new" });
    expect(await conflictsOf(a)).toEqual([]);
    await expectConverged(nodes);
  });
});

describe("a removal from both creations", () => {
  it("is no conflict for a node that rejoins after the purge", async () => {
    // The second creation arrives in an earlier commit, while the first creation still has the element.
    const uuid = "ffffffff-0000-4000-8000-000000000001" as Uuid;
    await restart(a, { chunk: { entriesMax: 1, bytesMax: 1_024 } });
    for (const { replica } of [a, b]) await replica.create({ tags: ["old"] }, { uuid });
    await heal(nodes);
    pass(1);
    await a.replica.modify(uuid, { tags: { remove: ["old"] } });
    await purgeAfterMonth(a, b);
    await withLimits({ chunksAppliedMax: 1 }, () => pullOnce(c, a));
    await heal(nodes);
    expect(await conflictsOf(a)).toEqual([]);
    await expectConverged(nodes);
  });
});

describe("a late write", () => {
  it("is kept with its timestamp if it matches no trace", async () => {
    await create(a, { tags: ["payroll"], price: 1 });
    await heal(nodes);
    await write(c, { tags: { add: ["canteen"] }, price: 2 });
    await write(b, { price: 3 });
    await write(a, { tags: { remove: ["payroll"] } });
    await purgeAfterMonth(a);
    await pullOnce(c, a);
    await expectEverywhere({ tags: ["canteen"], price: 3 }, [2]);
  });

  it("is withheld if it was written under another merge type", async () => {
    await create(a, {});
    await heal(nodes);
    await restart(c, { attributes: {} });
    await c.replica.setSchema({ tags: { merge: "register" } });
    await write(c, { tags: ["canteen", "payroll"] });
    await write(a, { tags: { add: ["payroll"] } });
    await write(a, { tags: { remove: ["payroll"] } });
    await purgeAfterMonth(a, b);
    await expectEverywhere({ tags: ["canteen"] }, ["payroll"]);
  });
});

describe("the traces", () => {
  it("change nothing that readers see, and go with their entry", async () => {
    await create(a, { tags: ["kept", "payroll"] });
    await write(a, { tags: { remove: ["payroll"] } });
    const before = await a.replica.get(ANN);
    await purgeAfterMonth(...nodes);
    expect([await a.replica.get(ANN), ...(await a.replica.query()).entries]).toEqual([before, before]);
    expect([await isStored(a, "payroll"), await isStored(a, TRACES)]).toEqual([false, true]);
    await a.replica.delete(ANN);
    await purgeAfterMonth(...nodes);
    expect(await isStored(a, TRACES)).toBe(false);
  });
});

describe("a deletion that has missed an earlier creation", () => {
  it.each([
    ["keep-winner", { title: "first" }],
    ["delete", undefined],
  ] as const)("is listed until it is resolved with %s", async (action, attributes) => {
    await create(a, { title: "first" });
    await create(b, { title: "second" });
    await b.replica.delete(ANN);
    await purgeAfterMonth(...nodes);
    await expectConverged(nodes);
    const [conflict, ...others] = await conflictsOf(c);
    expect([conflict, others]).toMatchObject([
      { kind: "deletion", uuid: ANN, resolutions: ["keep-winner", "delete"] },
      [],
    ]);
    await c.replica.resolveConflict(conflict?.id ?? "", { action });
    await expectEverywhere(attributes, []);
    await purgeAfterMonth(...nodes);
    await expectEverywhere(attributes, []);
    expect(await isStored(a, "second")).toBe(false);
  });

  it("is no conflict if the other creation is later", async () => {
    await create(b, { title: "first" });
    await b.replica.delete(ANN);
    await create(a, { title: "second" });
    await expectEverywhere({ title: "second" }, []);
  });
});
