import { setTimeout as wait } from "node:timers/promises";
import { median } from "../report/measurement.js";
import { sized } from "../sized.js";
import { endSubjects } from "../subject/start-subject.js";
import { Fleet } from "./fleet.js";
import { standingBytes } from "./traffic.js";

/** The heartbeat interval. All measurement windows of this length contain the same amount of idle traffic. */
const HEARTBEAT_MS = sized(30_000, 100);
/** After the hub restarts, every site exchanges membership statements with it within this time. */
const ROUND_MS = sized(10_000, 100);
/** Sites acknowledge a change within this time. */
const SETTLE_MS = sized(1_500, 100);
const DAY_MS = 86_400_000;
/** An idle site contacts a full node every ten minutes, and its version vector is updated every four hours. */
const VISITS_PER_DAY = 144;
const CATCH_UPS_PER_DAY = 6;
const WRITERS = sized(10, 1);
const JOINS = sized(5, 1);

/** Options for `measureFleet`. */
export interface FleetOptions {
  /** The number of version vector rows for writer UUIDs that are no longer in use. */
  readonly formerWriters: number;
  /** The fraction of one CPU core that is available to the hub while it restarts on a busy machine. */
  readonly busyShare: number;
}

interface Restart {
  readonly elapsedMs: number;
  readonly processorMs: number;
  readonly connections: number;
  readonly refused: number;
  /** The average number of bytes transferred in one membership exchange after the restart. */
  readonly meetingBytes: number;
}

/** The traffic in both directions and the hub's CPU time, for one site. */
interface Cost {
  readonly bytes: number;
  readonly processorMs: number;
}

/** The results for one fleet size. */
interface Figures {
  readonly sites: number;
  readonly sale: Cost;
  readonly sharedChange: Cost;
  readonly quietChange: Cost;
  readonly sharedChangeMs: number;
  readonly restart: Restart;
  readonly busyRestart: Restart;
  readonly idleBytesPerDay: number;
  readonly idleProcessorShare: number;
  readonly joinProcessorMs: number;
  readonly memoryBytes: number;
}

const ROWS: readonly (readonly [label: string, cell: (figures: Figures, smallest: Figures) => string])[] = [
  [
    "A change to a shared entry after sales: traffic and the hub's CPU time, per site",
    (one) => costText(one.sharedChange),
  ],
  ["The same in a quiet cluster", (one) => costText(one.quietChange)],
  ["Time until a change to a shared entry has reached every site", ({ sharedChangeMs }) => seconds(sharedChangeMs)],
  // Ten sales take less CPU time than the heartbeats in their window, so `compareHubs` measures that time instead.
  ["Traffic of one sale after sales at all other sites", ({ sale }) => kilobytes(sale.bytes)],
  ["Traffic of one membership exchange", ({ restart }) => kilobytes(restart.meetingBytes)],
  ["The hub restarts: time until all sites are in sync", ({ restart }) => seconds(restart.elapsedMs)],
  ["The hub restarts: its CPU time per site", (one) => `${(one.restart.processorMs / one.sites).toFixed(0)} ms`],
  ["The hub restarts: connections per site", ({ restart, sites }) => connectionsText(restart, sites)],
  ["The hub restarts on a busy machine: time", ({ busyRestart }) => seconds(busyRestart.elapsedMs)],
  ["The hub restarts on a busy machine: connections per site", (one) => connectionsText(one.busyRestart, one.sites)],
  [
    "One more site joins: CPU time of the hub",
    ({ joinProcessorMs: ms }, smallest) => `${ms.toFixed(0)} ms (${(ms / smallest.joinProcessorMs).toFixed(1)} ×)`,
  ],
  ["Traffic of an idle site per day", ({ idleBytesPerDay }) => `${(idleBytesPerDay / 1e6).toFixed(1)} MB`],
  ["CPU load of the idle hub", ({ idleProcessorShare }) => `${(idleProcessorShare * 100).toFixed(1)}%`],
  ["Resident memory of the hub", ({ memoryBytes }) => `${(memoryBytes / 2 ** 20).toFixed(0)} MiB`],
];

const costText = ({ bytes, processorMs }: Cost): string => `${kilobytes(bytes)}, ${processorMs.toFixed(1)} ms`;

const connectionsText = ({ connections, refused }: Restart, sites: number): string =>
  `${(connections / sites).toFixed(1)} (${refused} refused)`;

const kilobytes = (bytes: number): string => `${(bytes / 1_000).toFixed(2)} KB`;

const seconds = (ms: number): string => `${(ms / 1_000).toFixed(2)} s`;

