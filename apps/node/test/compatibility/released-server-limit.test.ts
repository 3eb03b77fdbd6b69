import { rm } from "node:fs/promises";
import * as protocol from "@concordat/protocol";
import * as replica from "@concordat/replica";
import * as storage from "@concordat/storage";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { CLUSTER_RELEASES, RELEASES } from "../released/releases.js";
import { dialBetween } from "../testing/dial-between.js";
import { addFormerWriters } from "../testing/former-writers.js";
import { libraryOf, type ReleasedLibrary, unpackProgram } from "../testing/released-program.js";

/*
 * Nodes running older releases can replicate with a cluster whose version vector is too large to send in one piece,
 * both before and after the server limit is raised. Once the vector exceeds the size that the older nodes support,
 * those nodes are rejected. They deliver their writes after an upgrade.
 */

const CURRENT: ReleasedLibrary = { protocol, replica, storage };

interface Node {
  readonly name: string;
  readonly disk: storage.Storage;
  library: ReleasedLibrary;
  replica: replica.Replica;
}

let nodes: Node[] = [];

afterEach(async () => {
  for (const node of nodes) await node.replica.close();
  nodes = [];
});

const open = async (name: string, library: ReleasedLibrary): Promise<Node> => {
  const disk = storage.memoryStorage();
  nodes.push({ name, library, disk, replica: await library.replica.openReplica({ storage: disk }) });
  return nodes.at(-1) as Node;
};

const restart = async (node: Node, library: ReleasedLibrary, whileClosed?: () => Promise<void>): Promise<void> => {
  await node.replica.close();
  await whileClosed?.();
  node.library = library;
  node.replica = await library.replica.openReplica({ storage: node.disk });
};

const pull = (consumer: Node, supplier: Node): Promise<replica.PullOutcome> =>
  consumer.replica.pullFrom(dialBetween(consumer, supplier));

const copyOf = async (supplier: Node, name: string, library: ReleasedLibrary): Promise<Node> => {
  const node = await open(name, library);
  const origin = `repl://${supplier.name}`;
  const connect = async (): Promise<protocol.Channel> => dialBetween(node, supplier);
  node.replica.setPartners([{ origin, type: "pull", automaticRefresh: false, connect }]);
  expect(await node.replica.refresh({ from: origin, discardLocalChanges: true })).toMatchObject({ kind: "refreshed" });
  node.replica.setPartners([]);
  return node;
};

/** Adds `count` version vector rows for unused writer UUIDs to a node that runs this version. */
const addWriters = (node: Node, count: number): Promise<void> => {
  const first = node.replica.ruv().size;
  return restart(node, CURRENT, () => addFormerWriters(node.disk, first, count));
};

let released: ReleasedLibrary;

/** Sets `released` to the given release's library for the tests in the enclosing block. */
const useRelease = (release: string): void => {
  let directory: string;

  beforeAll(async () => {
    directory = await unpackProgram(release);
    released = await libraryOf(directory);
  });

  afterAll(() => rm(directory, { recursive: true, force: true }));
};

describe.each(RELEASES)("release %s", (release) => {
  useRelease(release);

  it("relays writes and a large version vector, even after the server limit has been raised", async () => {
    const a = await open("a", CURRENT);
    await addWriters(a, 150);
    const relay = await copyOf(a, "relay", released);
    const b = await copyOf(relay, "b", CURRENT);
    if (RELEASES.indexOf(release) < RELEASES.indexOf("262a7a6"))
      await expect(a.replica.raiseServerLimit()).rejects.toThrow("repl://relay");
    await a.replica.raiseServerLimit({ force: true });
    await addWriters(a, 30);
    for (const node of [a, relay, b]) await node.replica.create({ from: node.name });
    for (const [consumer, supplier] of [
      [relay, a],
      [b, relay],
      [relay, b],
      [a, relay],
    ] as const)
      await pull(consumer, supplier);
    for (const node of [a, relay, b]) {
      expect((await node.replica.list()).entries).toHaveLength(3);
      expect(new Map(node.replica.ruv())).toEqual(new Map(a.replica.ruv()));
    }
  });
});

describe.each(CLUSTER_RELEASES)("release %s with sites and a large version vector", (release) => {
  useRelease(release);

  /**
   * Registers sites that read the area `all` and write to their own areas. The sites connect only when the test tells
   * them to.
   */
  const admit = (hub: Node, names: readonly string[]): void =>
    hub.replica.setPartners(
      names.map((name) => ({
        origin: `repl://${name}`,
        type: "mutual-pull",
        automaticRefresh: false,
        calls: true,
        site: { reads: ["all", name], writes: [name] },
        connect: () => new Promise(() => undefined),
      })),
    );

  it.each(["hub", "site"])("replicates a large version vector when the older node is the %s", async (role) => {
    const a = await open("a", CURRENT);
    await addWriters(a, 150);
    await a.replica.raiseServerLimit();
    await a.replica.create({ area: "all" });
    const hub = await copyOf(a, "hub", role === "hub" ? released : CURRENT);
    admit(hub, ["s1", "s2"]);
    const sites = [await copyOf(hub, "s1", role === "site" ? released : CURRENT), await copyOf(hub, "s2", CURRENT)];
    await addWriters(a, 30);
    await a.replica.create({ area: "all" });
    for (const site of sites) {
      await site.replica.create({ area: site.name });
      await pull(hub, site);
    }
    await pull(hub, a);
    await pull(a, hub);
    expect((await a.replica.list()).entries).toHaveLength(4);
    for (const site of sites) {
      await pull(site, hub);
      const { entries } = await site.replica.list();
      expect(entries.map(({ attributes }) => attributes.area).sort()).toEqual(["all", "all", site.name]);
      expect(new Map(site.replica.ruv())).toEqual(new Map(a.replica.ruv()));
    }
  });
});

describe("version 0.5", () => {
  useRelease("8500a0a");

  it("opens the database as long as the version vector is within the size limit", async () => {
    const a = await open("a", CURRENT);
    await addWriters(a, 150);
    const b = await copyOf(a, "b", CURRENT);
    await a.replica.raiseServerLimit();
    await pull(b, a);
    await restart(b, released);
    await b.replica.create({});
    expect(await pull(a, b)).toEqual({ kind: "applied", entries: 1 });
    expect((await b.replica.verify()).problems).toEqual([]);
  });

  it("a 0.5 node is rejected if the version vector exceeds 100,000 rows, and delivers its writes once upgraded", async () => {
    const a = await open("a", CURRENT);
    const old = await copyOf(a, "old", released);
    await a.replica.raiseServerLimit({ force: true });
    await addWriters(a, protocol.PARTED_SERVERS_MAX);
    const uuid = await old.replica.create({ from: "old" });
    const rejection = /supports only 100000\. Upgrade the node/;
    await expect(pull(old, a)).rejects.toThrow(rejection);
    await expect(pull(a, old)).rejects.toThrow(rejection);

    await restart(old, CURRENT);
    await pull(a, old);
    await pull(old, a);
    expect((await a.replica.get(uuid))?.attributes).toEqual({ from: "old" });
    expect(old.replica.ruv().size).toBe(a.replica.ruv().size);
  });
});
