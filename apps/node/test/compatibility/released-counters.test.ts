// These tests run version 1.1.0, which cannot read compact counters, next to the current version.
import { rm } from "node:fs/promises";
import { Readable } from "node:stream";
import * as protocol from "@concordat/protocol";
import * as replica from "@concordat/replica";
import * as storage from "@concordat/storage";
import { afterAll, afterEach, beforeAll, expect, it } from "vitest";
import { dialBetween } from "../testing/dial-between.js";
import { eventually } from "../testing/eventually.js";
import { libraryOf, type ReleasedLibrary, unpackProgram } from "../testing/released-program.js";

const CURRENT: ReleasedLibrary = { protocol, replica, storage };
const kinds = { stock: { quantity: { merge: "counter", ordered: true } } } as const;

interface Node {
  readonly name: string;
  readonly disk: storage.Storage;
  library: ReleasedLibrary;
  replica: replica.Replica;
}

let directory: string;
let released: ReleasedLibrary;
let nodes: Node[] = [];

beforeAll(async () => {
  directory = await unpackProgram("8eb6811");
  released = await libraryOf(directory);
});

afterAll(() => rm(directory, { recursive: true, force: true }));

afterEach(async () => {
  for (const node of nodes) await node.replica.close();
  nodes = [];
});

const link = (node: Node, supplier: Node): void => {
  const connect = async (): Promise<protocol.Channel> => dialBetween(node, supplier);
  node.replica.setPartners([{ origin: `repl://${supplier.name}`, type: "pull", automaticRefresh: false, connect }]);
};

const refresh = (node: Node, supplier: Node, options: replica.RefreshOptions = { discardLocalChanges: true }) => {
  link(node, supplier);
  return node.replica
    .refresh({ from: `repl://${supplier.name}`, ...options })
    .finally(() => node.replica.setPartners([]));
};

const open = async (name: string, library: ReleasedLibrary, supplier?: Node): Promise<Node> => {
  const disk = storage.memoryStorage();
  const node: Node = { name, library, disk, replica: await library.replica.openReplica({ storage: disk, kinds }) };
  nodes.push(node);
  if (supplier) await refresh(node, supplier);
  return node;
};

const restart = async (node: Node, library: ReleasedLibrary): Promise<void> => {
  await node.replica.close();
  node.library = library;
  node.replica = await library.replica.openReplica({ storage: node.disk, kinds });
};

const pull = (consumer: Node, supplier: Node) => consumer.replica.pullFrom(dialBetween(consumer, supplier));

const meet = (one: Node, other: Node) => pull(one, other).then(() => pull(other, one));

/** Sends the total of the node's till, which has sold `count` items. */
const sell = (node: Node, uuid: replica.Uuid, count: number) =>
  node.replica.modify(uuid, { quantity: { by: node.name, step: count, total: -count } });

const stockOn = async (node: Node, uuid: replica.Uuid) => (await node.replica.get(uuid))?.attributes.quantity;

const backupOf = async (node: Node): Promise<Readable> =>
  Readable.from(await Readable.from(node.replica.backup()).toArray());

const openHub = async (library = CURRENT) => {
  const hub = await open("hub", library);
  return { hub, uuid: await hub.replica.create({ kind: "stock", quantity: 100 }) };
};

it("replicates counters with 1.1.0 and can be downgraded, as long as the switch is off", async () => {
  const { hub, uuid } = await openHub();
  const old = await open("old", released, hub);
  await sell(hub, uuid, 1);
  await sell(old, uuid, 2);
  await meet(hub, old);
  await restart(hub, released);
  expect([await stockOn(hub, uuid), (await hub.replica.verify()).problems]).toEqual([97, []]);
  expect(await hub.replica.digest()).toEqual(await old.replica.digest());
});

