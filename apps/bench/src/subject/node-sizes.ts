import { Bandwidth } from "@concordat/protocol/tls";
import { addFormerWriters } from "../fleet/former-writers.js";
import { type TrafficSample, watchTraffic } from "../fleet/traffic.js";
import { bytesIn } from "./directory-size.js";
import { opened, replicaIn } from "./node.js";
import { change } from "./node-writes.js";
import { usedPageBytesIn } from "./used-pages.js";

/** The disk space that a database uses, in bytes. */
export interface DiskSpace {
  readonly bytes: number;
  /**
   * The total size of the pages that contain rows. The rest of the file consists of free pages, whose number depends on
   * the timing of checkpoints.
   */
  readonly usedBytes: number;
}

/**
 * Returns the disk space that the database uses. The node is restarted first, so that its write-ahead log is not
 * counted.
 */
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
  await opened().replica.compact();
};

/** Overwrites one attribute of the first sample entry in `count` commits, so that only the commit history grows. */
export const commitOneByOne = async (count: number): Promise<void> => {
  for (let done = 0; done < count; done += 1)
    await change({ from: 0, count: 1, attribute: "city", value: `commit ${done}` });
};

/** Adds `count` servers to the version vector. */
export const addServers = (count: number): Promise<void> => addFormerWriters(opened().replica, count);

/**
 * Returns the time in milliseconds to open the database in `directory`. The database must not be open in another
 * process.
 */
export const startupMs = async (directory: string): Promise<number> => {
  const startedAtMs = performance.now();
  const replica = await replicaIn(directory);
  const ms = performance.now() - startedAtMs;
  await replica.close();
  return ms;
};

let sampleTraffic: (() => TrafficSample) | undefined;

/**
 * Limits the bandwidth of new inbound connections, as `bandwidth_max` does, and counts the bytes that they transfer.
 */
export const limitBandwidth = (bytesPerSecond: number): void => {
  opened().bandwidth = new Bandwidth(bytesPerSecond);
  sampleTraffic = watchTraffic();
};

/** Returns the bytes sent and received on the bandwidth-limited connections, including TLS overhead. */
export const trafficBytes = (): number => {
  if (sampleTraffic === undefined) throw new Error("The traffic is not being counted. Call limitBandwidth() first.");
  const { closedBytes, open } = sampleTraffic();
  return [...open.values()].reduce((bytes, { sent, received }) => bytes + sent + received, closedBytes);
};
