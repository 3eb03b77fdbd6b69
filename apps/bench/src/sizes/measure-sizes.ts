import type { Schema } from "@concordat/replica";
import { mediansOf } from "../report/measurement.js";
import { markdownTable } from "../report/table.js";
import { sized } from "../sized.js";
import { endSubjects, startSubject } from "../subject/start-subject.js";
import { temporaryDirectory } from "../subject/temporary-directory.js";
import { makePartners, type Node, startNode, startPair } from "../workload/nodes.js";
import { text } from "../workload/workload.js";

type Row = readonly [measurement: string, result: string];

const ENTRIES = sized(50_000, 100);
const SCHEMA: Schema = { name: { index: true } };

/**
 * The number of initial commits that are not measured, because they also allocate the free pages that LMDB reuses
 * later.
 */
const WARM_UP_COMMITS = sized(1_000, 2);
const COMMITS = sized(5_000, 2);
const COMMITS_PER_WEEK = 10 * 7 * 86_400;

const SERVERS = sized(10_000, 10);
const STARTUP_ROUNDS = sized(6, 2);

const SLOW_LINK_MEGABITS = 10;
/** A refresh of this many entries takes about five seconds over the slow link. */
const SLOW_LINK_ENTRIES = sized(30_000, 100);

/** Measures a node's disk and memory use, and a refresh over a slow link. Returns a Markdown table. */
export const measureSizes = async (): Promise<string> => {
  const rows: Row[] = [];
  for (const measure of [measureEntries, measureCommitHistory, measureVersionVector, measureSlowLink])
    rows.push(...(await measure().finally(endSubjects)));
  return markdownTable(["Measurement", "Result"], rows);
};

const measureEntries = async (): Promise<readonly Row[]> => {
  const supplier = await startNode(SCHEMA);
  const newBytes = await supplier.residentBytes();
  await supplier.fill(ENTRIES);
  const filledBytes = await supplier.residentBytes();
  const diskSpaceOf = async (node: Node): Promise<string> => {
    const { bytes, usedBytes } = await node.diskSpace();
    const [used, free] = [bytesEach(usedBytes, ENTRIES), bytesEach(Math.max(0, bytes - usedBytes), ENTRIES)];
    return `${mebibytes(bytes)} (per entry: ${used} in pages in use, ${free} in free pages)`;
  };
  const written = await diskSpaceOf(supplier);
  await supplier.compact();
  const compacted = await diskSpaceOf(supplier);
  const consumer = await startNode(SCHEMA);
  await makePartners(supplier, consumer);
  const { memoryMiB } = await consumer.refreshWatched();
  return [
    [`Disk space for ${text(ENTRIES)} entries`, written],
    ["The same, after compaction", compacted],
    ["The same, after a refresh", await diskSpaceOf(consumer)],
    ["Resident memory of a new process", mebibytes(newBytes)],
    [`Resident memory after writing ${text(ENTRIES)} entries`, mebibytes(filledBytes)],
    ["Peak additional memory that a new node uses to refresh those entries", `${memoryMiB.toFixed(0)} MiB`],
  ];
};

const measureCommitHistory = async (): Promise<readonly Row[]> => {
  const node = await startNode();
  await node.fill(1);
  await node.commitOneByOne(WARM_UP_COMMITS);
  const before = (await node.diskSpace()).usedBytes;
  await node.commitOneByOne(COMMITS);
  const bytes = (await node.diskSpace()).usedBytes - before;
  const weekBytes = (bytes / COMMITS) * COMMITS_PER_WEEK;
  return [
    ["Disk space for the commit history", `${bytesEach(bytes, COMMITS)} per commit`],
    ["The same, extrapolated to ten commits per second for 7 days", `${(weekBytes / 1e9).toFixed(1)} GB`],
  ];
};

const measureVersionVector = async (): Promise<readonly Row[]> => {
  const [few, many] = [temporaryDirectory("few-servers"), temporaryDirectory("many-servers")];
  const node = await startNode({}, many);
  const before = (await node.diskSpace()).usedBytes;
  await node.addServers(SERVERS);
  const bytes = (await node.diskSpace()).usedBytes - before;
  await endSubjects();
  // Measure each startup in a new process, because a real startup runs code that the JIT compiler has not optimised
  // yet.
  const startupOf = (directory: string) => (): Promise<number> =>
    startSubject("concordat").startupMs(directory).finally(endSubjects);
  const { fewMs, manyMs } = await mediansOf(STARTUP_ROUNDS, { fewMs: startupOf(few), manyMs: startupOf(many) });
  const msPerThousand = ((manyMs - fewMs) / SERVERS) * 1_000;
  return [
    [`Disk space for a version vector of ${text(SERVERS)} servers`, `${bytesEach(bytes, SERVERS)} per server`],
    ["Extra startup time with that version vector", `${msPerThousand.toFixed(0)} ms per 1,000 servers`],
  ];
};

const measureSlowLink = async (): Promise<readonly Row[]> => {
  const bytesPerSecond = (SLOW_LINK_MEGABITS * 1e6) / 8;
  const [supplier, consumer] = await startPair(SLOW_LINK_ENTRIES);
  await supplier.limitBandwidth(bytesPerSecond);
  const { ms, recordBytes } = await consumer.refreshCounted();
  return [
    [
      `Refresh of ${text(SLOW_LINK_ENTRIES)} entries at ${SLOW_LINK_MEGABITS} Mbit/s`,
      transfer(await supplier.trafficBytes(), ms / 1_000),
    ],
    [
      "Size of the uncompressed records, and their calculated transfer time at that speed",
      transfer(recordBytes, recordBytes / bytesPerSecond),
    ],
  ];
};

const mebibytes = (bytes: number): string => `${(bytes / 2 ** 20).toFixed(0)} MiB`;

const bytesEach = (bytes: number, count: number): string => `${text(Math.round(bytes / count))} bytes`;

const transfer = (bytes: number, seconds: number): string =>
  `${(bytes / 1e6).toFixed(1)} MB in ${seconds.toFixed(1)} s`;
