import { randomBytes, randomFillSync } from "node:crypto";
import { createReadStream, createWriteStream } from "node:fs";
import { mkdtemp, rm, stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { setTimeout as wait } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { PACKED_ROW_BYTES } from "@concordat/crdt";
import { type Channel, channelPair } from "@concordat/protocol";
import { openReplica, type Replica } from "@concordat/replica";
import type { Operation } from "@concordat/storage";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { median } from "../report/measurement.js";
import { sized } from "../sized.js";

/*
 * Measures the overhead of a version vector that has grown for a long time. The rows simulate 1,000 sites that boot
 * daily, and are written directly into the hub's LMDB database. Both nodes run in this process, and their channel is
 * uncompressed.
 */

const SITES = 1_000;
const DAY_MICROS = 86_400_000_000;
const STARTS = sized(3, 1);
/** The storage's last timer keeps a closed database in memory for up to five seconds. */
const RELEASE_MS = sized(6_000, 0);
const ROWS_WRITTEN_TOGETHER = 50_000;
/** The first byte of the key of each version vector row. The other eight bytes are the row's index. */
const ROW_KEY_PREFIX = "r".charCodeAt(0);
const [HUB, SITE] = ["repl://hub", "repl://site"];

interface RowFigures {
  readonly rows: number;
  /**
   * Whether a site is still protected against disk rollbacks. This protection requires a new writer UUID after each
   * reboot.
   */
  readonly isProtected: boolean;
  readonly memoryBytes: number;
  readonly startMs: number;
  readonly pullBytes: number;
  readonly reconnectionBytes: number;
  readonly refresh: { readonly processorMs: number; readonly bytes: number };
  readonly backup?: { readonly processorMs: number; readonly bytes: number; readonly restoreMs: number };
}

const kilobytes = (bytes: number): string => `${(bytes / 1e3).toFixed(0)} KB`;
const costText = (ms: number, bytes: number): string => `${(ms / 1e3).toFixed(1)} s, ${(bytes / 1e6).toFixed(0)} MB`;

const LINES: readonly (readonly [label: string, cell: (figures: RowFigures) => string])[] = [
  [
    "Days until 1,000 sites that boot daily produce that many rows",
    ({ rows }) => (rows / SITES).toLocaleString("en-US"),
  ],
  ["Sites are still protected against rollbacks", ({ isProtected }) => (isProtected ? "yes" : "no")],
  ["Memory per version vector row", ({ memoryBytes, rows }) => `${(memoryBytes / rows).toFixed(0)} bytes`],
  ["Startup CPU time per row", ({ rows, startMs }) => `${((1_000 * startMs) / rows).toFixed(2)} µs`],
  ["A site pulls after 1,000 boots elsewhere", ({ pullBytes }) => kilobytes(pullBytes)],
  [
    "The same, including the hub's preceding pull from the site",
    ({ reconnectionBytes }) => kilobytes(reconnectionBytes),
  ],
  [
    "A new site's refresh: CPU time of both nodes, and traffic",
    ({ refresh }) => costText(refresh.processorMs, refresh.bytes),
  ],
  ["A backup: CPU time and size", ({ backup }) => (backup ? costText(backup.processorMs, backup.bytes) : "")],
  ["A restore: CPU time", ({ backup }) => (backup ? `${(backup.restoreMs / 1e3).toFixed(1)} s` : "")],
];

/**
 * Runs the measurements for each version vector size, and also measures a backup at the last size. Returns a Markdown
 * table.
 */
export const measureRows = async (sizes: readonly number[]): Promise<string> => {
  const all: RowFigures[] = [];
  for (const [at, rows] of sizes.entries()) {
    const directory = await mkdtemp(join(tmpdir(), "concordat-rows-"));
    try {
      all.push(await measureSize(directory, rows, at === sizes.length - 1));
    } finally {
      await rm(directory, { recursive: true, force: true });
    }
  }
  return [
    ["Rows", ...sizes.map((rows) => rows.toLocaleString("en-US"))],
    ["---", ...sizes.map(() => "---:")],
    ...LINES.map(([label, cell]) => [label, ...all.map(cell)]),
  ]
    .map((cells) => `| ${cells.join(" | ")} |`)
    .join("\n");
};

const measureSize = async (directory: string, rows: number, withBackup: boolean): Promise<RowFigures> => {
  const hubPath = join(directory, "hub");
  const empty = await openReplica({ storage: lmdbStorage(hubPath) });
  await empty.create({ area: "all" });
  await empty.close();
  const baseline = await measureStart(hubPath);
  const nodeKeys = Array.from({ length: SITES }, () => randomBytes(8));
  const yesterdayMicros = 1_000 * Date.now() - DAY_MICROS;
  await addBoots(hubPath, nodeKeys, rows, yesterdayMicros);
  const start = await measureStart(hubPath);

  let hub = await openHub(hubPath);
  const site = await openReplica({ storage: lmdbStorage(join(directory, "site")) });
  try {
    const refresh = await refreshSite(site, hub);
    await hub.close();
    await addBoots(hubPath, nodeKeys, SITES, yesterdayMicros + DAY_MICROS);
    hub = await openHub(hubPath);
    const askedBytes = await pulledBytes(hub, site, [SITE, HUB]);
    const pullBytes = await pulledBytes(site, hub, [HUB, SITE]);
    if (site.ruv().size < rows + SITES) throw new Error(`The site has only ${site.ruv().size} rows.`);
    return {
      rows,
      isProtected: site.status().serverLimit?.isReached !== true,
      memoryBytes: start.memoryBytes - baseline.memoryBytes,
      startMs: start.processorMs - baseline.processorMs,
      pullBytes,
      reconnectionBytes: askedBytes + pullBytes,
      refresh,
      ...(withBackup && { backup: await measureBackup(hub, join(directory, "backup")) }),
    };
  } finally {
    await Promise.all([hub.close(), site.close()]);
  }
};

/**
 * Opens the hub, and configures one site as its replication partner. The site connects only when the benchmark tells it
 * to.
 */
const openHub = async (path: string): Promise<Replica> => {
  const hub = await openReplica({ storage: lmdbStorage(path) });
  const site = { reads: ["all", "site"], writes: ["site"] };
  const connect = (): Promise<Channel> => new Promise(() => undefined);
  hub.setPartners([{ origin: SITE, type: "mutual-pull", automaticRefresh: false, calls: true, site, connect }]);
  return hub;
};

/** Appends version vector rows for `count` boots to a closed database. The simulated boots end at `untilMicros`. */
const addBoots = async (
  path: string,
  nodeKeys: readonly Buffer[],
  count: number,
  untilMicros: number,
): Promise<void> => {
  const storage = lmdbStorage(path);
  const store = await storage.openStore((await storage.open()) ?? "");
  const snapshot = await store.snapshot();
  const range = { from: Uint8Array.of(ROW_KEY_PREFIX), to: Uint8Array.of(ROW_KEY_PREFIX + 1), reverse: true };
  const [last] = (await snapshot.scan(range, { rowsMax: 1, bytesMax: 1_024 })).rows;
  const first = last ? Number(Buffer.from(last.key).readBigUInt64BE(1)) + 1 : 0;
  await snapshot.close();
  for (let done = 0; done < count; done += ROWS_WRITTEN_TOGETHER) {
    const length = Math.min(ROWS_WRITTEN_TOGETHER, count - done);
    const values = randomFillSync(Buffer.alloc(length * PACKED_ROW_BYTES));
    const operations = Array.from({ length }, (_, at): Operation => {
      const key = Buffer.allocUnsafe(9).fill(ROW_KEY_PREFIX);
      key.writeBigUInt64BE(BigInt(first + done + at), 1);
      // Leave the random bytes in place as the first half of the writer UUID and as the lineage hash.
      const value = values.subarray(at * PACKED_ROW_BYTES, (at + 1) * PACKED_ROW_BYTES);
      const seen = BigInt(untilMicros - ((count - done - at) * DAY_MICROS) / SITES);
      nodeKeys[(done + at) % SITES]?.copy(value, 8);
      for (const [field, micros] of [seen, 0n, seen].entries()) value.writeBigUInt64BE(micros, 16 + 8 * field);
      return { key, value };
    });
    await store.commit({ operations });
  }
  await storage.close();
};

/** Measures the median CPU time to open a replica and read its status, and the memory that the open replica retains. */
const measureStart = async (path: string): Promise<{ readonly processorMs: number; readonly memoryBytes: number }> => {
  const [times, sizes]: [number[], number[]] = [[], []];
  for (let start = 0; start < STARTS; start += 1) {
    const { openBytes, processorMs } = await openAndClose(path);
    times.push(processorMs);
    await wait(RELEASE_MS);
    sizes.push(openBytes - (await usedBytes()));
  }
  return { processorMs: median(times), memoryBytes: median(sizes) };
};

const openAndClose = async (path: string): Promise<{ readonly processorMs: number; readonly openBytes: number }> => {
  await usedBytes();
  const [replica, processorMs] = await timed(async () => {
    const opened = await openReplica({ storage: lmdbStorage(path) });
    opened.status();
    return opened;
  });
  const openBytes = await usedBytes();
  await replica.close();
  return { processorMs, openBytes };
};

/**
 * Returns the size of the heap and of all buffers. Memory-mapped database pages are not included.
 */
const usedBytes = async (): Promise<number> => {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as () => void;
  // Buffers are freed in the background after a garbage collection, so it takes several collections to get a stable
  // result.
  for (let round = 0; round < 3; round += 1) {
    collect();
    await new Promise(setImmediate);
  }
  const { arrayBuffers, heapUsed } = process.memoryUsage();
  return arrayBuffers + heapUsed;
};

const timed = async <T>(work: () => Promise<T>): Promise<[result: T, processorMs: number]> => {
  const before = process.cpuUsage();
  const result = await work();
  const { system, user } = process.cpuUsage(before);
  return [result, (system + user) / 1_000];
};

const dial = (supplier: Replica, partners: [supplier: string, consumer: string]): Channel => {
  const [near, far] = channelPair({ partners });
  void supplier.accept(far);
  return near;
};

const bytesOf = ({ traffic }: Channel): number => traffic.bytesSent + traffic.bytesReceived;

const pulledBytes = async (consumer: Replica, supplier: Replica, partners: [string, string]): Promise<number> => {
  const channel = dial(supplier, partners);
  await consumer.pullFrom(channel);
  return bytesOf(channel);
};

const refreshSite = async (site: Replica, hub: Replica): Promise<RowFigures["refresh"]> => {
  const channels: Channel[] = [];
  const connect = async (): Promise<Channel> => {
    channels.push(dial(hub, [HUB, SITE]));
    return channels.at(-1) as Channel;
  };
  site.setPartners([{ origin: HUB, type: "mutual-pull", automaticRefresh: false, connect }]);
  const [{ kind }, processorMs] = await timed(() => site.refresh({ from: HUB, discardLocalChanges: true }));
  site.setPartners([]);
  if (kind !== "refreshed") throw new Error(`The refresh ended with ${kind}.`);
  return { processorMs, bytes: Math.max(...channels.map(bytesOf)) };
};

const measureBackup = async (hub: Replica, path: string): Promise<NonNullable<RowFigures["backup"]>> => {
  const [, processorMs] = await timed(() => pipeline(hub.backup(), createWriteStream(path)));
  const [{ kind }, restoreMs] = await timed(() => hub.restore({ backup: createReadStream(path) }));
  if (kind !== "restored") throw new Error(`The restore ended with ${kind}.`);
  return { processorMs, bytes: (await stat(path)).size, restoreMs };
};
