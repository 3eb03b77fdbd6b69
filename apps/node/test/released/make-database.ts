import { cp, rm } from "node:fs/promises";
import type { ServerUuid, Uuid } from "@concordat/crdt";
import { type Channel, channelPair, ProtocolError } from "@concordat/protocol";
import { openReplica, type PartnerOptions, type Replica, type ReplicaOptions, systemClock } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { exchangeBootMarker } from "../testing/boot-marker.js";
import { SCHEMA } from "./released-schema.js";

/**
 * This script fills the database of a stopped node with every kind of data, and kills its own process during a pull.
 * Nothing is closed, so the last commits are only in the write-ahead log. Before it kills itself, the script prints a
 * `MadeDatabase` object.
 */

export interface MadeDatabase {
  /** How far the replica's clock was ahead of this process's clock. */
  readonly aheadMs: number;
  readonly deleted: readonly string[];
  /** The feed position of an application that has seen the change to `read`, but not the change to `unread`. */
  readonly position: string;
  readonly read: string;
  readonly unread: string;
  readonly token: string;
}

const DAY_MS = 86_400_000;
let aheadMs = 0;
const clock = { ...systemClock, wallMicros: () => systemClock.wallMicros() + aheadMs * 1_000 };

interface Node {
  readonly name: string;
  readonly options: ReplicaOptions;
  replica: Replica;
}

const open = async (name: string, options: ReplicaOptions): Promise<Node> => {
  const whole = { clock, attributes: SCHEMA, chunk: { entriesMax: 2, bytesMax: 1_024 }, ...options };
  return { name, options: whole, replica: await openReplica(whole) };
};

const reopen = async (node: Node): Promise<void> => {
  node.replica = await openReplica(node.options);
};

const dial = (consumer: Node, supplier: Node): Channel => {
  const [near, far] = channelPair({ partners: [`repl://${supplier.name}`, `repl://${consumer.name}`] });
  void supplier.replica.accept(far);
  return near;
};

/** Delivers `frames` frames to the consumer, and then calls `end`. */
const endingAfter = (channel: Channel, frames: number, end: () => Promise<never>): Channel => {
  let left = frames;
  return {
    partner: channel.partner,
    get traffic() {
      return channel.traffic;
    },
    send: (parts) => channel.send(parts),
    close: (reason) => channel.close(reason),
    receive: async (options) => {
      left -= 1;
      return left < 0 ? end() : channel.receive(options);
    },
  };
};

/** Releases up to 2.0 return a failed outcome, and later releases throw it. */
const pull = (consumer: Node, supplier: Node): Promise<{ readonly kind: string }> =>
  consumer.replica
    .pullFrom(dial(consumer, supplier), { connect: async () => dial(consumer, supplier) })
    .catch((error: unknown) => Object(error).outcome ?? Promise.reject(error));

const sync = async (...nodes: readonly Node[]): Promise<void> => {
  for (const _ of nodes)
    for (const consumer of nodes)
      for (const supplier of nodes) if (consumer !== supplier) await pull(consumer, supplier);
};

/** Returns a partner that refuses the link's first connection attempt, so that only the refresh connects. */
const supplierFor = (connect: () => Channel): PartnerOptions => {
  let calls = 0;
  return {
    origin: "repl://supplier",
    type: "pull",
    automaticRefresh: false,
    connect: async () => {
      calls += 1;
      if (calls === 1) throw new ProtocolError("connection_refused", "not yet", { blame: "network" });
      return connect();
    },
  };
};

const refresh = async (consumer: Node, channel: () => Channel): Promise<void> => {
  consumer.replica.setPartners([supplierFor(channel)]);
  try {
    const { kind } = await consumer.replica.refresh({ from: "repl://supplier", discardLocalChanges: true });
    if (kind !== "refreshed") throw new Error(`The refresh did not complete: ${kind}`);
  } finally {
    consumer.replica.setPartners([]);
  }
};

const copyFrom = async (name: string, supplier: Node, options: Partial<ReplicaOptions> = {}): Promise<Node> => {
  const node = await open(name, { storage: memoryStorage(), ...options });
  await refresh(node, () => dial(node, supplier));
  return node;
};

const directory = String(process.argv[2]);
const a = await open("a", { storage: lmdbStorage(directory) });
const b = await copyFrom("b", a);
/** A replica without constraints, whose entries can violate the other replicas' schema. */
const c = await copyFrom("c", a, { attributes: { ...SCHEMA, class: {}, name: {}, member: { merge: "set" } } });
const note = { class: "note" };

// Delete an entry, a set element and a map key, and purge their tombstones. Also create a counter that all replicas
// agree on.
const purged = await a.replica.create({ ...note, title: "purged" });
const counted = await a.replica.create({
  ...note,
  title: "counted",
  hits: 5,
  tags: ["kept", "purged"],
  settings: { gone: 1, kept: true },
});
await a.replica.delete(purged);
await a.replica.modify(counted, { tags: { remove: ["purged"] }, settings: { remove: ["gone"] } });
await sync(a, b, c);
await sync(a, b, c);
aheadMs += 8 * DAY_MS;
await sync(a, b, c);
for (const { replica } of [a, b, c]) await replica.purge();

