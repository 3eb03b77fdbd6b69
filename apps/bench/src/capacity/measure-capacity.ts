import { packagesOf } from "../against/built-checkout.js";
import { assertCount } from "../report/assert-count.js";
import { median } from "../report/measurement.js";
import { formatted, markdownTable } from "../report/table.js";
import { sized } from "../sized.js";
import { withPostgres } from "../storage/temporary-postgres.js";
import { endSubjects, startSubject } from "../subject/start-subject.js";
import { type SaleCost, TradingHub } from "./trading-hub.js";

export interface CapacityOptions {
  readonly sites: number;
  /** The number of measured rounds for each storage, latency and version. */
  readonly rounds: number;
  /** A commit, or the directory of a built checkout, whose hub is measured too. */
  readonly against?: string | undefined;
}

interface Version {
  readonly name: string;
  readonly program: string;
}

/** The rounds of one version with one storage and latency. */
interface Result {
  readonly storage: string;
  readonly version: string;
  readonly rushes: SaleCost[];
  readonly loneSales: SaleCost[];
}

/** The latencies that are added to each round trip to PostgreSQL. */
const LATENCIES_MS = sized([0, 2, 5], [2]);
const LONE_SALES_PER_ROUND = sized(20, 1);
const WARM_UP_ROUNDS_PER_ROUND = 2;

/**
 * Measures how fast a hub applies complete sales, on LMDB and on PostgreSQL at several latencies. Returns two Markdown
 * tables of medians, one for sales from all sites at once, and one for lone sales.
 */
export const measureCapacity = async (options: CapacityOptions): Promise<string> => {
  const { against, rounds, sites } = options;
  assertCount("--sites", sites);
  assertCount("--rounds", rounds);
  const versions: Version[] = [
    ...(against === undefined ? [] : [{ name: against, program: packagesOf(against) }]),
    { name: "this version", program: process.argv[1] as string },
  ];
  const groups = await withPostgres({}, async ({ url }) => [
    await measureLmdb(versions, options).finally(endSubjects),
    ...(await measurePostgres(url, versions, options).finally(endSubjects)),
  ]);
  const rate = (ms: number): string => formatted(1_000 / ms, "/s");
  return [
    tableOf(groups, "rushes", ["All sites at once", "Sales per second"], rate, (ms, firstMs) => firstMs / ms),
    tableOf(
      groups,
      "loneSales",
      ["One sale at a time", "Delay"],
      (ms) => formatted(ms, "ms"),
      (ms, firstMs) => ms / firstMs,
    ),
  ].join("\n\n");
};

const measureLmdb = async (versions: readonly Version[], options: CapacityOptions): Promise<Result[]> =>
  measureRounds("LMDB", await startHubs(versions, options, () => undefined), options.rounds);

const measurePostgres = async (
  serverUrl: string,
  versions: readonly Version[],
  options: CapacityOptions,
): Promise<Result[][]> => {
  const [proxy, url] = [startSubject("latency-proxy"), new URL(serverUrl)];
  url.port = String(await proxy.listen(Number(url.port)));
  const hubs = await startHubs(versions, options, (at) => `${url.href}?schema=hub_${at}`);
  const groups: Result[][] = [];
  for (const latencyMs of LATENCIES_MS) {
    await proxy.setLatency(latencyMs);
    groups.push(await measureRounds(`PostgreSQL, ${latencyMs} ms`, hubs, options.rounds));
  }
  return groups;
};

/** Starts a hub of each version, and warms it up. */
const startHubs = async (
  versions: readonly Version[],
  { rounds, sites }: CapacityOptions,
  postgresUrlOf: (at: number) => string | undefined,
): Promise<Map<Version, TradingHub>> => {
  const hubs = new Map<Version, TradingHub>();
  for (const [at, version] of versions.entries()) {
    process.stderr.write(`Starting a hub of ${version.name} with ${sites} sites.\n`);
    const hub = await TradingHub.start(sites, { program: version.program, postgresUrl: postgresUrlOf(at) });
    for (let round = 0; round < WARM_UP_ROUNDS_PER_ROUND * rounds; round += 1) {
      await hub.rush();
      await hub.sellInTurn(LONE_SALES_PER_ROUND);
    }
    hubs.set(version, hub);
  }
  return hubs;
};

/** The versions take turns, so that background load affects them equally. */
const measureRounds = async (
  storage: string,
  hubs: ReadonlyMap<Version, TradingHub>,
  rounds: number,
): Promise<Result[]> => {
  process.stderr.write(`Measuring ${storage}.\n`);
  const results = new Map<TradingHub, Result>(
    [...hubs].map(([{ name }, hub]) => [hub, { storage, version: name, rushes: [], loneSales: [] }]),
  );
  for (let round = 0; round < rounds; round += 1)
    for (const [hub, { loneSales, rushes }] of results) {
      rushes.push(await hub.rush());
      loneSales.push(await hub.sellInTurn(LONE_SALES_PER_ROUND));
    }
  for (const hub of hubs.values()) await hub.assertComplete();
  return [...results.values()];
};

/** Each ratio refers to the first version in its group. */
const tableOf = (
  groups: readonly (readonly Result[])[],
  load: "rushes" | "loneSales",
  [title, heading]: readonly [string, string],
  formatElapsed: (ms: number) => string,
  ratioOf: (ms: number, firstMs: number) => number,
): string => {
  const medianOf = (result: Result, name: keyof SaleCost): number => median(result[load].map((cost) => cost[name]));
  return markdownTable(
    [title, "Version", heading, "Ratio", "The hub's CPU time per sale", "Commits per sale", "Statements per sale"],
    groups.flatMap((group) =>
      group.map((result) => [
        result.storage,
        result.version,
        formatElapsed(medianOf(result, "elapsedMs")),
        `${ratioOf(medianOf(result, "elapsedMs"), medianOf(group[0] ?? result, "elapsedMs")).toFixed(2)} ×`,
        formatted(medianOf(result, "processorMs"), "ms"),
        medianOf(result, "commits").toFixed(2),
        medianOf(result, "statements").toFixed(2),
      ]),
    ),
  );
};
