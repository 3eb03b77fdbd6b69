import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { type ReplicaMembers, serve } from "@concordat/cluster";
import type { Uuid } from "@concordat/crdt";
import { openReplica, type Replica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { processorMs } from "../subject/processor-time.js";
import { addFormerWriters } from "./former-writers.js";
import { type TrafficSample, watchTraffic } from "./traffic.js";

/* The hub for the fleet benchmark: a full node that runs in its own process. */

const PRODUCTS = 100;

const sampleTraffic = watchTraffic();
let replica: Replica;
let members: ReplicaMembers;
let throttle: NodeJS.Timeout | undefined;

export const open = async (directory: string, origin: string): Promise<void> => {
  replica = await openReplica({ storage: lmdbStorage(directory) });
  ({ members } = await serve(replica, { directory, origin }));
};

/**
 * Throttles this process to a fraction of one CPU core, to simulate a busy machine. A `share` of 1 removes the limit.
 */
export const limitProcessor = (share: number): void => {
  clearInterval(throttle);
  if (share >= 1) return;
  const never = new Int32Array(new SharedArrayBuffer(4));
  let usedMs = processorMs();
  throttle = setInterval(() => {
    Atomics.wait(never, 0, 0, (processorMs() - usedMs) * (1 / share - 1));
    usedMs = processorMs();
  }, 10);
};

/** Creates the shared catalogue, and returns the UUID of one product. */
export const seed = async (formerWriters: number): Promise<Uuid> => {
  await replica.transact(async (transaction) => {
    for (let at = 1; at < PRODUCTS; at += 1)
      await transaction.create({ area: "all", title: `Product ${at}`, price: at });
  });
  // The first invitation creates the cluster.
  await members.invite();
  if (formerWriters > 0) await addFormerWriters(replica, formerWriters);
  return replica.create({ area: "all", title: "Tea", price: 0 });
};

export const invite = (name: string): Promise<string> => members.invite({ name, reads: ["all", name], writes: [name] });

export const setPrice = async (product: Uuid, price: number): Promise<void> => {
  await replica.modify(product, { price });
};

export const token = (): string => replica.token();

/** Returns the number of sites that this hub pulls from and is in sync with. */
export const sitesInSync = (): number =>
  replica.status().partners.filter(({ connected, state }) => connected && state === "in-sync").length;

export const sample = (): TrafficSample & { readonly processorMs: number } => ({
  ...sampleTraffic(),
  processorMs: processorMs(),
});

/** Returns the resident memory after a garbage collection, in bytes. */
export const memoryBytes = (): number => {
  setFlagsFromString("--expose-gc");
  (runInNewContext("gc") as () => void)();
  return process.memoryUsage.rss();
};

/** Ends the process without closing anything, as a crash would. */
export const crash = (): void => process.exit();