// Roll the disk back together with its boot marker, as resuming a VM snapshot that includes memory would. The replica
// then recovers from the fork under a new server UUID.
await a.replica.close();
const marker = await exchangeBootMarker(directory);
const snapshot = `${directory}.snapshot`;
await cp(directory, snapshot, { recursive: true, filter: (path) => !path.endsWith(".sock") });
await reopen(a);
await a.replica.modify(counted, { title: "forgotten by A", hits: { increment: 10 } });
await pull(b, a);
await a.replica.close();
await rm(directory, { recursive: true });
await cp(snapshot, directory, { recursive: true });
await rm(snapshot, { recursive: true });
await exchangeBootMarker(directory, marker);
await reopen(a);
await a.replica.modify(counted, { title: "written again by A", hits: { increment: 100 } });
const former: ServerUuid = a.replica.serverUuid;
const { kind } = await pull(a, b);
if (kind !== "forked" || a.replica.serverUuid === former)
  throw new Error(`The replica did not recover from the fork. The pull returned ${kind}.`);
await sync(a, b, c);

// Make the concurrent writes that cause each kind of conflict.
const person = { class: "person" };
const everything = {
  ...note,
  title: "every kind of value",
  text: "Zoë\u0000\n",
  integers: [0, -1, 2 ** 53 - 1, -(2n ** 63n), 2n ** 64n - 1n],
  number: 1.5,
  flag: true,
  bytes: Uint8Array.of(0, 1, 255),
  nested: { list: [[], {}], "": "empty name" },
  tags: ["a", 1, true],
  settings: { dark: true, size: 12 },
  hits: 3,
  highest: 7,
  words: "hello",
};
const whole = await a.replica.create(everything);
const edited = await a.replica.create({ ...note, title: "edited twice", settings: { k: 0 } });
const deletedThere = await a.replica.create({ ...note, title: "deleted there, updated here", tags: ["old"] });
const tombstone = await a.replica.create({ ...note, title: "deleted" });
const gone = await a.replica.create({ ...person, name: "gone" });
await sync(a, b, c);

const twice = "6a1d3f0e-0000-4000-8000-000000000001" as Uuid;
await a.replica.create({ ...note, title: "created by A" }, { uuid: twice });
await a.replica.create({ ...person, name: "same" });
await a.replica.modify(edited, { title: "by A", settings: { set: { k: "A" } }, highest: 3, words: "from-a" });
await a.replica.modify(deletedThere, { title: "updated after all", tags: { add: ["new"] } });
await a.replica.create({ ...note, title: "refers to one that goes", member: [gone, whole] });
await b.replica.create({ ...note, title: "created by B" }, { uuid: twice });
await b.replica.create({ ...person, name: "same" });
await b.replica.modify(edited, { title: "by B", settings: { set: { k: "B" } }, highest: 9, words: "from-b" });
await b.replica.delete(deletedThere);
await b.replica.delete(gone);
await b.replica.delete(tombstone);
await c.replica.create({ title: "has no class" });
await sync(a, b, c);
// @ts-expect-error: the releases before 3.0 remove a value with `undefined`.
await a.replica.modify(whole, { tags: { remove: [1] }, settings: { remove: ["size"] }, text: undefined });
await sync(a, b, c);

// Record the state that an application keeps between runs: its feed position and the token of its last write.
const changes = a.replica.changes()[Symbol.asyncIterator]();
const next = changes.next();
const read = await a.replica.create({ ...note, title: "read by a program" });
const { position } = (await next).value;
const unread = await a.replica.create({ ...note, title: "not read yet" });
const token = a.replica.token();
await changes.return?.();

// Interrupt a refresh, which writes to a second database. Create enough entries that some are stored before the refresh
// stops.
await b.replica.transact(async (tx) => {
  for (let index = 0; index < 160; index += 1) await tx.create({ ...note, title: `only at B ${index}` });
});
const lost = async (): Promise<never> => {
  throw new ProtocolError("connection_lost", "cut", { blame: "network" });
};
await refresh(a, () => endingAfter(dial(a, b), 70, lost)).then(
  () => {
    throw new Error("The refresh completed, but it should have been interrupted.");
  },
  (error: ProtocolError) => {
    if (error.code !== "connection_lost") throw error;
  },
);

// Interrupt a pull, so that some changes are stored but not yet recorded in the version vector.
for (let index = 0; index < 6; index += 1) await c.replica.create({ ...note, title: `delivered early ${index}` });
const { liveEntries } = a.replica.status().totals;
const killed = async (): Promise<never> => {
  while (a.replica.status().totals.liveEntries === liveEntries) await clock.sleep(1);
  const made: MadeDatabase = { aheadMs, deleted: [tombstone, gone, purged], position, read, unread, token };
  process.stdout.write(JSON.stringify(made), () => process.kill(process.pid, "SIGKILL"));
  return new Promise(() => {});
};
await a.replica.pullFrom(endingAfter(dial(a, c), 4, killed));
throw new Error(`The pull into ${directory} completed before the process was killed.`);
