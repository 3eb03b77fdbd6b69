// Full nodes of version 0.8 keep moved creations apart, whereas later versions move them together. The two repairs must
// not undo each other, and an operator must be able to merge an entry that version 0.8 has split.
import { rm } from "node:fs/promises";
import type { Uuid } from "@concordat/crdt";
import * as protocol from "@concordat/protocol";
import * as replica from "@concordat/replica";
import * as storage from "@concordat/storage";
import fc from "fast-check";
import { afterAll, afterEach, beforeAll, expect, it } from "vitest";
import { dialBetween, type ReplicaOfLibrary } from "../testing/dial-between.js";
import { libraryOf, type ReleasedLibrary, unpackProgram } from "../testing/released-program.js";

const CURRENT: ReleasedLibrary = { protocol, replica, storage };

const kinds = {
  folder: { area: { type: "string" }, note: { type: "string" }, parent: { reference: "folder", belongs: true } },
} as const;

const uuid = "22222222-2222-4222-8222-222222222222" as Uuid;
const ROUNDS_MAX = 5;

let nowMicros = Date.UTC(2026, 0, 1) * 1_000;
const clock = { ...replica.systemClock, wallMicros: () => nowMicros++ };

let directory: string;
let released: ReleasedLibrary;
let nodes: ReplicaOfLibrary[] = [];

beforeAll(async () => {
  directory = await unpackProgram("d8bd058");
  released = await libraryOf(directory);
});

afterAll(() => rm(directory, { recursive: true }));

const closeNodes = async (): Promise<void> => {
  for (const node of nodes) await node.replica.close();
  nodes = [];
};

afterEach(closeNodes);

/** Starts one full node for each library, in one cluster. */
const start = async (...libraries: ReleasedLibrary[]): Promise<ReplicaOfLibrary[]> => {
  for (const library of libraries) {
    const options = { storage: library.storage.memoryStorage(), clock, area: "area", history: true, ...{ kinds } };
    const node = {
      name: `hub-${nodes.length}`,
      library,
      replica: await library.replica.openReplica(options as replica.ReplicaOptions),
    };
    const [first] = nodes;
    nodes.push(node);
    if (first === undefined) continue;
    const origin = `repl://${first.name}`;
    const connect = async (): Promise<protocol.Channel> => dialBetween(node, first);
    node.replica.setPartners([{ origin, type: "pull", automaticRefresh: false, connect }]);
    await node.replica.refresh({ from: origin, discardLocalChanges: true });
    node.replica.setPartners([]);
  }
  return nodes;
};

const pull = (consumer: ReplicaOfLibrary, supplier: ReplicaOfLibrary): Promise<replica.PullOutcome> =>
  consumer.replica.pullFrom(dialBetween(consumer, supplier), { connect: async () => dialBetween(consumer, supplier) });

/** Replicates until no node has anything new, and expects all nodes to be equal then. */
const settle = async (): Promise<void> => {
  for (let round = 0, isBusy = true; isBusy; round += 1) {
    expect(round, "rounds of repairs").toBeLessThan(ROUNDS_MAX);
    isBusy = false;
    for (const consumer of nodes)
      for (const supplier of nodes)
        if (consumer !== supplier && (await pull(consumer, supplier)).kind !== "up-to-date") isBusy = true;
  }
  const views = await Promise.all(
    nodes.map(async ({ replica: one }) => ({
      digest: await one.digest(),
      attributes: (await one.get(uuid))?.attributes,
      conflicts: (await one.conflicts()).conflicts.map(({ id }) => id),
      problems: (await one.verify()).problems,
    })),
  );
  for (const view of views) expect(view).toEqual({ ...views[0], problems: [] });
};

const area = fc.constantFrom("north", "north", "south", "office");
const step = fc.record({
  action: fc.constantFrom("move", "move", "edit", "restore", "merge", "pull", "pull"),
  at: fc.nat(2),
  distance: fc.integer({ min: 1, max: 2 }),
  area,
});

it("repairs end, and the digests become equal, next to a full node of version 0.8", async () => {
  await fc.assert(
    fc
      .asyncProperty(
        fc.tuple(area, area, area),
        fc.array(step, { minLength: 6, maxLength: 14 }),
        async (areas, steps) => {
          await start(CURRENT, CURRENT, released);
          for (const [at, node] of nodes.entries())
            await node.replica.create({ kind: "folder", area: areas[at] as string }, { uuid });
          for (const { action, at, distance, area: target } of steps) {
            const node = nodes[at] as ReplicaOfLibrary;
            const { conflicts } = await node.replica.conflicts();
            const split = conflicts.find(({ resolutions }) => resolutions.includes("merge"));
            if (action === "pull") await pull(node, nodes[(at + distance) % nodes.length] as ReplicaOfLibrary);
            else if (action === "merge" && split) await node.replica.resolveConflict(split.id, { action });
            else if ((await node.replica.get(uuid)) === undefined) continue;
            else if (action === "move") await node.replica.modify(uuid, { area: target });
            else if (action === "edit") await node.replica.modify(uuid, { note: target });
            else if (action === "restore") {
              const { transactionId } = await node.replica.transact((transaction) => transaction.delete(uuid));
              await node.replica.revert({ transactions: [transactionId as Uuid] });
            }
          }
          await settle();
        },
      )
      .afterEach(closeNodes),
    { numRuns: 20 },
  );
});

it("merges an entry that version 0.8 has split, together with its children", async () => {
  const [first, second, current] = (await start(released, released, CURRENT)) as [
    ReplicaOfLibrary,
    ReplicaOfLibrary,
    ReplicaOfLibrary,
  ];
  const child = "33333333-3333-4333-8333-333333333333" as Uuid;
  for (const node of [first, second]) {
    await node.replica.create({ kind: "folder", area: "team" }, { uuid });
    await node.replica.create({ kind: "folder", parent: uuid }, { uuid: child });
  }
  await second.replica.modify(uuid, { area: "private", note: "confidential" });
  await settle();
  expect((await current.replica.conflicts()).conflicts).toMatchObject([{ kind: "creation" }, { kind: "creation" }]);

  await current.replica.resolveConflict(`creation.${uuid}`, { action: "merge", loser: 0 });
  await settle();
  expect((await first.replica.get(uuid))?.attributes).toMatchObject({ area: "private", note: "confidential" });
  expect((await first.replica.conflicts()).conflicts).toEqual([]);
  await first.replica.modify(uuid, { area: "archive" });
  await settle();
  expect((await first.replica.get(child))?.attributes.area).toBe("archive");
});
