import { rm } from "node:fs/promises";
import type { Uuid } from "@concordat/crdt";
import * as protocol from "@concordat/protocol";
import * as replica from "@concordat/replica";
import * as storage from "@concordat/storage";
import fc from "fast-check";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { EARLY_RELEASES, RELEASES } from "../released/releases.js";
import { dialBetween } from "../testing/dial-between.js";
import { libraryOf, type ReleasedLibrary, unpackProgram } from "../testing/released-program.js";

const CURRENT: ReleasedLibrary = { protocol, replica, storage };

const attributes: replica.Schema = { total: { merge: "counter" }, amounts: { merge: "set" } };

let nowMicros = Date.UTC(2026, 0, 1) * 1_000;
const clock = { ...replica.systemClock, wallMicros: () => nowMicros++ };

interface Node {
  readonly name: string;
  readonly library: ReleasedLibrary;
  disk: storage.Storage;
  replica: replica.Replica;
}

let nodes: Node[] = [];

const closeNodes = async (): Promise<void> => {
  for (const node of nodes) await node.replica.close();
  nodes = [];
};

afterEach(closeNodes);

const pull = (consumer: Node, supplier: Node): Promise<replica.PullOutcome> =>
  consumer.replica.pullFrom(dialBetween(consumer, supplier), { connect: async () => dialBetween(consumer, supplier) });

/** Starts a node, and refreshes it from the first node. */
const join = async (name: string, library: ReleasedLibrary): Promise<Node> => {
  const disk = library.storage.memoryStorage();
  const node = {
    name,
    library,
    disk,
    replica: await library.replica.openReplica({ storage: disk, clock, attributes }),
  };
  const [first] = nodes;
  nodes.push(node);
  if (first === undefined) return node;
  const origin = `repl://${first.name}`;
  const connect = async (): Promise<protocol.Channel> => dialBetween(node, first);
  node.replica.setPartners([{ origin, type: "pull", automaticRefresh: false, connect }]);
  expect(await node.replica.refresh({ from: origin, discardLocalChanges: true })).toMatchObject({ kind: "refreshed" });
  node.replica.setPartners([]);
  return node;
};

/** Copies a closed database without its boot marker, as a disk snapshot would. */
const copyOf = async (source: storage.Storage): Promise<storage.Storage> => {
  const target = storage.memoryStorage();
  const name = (await source.open()) as string;
  await target.open();
  const snapshot = await (await source.openStore(name)).snapshot();
  const { rows } = await snapshot.scan({ from: new Uint8Array(0) }, { rowsMax: 1_000_000, bytesMax: 1 << 28 });
  await snapshot.close();
  await (await target.openStore(name)).commit({ operations: rows });
  await target.makeCurrent(name);
  await Promise.all([source.close(), target.close()]);
  return target;
};

/**
 * Reboots a node, and rolls its disk back to `snapshot` if given. Returns the contents of the node's disk from before
 * the reboot.
 */
const reboot = async (node: Node, snapshot?: storage.Storage): Promise<storage.Storage> => {
  const before = node.disk;
  await node.replica.close();
  node.disk = await copyOf(snapshot ?? before);
  node.replica = await node.library.replica.openReplica({ storage: node.disk, clock, attributes });
  return before;
};

/** Adds to the counter, and records the amount in a set so that the test knows which increments have survived. */
const count = (node: Node, uuid: Uuid, amount: number): Promise<void> =>
  node.replica.modify(uuid, { total: { increment: amount }, amounts: { add: [amount] } });

const amountsAt = async (node: Node, uuid: Uuid): Promise<readonly number[]> =>
  ((await node.replica.get(uuid))?.attributes.amounts ?? []) as readonly number[];

/** Replicates in all directions, and expects every node to count each surviving increment exactly once. */
const expectNothingLost = async (uuid: Uuid): Promise<void> => {
  const survived = new Set((await Promise.all(nodes.map((node) => amountsAt(node, uuid)))).flat());
  for (let round = 0; round < 2; round += 1)
    for (const consumer of nodes)
      for (const supplier of nodes) if (consumer !== supplier) await pull(consumer, supplier);
  for (const node of nodes) {
    expect(new Set(await amountsAt(node, uuid)), node.name).toEqual(survived);
    expect((await node.replica.get(uuid))?.attributes.total, node.name).toBe([...survived].reduce((a, b) => a + b, 0));
    expect((await node.replica.verify()).problems, node.name).toEqual([]);
  }
};

