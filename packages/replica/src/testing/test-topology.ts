import type { Uuid } from "@concordat/crdt";
import { type Channel, channelPair, ProtocolError } from "@concordat/protocol";
import { memoryStorage, type Storage } from "@concordat/storage";
import { expect } from "vitest";
import { seededRandom } from "../../../../scripts/testing/seeded-random.js";
import { outcomeOf } from "../api/failed-outcome.js";
import type { Replica, ReplicaOptions, Schema } from "../index.js";
import {
  openReplica,
  type PartnerOptions,
  type PullOutcome,
  type RefreshOptions,
  type RefreshOutcome,
} from "../index.js";
import { internalsOf } from "../internals/internals-of.js";
import { type ManualClock, manualClock } from "./manual-clock.js";
import { nextSeed } from "./node-seeds.js";
import { type Cut, cutAfter } from "./wire.js";

/** A replica that pulls only when the test tells it to, together with its options and its clock. */
export interface TestNode {
  readonly name: string;
  readonly options: ReplicaOptions & { readonly storage: Storage };
  readonly clock: ManualClock;
  replica: Replica;
}

export const SCHEMA: Schema = { tags: { merge: "set" }, settings: { merge: "map" }, hits: { merge: "counter" } };

export const testNode = async (name: string, options: Partial<ReplicaOptions> = {}): Promise<TestNode> => {
  const clock = manualClock();
  const whole = {
    storage: memoryStorage(),
    clock,
    random: seededRandom(nextSeed()),
    attributes: SCHEMA,
    chunk: { entriesMax: 2, bytesMax: 1024 },
    ...options,
  };
  return { name, options: whole, clock, replica: await openMoving(whole) };
};

/**
 * Opens a replica on which entries without a schema can move even if there are sites. Devices, reverts and stored
 * writes make such moves too, so they must replicate. A replica with kinds follows the ordinary rule.
 */
const openMoving = async (options: ReplicaOptions): Promise<Replica> => {
  const replica = await openReplica(options);
  if (options.kinds === undefined) internalsOf(replica).sites.movableKinds = () => undefined;
  return replica;
};

/** Closes and reopens the replica, as a restarted process does. */
export const restart = async (node: TestNode, options: Partial<ReplicaOptions> = {}): Promise<void> => {
  await node.replica.close();
  node.replica = await openMoving({ ...node.options, ...options });
};

export const originOf = ({ name }: TestNode): string => `repl://${name}`;

/** Opens a connection on which `supplier` answers `consumer`. */
export const dial = (consumer: TestNode, supplier: TestNode, cut: Cut = {}): Channel => {
  const [near, far] = channelPair({ partners: [originOf(supplier), originOf(consumer)] });
  void supplier.replica.accept(far);
  return cut.afterFrames === undefined ? near : cutAfter(near, cut.afterFrames);
};

/** Pulls once. Returns "cut" if the connection is interrupted. */
export const pullOnce = async (consumer: TestNode, supplier: TestNode, cut: Cut = {}): Promise<PullOutcome | "cut"> => {
  try {
    return await outcomeOf(
      consumer.replica.pullFrom(dial(consumer, supplier, cut), {
        connect: async () => dial(consumer, supplier),
      }),
    );
  } catch (error) {
    if (error instanceof ProtocolError && error.code === "connection_lost") return "cut";
    throw error;
  }
};

export interface TestRefreshOptions extends RefreshOptions {
  /** The connection to use. */
  readonly over?: Channel;
}

/** Refreshes `consumer` from `supplier` over a new connection. */
export const refreshFrom = async (
  consumer: TestNode,
  supplier: TestNode,
  { over, ...options }: TestRefreshOptions = {},
): Promise<RefreshOutcome> => {
  const origin = originOf(supplier);
  const connect = async (): Promise<Channel> => over ?? dial(consumer, supplier);
  consumer.replica.setPartners([{ origin, type: "pull", connect: neverOnItsOwn(connect), automaticRefresh: false }]);
  try {
    return await outcomeOf(consumer.replica.refresh({ from: origin, ...options }));
  } finally {
    consumer.replica.setPartners([]);
  }
};

/** Creates a node for each name, and refreshes the others from the first. */
export const topology = async (
  names: readonly string[],
  options: Partial<Omit<ReplicaOptions, "storage">> = {},
): Promise<TestNode[]> => {
  const nodes: TestNode[] = [];
  for (const name of names) {
    const node = await testNode(name, options);
    const [first] = nodes;
    if (first) await refreshFrom(node, first);
    nodes.push(node);
  }
  return nodes;
};

/** Returns the options that make `to` a partner of `from`, for `setPartners`. */
export const partner = (from: TestNode, to: TestNode, options: Partial<PartnerOptions> = {}): PartnerOptions => ({
  origin: originOf(to),
  type: "mutual-pull",
  connect: async () => dial(from, to),
  automaticRefresh: false,
  ...options,
});

/** Makes every node pull from every other, for enough rounds that all changes reach all nodes. */
export const heal = async (nodes: readonly TestNode[]): Promise<void> => {
  for (let round = 0; round < nodes.length; round += 1) {
    for (const consumer of nodes)
      for (const supplier of nodes) if (consumer !== supplier) await pullOnce(consumer, supplier);
  }
};

/** Expects `verify` to find no problem. */
export const expectSound = async (nodes: readonly TestNode[]): Promise<void> => {
  for (const { name, replica } of nodes) expect((await replica.verify()).problems, name).toEqual([]);
};

/** Expects that all nodes have the same digest and pass `verify`. */
export const expectConverged = async (nodes: readonly TestNode[]): Promise<void> => {
  const [first, ...others] = nodes;
  const digest = await first?.replica.digest();
  for (const { name, replica } of others) expect(await replica.digest(), name).toEqual(digest);
  await expectSound(nodes);
};

export const closeAll = async (nodes: readonly TestNode[]): Promise<void> => {
  for (const { replica } of nodes) await replica.close();
};

/** Refuses the first connection that the link opens, so that only the test's refresh connects. */
const neverOnItsOwn = (connect: () => Promise<Channel>): (() => Promise<Channel>) => {
  let calls = 0;
  return () => {
    calls += 1;
    if (calls > 1) return connect();
    return Promise.reject(new ProtocolError("connection_refused", "not before the test says so", { blame: "network" }));
  };
};

/** Creates `count` entries in one transaction. */
export const createEntries = async ({ replica }: TestNode, count: number, text = "entry"): Promise<Uuid[]> => {
  const { result } = await replica.transact(async (transaction) => {
    const uuids: Uuid[] = [];
    for (let index = 0; index < count; index += 1) uuids.push(await transaction.create({ title: `${text} ${index}` }));
    return uuids;
  });
  return result;
};