/** Grows one fleet to each of `sizes` in turn, and measures it at each size. Returns a Markdown table. */
export const measureFleet = async (sizes: readonly number[], options: FleetOptions): Promise<string> => {
  if (!sizes.every((size, at) => Number.isInteger(size) && size >= (sizes[at - 1] ?? 0) + JOINS + WRITERS))
    throw new RangeError(`Each number of sites must exceed the previous one by at least ${JOINS + WRITERS}.`);
  if (!(options.busyShare > 0 && options.busyShare <= 1))
    throw new RangeError(
      `The busy hub's fraction of a CPU core must be above 0 and at most 1, but got ${options.busyShare}.`,
    );
  const results: Figures[] = [];
  try {
    const fleet = await Fleet.start(options.formerWriters);
    for (const size of sizes) {
      process.stderr.write(`Starting ${size} sites.\n`);
      results.push(await measureAt(fleet, size, options.busyShare));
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

/**
 * Every site writes before each measurement, because a quiet cluster hides costs that grow with the number of sites.
 */
const measureAt = async (fleet: Fleet, sites: number, busyShare: number): Promise<Figures> => {
  await fleet.growTo(sites - JOINS);
  await fleet.sellEverywhere();
  const joins: number[] = [];
  while (fleet.names.length < sites) joins.push((await measured(fleet, () => fleet.joinOne())).processorMs);

  process.stderr.write(`Measuring ${sites} sites.\n`);
  const restart = await measureRestart(fleet, 1);
  const busyRestart = await measureRestart(fleet, busyShare);

  await fleet.sellEverywhere();
  // Some traffic of those sales follows later. In the idle window, it would be subtracted from the other figures.
  await wait(HEARTBEAT_MS);
  const idle = await measured(fleet, async () => undefined, HEARTBEAT_MS);
  const sellInTurn = async (): Promise<void> => {
    for (const name of fleet.names.slice(0, WRITERS)) await fleet.sell([name]);
  };
  const sales = await measured(fleet, sellInTurn, HEARTBEAT_MS);

  await fleet.sellEverywhere();
  const shared = await measured(fleet, () => fleet.changePrice(), SETTLE_MS);
  await fleet.calm();
  const quiet = await measured(fleet, () => fleet.changePrice(), SETTLE_MS);
  const memoryBytes = await fleet.hub.memoryBytes();

  await fleet.sellEverywhere();
  const token = await fleet.hub.token();
  const catchUps = await measured(fleet, () => fleet.catchUp(fleet.names.slice(0, WRITERS), token), SETTLE_MS);
  // Double the measured bytes, because both nodes send the updated version vector rows again when the hub pulls from
  // the site.
  const catchUpBytes = 2 * costOf(catchUps, idle, WRITERS).bytes;
  return {
    sites,
    sale: costOf(sales, idle, WRITERS),
    sharedChange: costOf(shared, idle, sites),
    quietChange: costOf(quiet, idle, sites),
    sharedChangeMs: shared.workMs,
    restart,
    busyRestart,
    idleBytesPerDay:
      (idle.bytes / sites) * (DAY_MS / HEARTBEAT_MS) +
      restart.meetingBytes * VISITS_PER_DAY +
      catchUpBytes * CATCH_UPS_PER_DAY,
    idleProcessorShare: idle.processorMs / idle.windowMs,
    joinProcessorMs: median(joins),
    memoryBytes,
  };
};

const measureRestart = async (fleet: Fleet, share: number): Promise<Restart> => {
  await fleet.sellEverywhere();
  const startedAtMs = performance.now();
  await fleet.restart(share);
  const elapsedMs = performance.now() - startedAtMs;
  await wait(1.5 * ROUND_MS);
  const { accepted, meetings, processorMs, refused } = await fleet.hub.sample();
  return { elapsedMs, processorMs, connections: accepted, refused, meetingBytes: meetings.bytes / meetings.count };
};

interface Window extends Cost {
  readonly workMs: number;
  readonly windowMs: number;
}

/** Measures the hub's traffic and CPU time while `work` runs, for at least `windowMsMin`. */
const measured = async ({ hub }: Fleet, work: () => Promise<void>, windowMsMin = 0): Promise<Window> => {
  const before = await hub.sample();
  const startedAtMs = performance.now();
  await work();
  const workMs = performance.now() - startedAtMs;
  await wait(Math.max(0, windowMsMin - workMs));
  const after = await hub.sample();
  const { sent, received } = standingBytes(before, after);
  const processorMs = after.processorMs - before.processorMs;
  return { bytes: sent + received, processorMs, workMs, windowMs: Math.max(workMs, windowMsMin) };
};

/**
 * Returns the average cost per event in a measurement window with `count` events. Heartbeats come in bursts, so the
 * idle cost is subtracted only for complete heartbeat intervals.
 */
const costOf = (window: Window, idle: Window, count: number): Cost => {
  const periods = Math.floor(window.windowMs / HEARTBEAT_MS);
  return {
    bytes: (window.bytes - periods * idle.bytes) / count,
    processorMs: Math.max(0, window.processorMs - periods * idle.processorMs) / count,
  };
};