describe.each(RELEASES)("in a cluster with nodes running release %s", (release) => {
  let directory: string;
  let released: ReleasedLibrary;

  beforeAll(async () => {
    directory = await unpackProgram(release);
    released = await libraryOf(directory);
  });

  afterAll(() => rm(directory, { recursive: true }));

  const cluster = async () => {
    const current = await join("current", CURRENT);
    const uuid = await current.replica.create({ total: 1, amounts: [1] });
    return { current, uuid, witness: await join("witness", released), relay: await join("relay", released) };
  };

  it("a rolled-back node recovers lost writes from a partner that has already received its newer writes", async () => {
    const { current, witness, relay, uuid } = await cluster();
    await reboot(current);
    await count(current, uuid, 10);
    const snapshot = await reboot(current);
    await count(current, uuid, 100);
    await pull(witness, current);
    await reboot(current, snapshot);
    await count(current, uuid, 1_000);
    await pull(relay, current);
    await pull(witness, relay);
    await expectNothingLost(uuid);
    expect((await current.replica.get(uuid))?.attributes.total).toBe(1_111);
    expect(current.replica.status().rollback).toMatchObject({ recoveredEntries: 1 });
  });

  it("every surviving increment is counted exactly once in randomised scenarios with many rollbacks", async () => {
    const index = fc.nat(11);
    const step = fc.tuple(
      fc.constantFrom("count", "count", "pull", "pull", "pull", "reboot", "roll back"),
      index,
      index,
    );
    const property = fc.asyncProperty(fc.array(step, { maxLength: 40, size: "max" }), async (steps) => {
      const { current, uuid } = await cluster();
      const rebooting = [current, await join("second", CURRENT)].map((node) => ({
        node,
        snapshots: [] as storage.Storage[],
      }));
      for (const [at, [action, one, other]] of steps.entries()) {
        const [consumer, supplier] = [nodes[one % 4], nodes[other % 4]] as [Node, Node];
        const { node, snapshots } = rebooting[one % 2] as (typeof rebooting)[number];
        if (action === "count") await count(consumer, uuid, 2 ** (at + 1));
        if (action === "pull" && consumer !== supplier) await pull(consumer, supplier);
        if (action === "reboot") snapshots.push(await reboot(node));
        if (action === "roll back") snapshots.push(await reboot(node, snapshots[other % (snapshots.length || 1)]));
      }
      await expectNothingLost(uuid);
    });
    await fc.assert(property.afterEach(closeNodes), { numRuns: 20, seed: 1 });
  });

  it.runIf(release === "06b3216")("the reduced server limit persists across a reboot", async () => {
    const { current, witness, uuid } = await cluster();
    await pull(witness, current);
    for (let boot = 0; boot < 250; boot += 1) {
      // Advance the clock by an hour per boot, to stay within the limit on new writer UUIDs.
      nowMicros += 3_600_000_000;
      await reboot(current);
      await count(current, uuid, 1);
    }
    expect(current.replica.status().serverLimit).toMatchObject({ serversMax: 1_000, isReached: false });
  });

  it.skipIf(EARLY_RELEASES.includes(release))(
    "the older release opens a database that has several writer UUIDs",
    async () => {
      const { current, witness, uuid } = await cluster();
      const snapshot = await reboot(current);
      await count(current, uuid, 10);
      await pull(witness, current);
      await reboot(current, snapshot);
      await count(current, uuid, 100);
      await pull(current, witness);
      const downgraded = { ...current, library: released };
      nodes[0] = downgraded;
      await reboot(downgraded);
      await count(downgraded, uuid, 1_000);
      await expectNothingLost(uuid);
      expect((await witness.replica.get(uuid))?.attributes.total).toBe(1_111);
    },
  );
});