it("names an older node, even behind a partner and after a restart, until that node is upgraded", async () => {
  const { hub } = await openHub();
  const relay = await open("relay", CURRENT, hub);
  const old = await open("old", released, relay);
  await meet(hub, relay);
  await meet(old, relay);
  for (const node of [hub, relay]) {
    await restart(node, CURRENT);
    await expect(node.replica.enableCompactCounters()).rejects.toThrow(/1\.2.*repl:\/\/old/);
  }
  // The report is no obstacle to the other switch.
  for (const node of [hub, old]) await node.replica.raiseServerLimit();
  await restart(old, CURRENT);
  await meet(old, relay);
  await meet(hub, relay);
  await hub.replica.enableCompactCounters();
});

it("tells a linked older node which version it needs, and counts its sales after the upgrade", async () => {
  const { hub, uuid } = await openHub();
  const old = await open("old", released, hub);
  link(old, hub);
  const partner = async () => old.replica.status().partners[0];
  await eventually(partner, (status) => status?.state === "in-sync");
  await hub.replica.enableCompactCounters({ force: true });
  await sell(hub, uuid, 1);
  await sell(old, uuid, 2);
  await eventually(partner, (status) => /Concordat 1\.2/.test(status?.message ?? ""));
  await expect(pull(old, hub)).rejects.toThrow("Concordat 1.2");
  await expect(pull(hub, old)).rejects.toThrow("Concordat 1.2");
  expect(await stockOn(old, uuid)).toBe(98);

  await restart(old, CURRENT);
  await meet(hub, old);
  for (const node of nodes) expect(await stockOn(node, uuid)).toBe(97);
  await expect(restart(old, released)).rejects.toThrow("newer version");
});

it.each<[string, (node: Node, hub: Node) => Promise<unknown>]>([
  ["a pull", async () => undefined],
  ["a refresh", (node, hub) => refresh(node, hub)],
  ["a compaction", (node) => node.replica.compact()],
  ["a new server UUID", (node) => node.replica.renewServerUuid()],
  ["a restore", async (node, hub) => node.replica.restore({ backup: await backupOf(hub), discardLocalChanges: true })],
])("keeps 1.1.0 from opening the database or its backup after %s", async (_, replace) => {
  const { hub, uuid } = await openHub();
  const [node, old] = [await open("node", CURRENT, hub), await open("old", released)];
  await hub.replica.enableCompactCounters();
  await sell(hub, uuid, 1);
  await pull(node, hub);
  await replace(node, hub);
  await expect(old.replica.restore({ backup: await backupOf(node) })).rejects.toThrow("newer version");
  await expect(restart(node, released)).rejects.toThrow("newer version");
  await restart(node, CURRENT);
  expect([await stockOn(node, uuid), node.replica.status().compactCounters]).toEqual([99, true]);
});

it("rejects a merge with a cluster of 1.1.0 in both directions, and names the version", async () => {
  const { hub } = await openHub();
  await hub.replica.enableCompactCounters();
  const old = await open("old", released);
  for (const [node, supplier] of [
    [hub, old],
    [old, hub],
  ] as const) {
    const outcome = await refresh(node, supplier, { keepLocalChanges: true }).then(JSON.stringify, String);
    expect(outcome).toContain("Concordat 1.2");
  }
  expect(hub.replica.domainUuid).not.toBe(old.replica.domainUuid);
});

it("recombines an entry that 1.1.0 has stored after a stocktake", async () => {
  const { hub, uuid } = await openHub(released);
  await hub.replica.delete(uuid);
  const shop = await open("shop", released, hub);
  for (const node of nodes) await node.replica.create({ kind: "stock", quantity: 70 }, { uuid, again: true });
  await meet(hub, shop);
  await sell(hub, uuid, 2);
  await sell(shop, uuid, 4);
  // The stocktake must be later than the shop's sale, which it has not seen.
  await eventually(
    async () => Date.now() * 1_000 - 1_000,
    (micros) => [...shop.replica.ruv().values()].every(({ seen }) => seen < micros),
  );
  await restart(hub, released);
  await hub.replica.modify(uuid, { quantity: 50 });
  await meet(hub, shop);
  expect(await stockOn(hub, uuid)).toBe(50);

  await restart(hub, CURRENT);
  expect([await stockOn(hub, uuid), (await hub.replica.verify()).problems]).toEqual([46, []]);
  await sell(hub, uuid, 10);
  expect(await stockOn(hub, uuid)).toBe(38);
});
