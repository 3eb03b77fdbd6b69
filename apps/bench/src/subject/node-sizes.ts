import { Bandwidth } from "@concordat/protocol/tls";
import { addFormerWriters } from "../fleet/former-writers.js";
import { type TrafficSample, watchTraffic } from "../fleet/traffic.js";
import { bytesIn } from "./directory-size.js";
import { opened, replicaIn } from "./node.js";
import { change } from "./node-writes.js";
import { usedPageBytesIn } from "./used-pages.js";

/** The disk space of a database, in bytes. */
export interface DiskSpace {
  readonly bytes: number;
  /**
   * The size of the pages that hold rows. The rest are free pages, whose number depends on the timing of checkpoints.
   */
  readonly usedBytes: number;
}

/** Returns the disk space of the database. The node is restarted, so that its write-ahead log does not count. */
export const diskSpace = async (): Promise<DiskSpace> => {
  const node = opened();
  await node.replica.close();
  const space = { bytes: bytesIn(node.directory), usedBytes: await usedPageBytesIn(node.directory) };
  node.replica = await replicaIn(node.directory, node.schema);
  return space;
};

/** Returns the resident memory of this process, including mapped files. */
export const residentBytes = (): number => process.memoryUsage.rss();

export const compact = async (): Promise<void> => {
  const outcome = await opened().replica.compact();
  if (outcome.kind !== "compacted") throw new Error(`The compaction did not complete: ${outcome.reason}`);
};

/** Overwrites one attribute of the first sample entry in `count` commits, so that only the commit history grows. */
export const commitOneByOne = async (count: number): Promise<void> => {
  for (let done = 0; done < count; done += 1)
    await change({ from: 0, count: 1, attribute: "city", value: `commit ${done}` });
};

/** Adds `count` servers to the version vector. */
export const addServers = (count: number): Promise<void> => addFormerWriters(opened().replica, count);

/** Returns the time in milliseconds to open the database in `directory`. No other process may have it open. */
export const startupMs = async (directory: string): Promise<number> => {
  const startedAtMs = performance.now();
  const replica = await replicaIn(directory);
  const ms = performance.now() - startedAtMs;
  await replica.close();
  return ms;
};

let sampleTraffic: (() => TrafficSample) | undefined;

/** Limits the connections that this node accepts from now on, as `bandwidth_max` does, and counts their bytes. */
export const limitBandwidth = (bytesPerSecond: number): void => {
  opened().bandwidth = new Bandwidth(bytesPerSecond);
  sampleTraffic = watchTraffic();
};

/** Returns the bytes on the limited connections in both directions, including TLS. */
export const trafficBytes = (): number => {
  if (sampleTraffic === undefined) throw new Error("The traffic is not being counted. Call limitBandwidth() first.");
  const { closedBytes, open } = sampleTraffic();
  return [...open.values()].reduce((bytes, { sent, received }) => bytes + sent + received, closedBytes);
};
