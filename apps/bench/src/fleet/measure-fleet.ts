import { setTimeout as wait } from "node:timers/promises";
import { median } from "../report/measurement.js";
import { endSubjects } from "../subject/start-subject.js";
import { Fleet } from "./fleet.js";
import { type Bytes, standingBytes } from "./traffic.js";

/** Each connection has one heartbeat in this time, so windows of this length contain the same idle traffic. */
const HEARTBEAT_MS = 30_000;
/** A site meets its hub within one round after the hub has restarted. */
const ROUND_MS = 10_000;
const DAY_MS = 86_400_000;
/** A resting site visits a full node every ten minutes, and its version vector is updated every four hours. */
const VISITS_PER_DAY = 144;
const CATCH_UPS_PER_DAY = 6;
const WRITERS = 10;
const JOINS = 5;

/** The results for one size of the fleet. */
interface Figures {
  readonly writeBytes: number;
  /** For a site's first write after all other sites have written. */
  readonly lateWriteBytes: number;
  readonly idleBytesPerDay: number;
  readonly idleProcessorShare: number;
  readonly joinProcessorMs: number;
  readonly connectionsPerSite: number;
  readonly refused: number;
  readonly restartMs: number;
  readonly sharedChangeMs: number;
  readonly sharedChangeProcessorMs: number;
  readonly memoryBytes: number;
}

const ROWS: readonly (readonly [label: string, cell: (figures: Figures, smallest: Figures) => string])[] = [
  ["Bytes that the hub sends for one write in one area", ({ writeBytes }) => kilobytes(writeBytes)],
  ["The same, if all other sites have written since that site's last write", (one) => kilobytes(one.lateWriteBytes)],
  ["Traffic of an idle site per day", ({ idleBytesPerDay }) => `${(idleBytesPerDay / 1e6).toFixed(1)} MB`],
  [
    "One more site joins: CPU time of the hub",
    ({ joinProcessorMs: ms }, smallest) => `${ms.toFixed(0)} ms (${(ms / smallest.joinProcessorMs).toFixed(1)} ×)`,
  ],
  [
    "Connections per site after the hub restarts",
    (one) => `${one.connectionsPerSite.toFixed(1)} (${one.refused} refused)`,
  ],
  ["Time from the restart until all sites are in sync", ({ restartMs }) => seconds(restartMs)],
  ["Time until a change in a shared area has reached every site", ({ sharedChangeMs }) => seconds(sharedChangeMs)],
  ["CPU time of the hub for that change", (one) => `${one.sharedChangeProcessorMs.toFixed(0)} ms`],
  ["CPU load of the idle hub", ({ idleProcessorShare }) => `${(idleProcessorShare * 100).toFixed(1)}%`],
  ["Resident memory of the hub", ({ memoryBytes }) => `${(memoryBytes / 2 ** 20).toFixed(0)} MiB`],
];

const kilobytes = (bytes: number): string => `${(bytes / 1_000).toFixed(1)} KB`;

const seconds = (ms: number): string => `${(ms / 1_000).toFixed(2)} s`;

/** Grows one fleet through `sizes`, and measures it at each size. Returns a Markdown table. */
export const measureFleet = async (sizes: readonly number[], formerWriters: number): Promise<string> => {
  if (!sizes.every((size, at) => Number.isInteger(size) && size >= (sizes[at - 1] ?? 0) + JOINS + WRITERS))
    throw new RangeError(`Each number of sites must exceed the previous one by at least ${JOINS + WRITERS}.`);
  const results: Figures[] = [];
  try {
    const fleet = await Fleet.start(formerWriters);
    for (const size of sizes) {
      process.stderr.write(`Starting ${size} sites.\n`);
      results.push(await measureAt(fleet, size));
    }
  } finally {
    await endSubjects();
  }
  const lines = [
    ["Live sites", ...sizes.map((size) => size.toLocaleString("en-US"))],
    ["---", ...sizes.map(() => "---:")],
    ...ROWS.map(([label, cell]) => [label, ...results.map((one) => cell(one, results[0] as Figures))]),
  ];
  return lines.map((cells) => `| ${cells.join(" | ")} |`).join("\n");
};

const measureAt = async (fleet: Fleet, size: number): Promise<Figures> => {
  await fleet.growTo(size - JOINS);
  await fleet.calm();
  const joins: number[] = [];
  while (fleet.names.length < size) joins.push((await measured(fleet, () => fleet.joinOne())).processorMs);

  process.stderr.write(`Measuring ${size} sites.\n`);
  const restartedAtMs = performance.now();
  await fleet.restart();
  const restartMs = performance.now() - restartedAtMs;
  await wait(1.5 * ROUND_MS);
  const { accepted, closed, refused } = await fleet.hub.sample();

  // Every site writes, so that each has its own row in the version vector and lacks the rows of the others.
  await fleet.sell(fleet.names);
  await fleet.calm();
  await fleet.changePrice();
  await fleet.sell(fleet.names.slice(WRITERS));
  await fleet.calm();
  const writers = fleet.names.slice(0, WRITERS);
  const sellInTurn = async (): Promise<void> => {
    for (const name of writers) await fleet.sell([name]);
  };
  const idle = await measured(fleet, async () => undefined, HEARTBEAT_MS);
  const late = await measured(fleet, sellInTurn, HEARTBEAT_MS);
  const write = await measured(fleet, sellInTurn, HEARTBEAT_MS);

  await fleet.changePrice();
  await fleet.calm();
  const shared = await measured(fleet, () => fleet.changePrice());
  const lateWriteBytes = (late.sent - idle.sent) / WRITERS;
  const heartbeatBytes = (idle.sent + idle.received) / size;
  // An update of the version vector costs at most what a late write costs: the changed rows, there and back.
  const catchUpBytes = (late.sent + late.received - idle.sent - idle.received) / WRITERS;
  return {
    writeBytes: (write.sent - idle.sent) / WRITERS,
    lateWriteBytes,
    // The connections that have closed since the restart were meetings.
    idleBytesPerDay:
      heartbeatBytes * (DAY_MS / HEARTBEAT_MS) +
      (closed.bytes / closed.count) * VISITS_PER_DAY +
      catchUpBytes * CATCH_UPS_PER_DAY,
    idleProcessorShare: idle.processorMs / HEARTBEAT_MS,
    joinProcessorMs: median(joins),
    connectionsPerSite: accepted / size,
    refused,
    restartMs,
    sharedChangeMs: shared.elapsedMs,
    sharedChangeProcessorMs: shared.processorMs,
    memoryBytes: await fleet.hub.memoryBytes(),
  };
};

/** Measures the hub's traffic and CPU time during `work`, or during `windowMs` if that is longer. */
const measured = async (
  { hub }: Fleet,
  work: () => Promise<void>,
  windowMs = 0,
): Promise<Bytes & { readonly processorMs: number; readonly elapsedMs: number }> => {
  const before = await hub.sample();
  const startedAtMs = performance.now();
  await work();
  const elapsedMs = performance.now() - startedAtMs;
  await wait(Math.max(0, windowMs - elapsedMs));
  const after = await hub.sample();
  return { ...standingBytes(before, after), processorMs: after.processorMs - before.processorMs, elapsedMs };
};
