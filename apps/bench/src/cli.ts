import { writeFile } from "node:fs/promises";
import { Command, Option } from "commander";
import { compareVersions } from "./against/compare-versions.js";
import { checkAgainstBaseline, takeBaseline } from "./check.js";
import type { CatalogueOptions } from "./client/compare-catalogues.js";
import { compareOperations, type OperationOptions } from "./everyday/compare-operations.js";
import type { Measurement } from "./report/measurement.js";
import { tableHead } from "./report/table.js";
import { compareSales, LAYERS, type SaleOptions } from "./sale/compare-sales.js";
import { compareShops, type PeerOptions, SHOP_WORKS } from "./sale/compare-shops.js";
import type { QualityOptions } from "./search/measure-search-quality.js";
import { sized } from "./sized.js";
import { removeExtraCertificates } from "./user-environment.js";
import { runWorkload } from "./workload/run-workload.js";
import type { Workload } from "./workload/workload.js";
import { PEER_WORKLOADS, WORKLOADS } from "./workload/workloads.js";

removeExtraCertificates();

interface Options {
  readonly quick: boolean;
  readonly peers: boolean;
  readonly only?: readonly string[] | undefined;
  readonly entries?: number | undefined;
  readonly json?: string | undefined;
  readonly against?: string | undefined;
  readonly runs: number;
}

const run = async ({ quick, peers, only, entries, json, against, runs }: Options): Promise<void> => {
  const chosen = WORKLOADS.filter(({ id, isInQuickRun }) => (only ? only.includes(id) : !quick || isInQuickRun));
  if (against !== undefined) {
    const workloads = [...new Set(chosen.map(({ id }) => id))];
    if (await compareVersions({ against, workloads, runs, entries })) process.exitCode = 1;
    return;
  }
  const figures: (Measurement & { readonly workload: string })[] = [];
  const measure = async (workload: Workload, limit?: Measurement["limit"]): Promise<Measurement | undefined> => {
    const measured = await runWorkload(workload, { entries, limit });
    figures.push(...measured.map((one) => ({ workload: workload.id, ...one })));
    return measured[0];
  };
  process.stdout.write(`${tableHead()}\n`);
  for (const workload of chosen) {
    const ours = await measure(workload);
    if (!peers || (quick && only === undefined)) continue;
    // Run the other libraries immediately after Concordat, so that background load affects both equally.
    const same = PEER_WORKLOADS.find(({ id }) => id === workload.id);
    if (same && ours) await measure(same, { subject: "concordat", value: ours.value });
  }
  if (json !== undefined) await writeFile(json, `${JSON.stringify(figures, undefined, 2)}\n`);
};

const RUNS = "The number of runs, each in new processes. The table shows their range.";

const bench = new Command("bench").description("Run Concordat's benchmarks.");

bench
  .command("run", { isDefault: true })
  .description("Compare Concordat with other libraries and with raw LMDB and TLS, on the same data.")
  .option("--quick", "Run only the workloads that users wait for.", false)
  .option("--no-peers", "Skip the other libraries (PouchDB, Yjs and Loro).")
  .addOption(new Option("--only <id...>", "Run only the given workloads.").choices(WORKLOADS.map(({ id }) => id)))
  .option("--entries <number>", "Override the default number of entries.", Number)
  .option("--json <file>", "Also write the results to a JSON file.")
  .addOption(
    new Option(
      "--against <commit>",
      "Compare with another version in alternating runs. Fails if a regression exceeds the noise.",
    ).conflicts("json"),
  )
  .option("--runs <number>", "With --against, the number of runs per version and workload.", Number, 5)
  .action(run);

// These commands load their modules on demand to keep this process small. A larger process takes longer to spawn a
// child, which would inflate the measured time of the spawned commands.
bench
  .command("storages")
  .description("Compare LMDB and PostgreSQL storage. Starts a temporary PostgreSQL server.")
  .action(async () => {
    const { compareStorages } = await import("./storage/compare-storages.js");
    process.stdout.write(`${await compareStorages()}\n`);
  });

bench
  .command("sqlite")
  .description("Compare CPU times with better-sqlite3 and cr-sqlite, which are installed on the first run.")
  .option("--orders <numbers>", "The numbers of orders for the reports, in ascending order.", "100000,1000000")
  .option("--only <part>", 'Measure only the "operations" or only the "reports".')
  .option("--runs <number>", "The number of processes that measure the operations.", Number, 3)
  .action(
    async ({ orders, only, runs }: { readonly orders: string; readonly only?: string; readonly runs: number }) => {
      const { compareReports, compareSqlite } = await import("./sqlite/compare-sqlite.js");
      if (only !== "reports") process.stdout.write(`${await compareSqlite(runs)}\n\n`);
      if (only !== "operations") process.stdout.write(`${await compareReports(orders.split(",").map(Number))}\n`);
    },
  );

bench
  .command("sale")
  .description("Measure one sale at each layer, from its floor to the sync route, next to SQLite.")
  .argument("[version]", "A commit or a built checkout to compare with.")
  .addOption(new Option("--schema <name>", "The shop's schema.").choices(["plain", "starter"]).default("plain"))
  .option("--history", "Record the history.", false)
  .option("--allows", "Let the sync route pass each write to `allows`.", false)
  .addOption(new Option("--only <layer...>", "Measure only the given layers.").choices(Object.keys(LAYERS)))
  .option("--runs <number>", RUNS, Number, 1)
  .action(async (against: string | undefined, options: SaleOptions) => {
    process.stdout.write(`${await compareSales(options, against)}\n`);
  });

bench
  .command("peers")
  .description("Compare sales, bulk writes, reads and replication with PowerSync, which is installed on the first run.")
  .argument("[version]", "A commit or a built checkout to compare with.")
  .option("--no-powersync", "Skip PowerSync.")
  .addOption(new Option("--only <work...>", "Measure only the given rows.").choices(Object.keys(SHOP_WORKS)))
  .option("--runs <number>", RUNS, Number, 1)
  .action(async (against: string | undefined, options: PeerOptions) => {
    process.stdout.write(`${await compareShops(options, against)}\n`);
  });

bench
  .command("operations")
  .description("Measure each everyday operation of a help desk through the library, the HTTP API and the client.")
  .argument("[version]", "A commit or a built checkout to compare with.")
  .option("--tickets <number>", "The number of tickets.", Number, sized(6_000, 200))
  .addOption(new Option("--only <interface...>", "Measure only these.").choices(["library", "http", "client"]))
  .action(async (against: string | undefined, options: OperationOptions) => {
    process.stdout.write(`${await compareOperations(options, against)}\n`);
  });

bench
  .command("everyday")
  .description("Compare imports, exports, backups and bulk writes with SQLite. Needs Linux.")
  .action(async () => {
    await import(new URL("../scripts/everyday.mjs", import.meta.url).href);
  });

bench
  .command("startup")
  .description("Measure the CPU time of short commands, with and without their code cache.")
  .argument(
    "[program...]",
    "Other `concordat` scripts to measure in turn, such as the cli.cjs of an installed release.",
  )
  .action(async (programs: readonly string[]) => {
    const { measureStartup } = await import("./daemon/measure-startup.js");
    process.stdout.write(`${await measureStartup(programs)}\n`);
  });

bench
  .command("hubs")
  .description("Compare a hub's CPU time for one sale between fleets of different sizes.")
  .option("--sites <numbers>", "The numbers of sites.", "10,100")
  .action(async ({ sites }: { readonly sites: string }) => {
    const { compareHubs } = await import("./fleet/compare-hubs.js");
    process.stdout.write(`${await compareHubs(sites.split(",").map(Number))}\n`);
  });

bench
  .command("capacity")
  .description("Measure the complete sales per second that one hub applies, on LMDB and on a distant PostgreSQL.")
  .argument("[version]", "A commit or a built checkout to compare with.")
  .option("--sites <number>", "The number of live sites.", Number, 100)
  .option("--rounds <number>", "The number of measured rounds. Twice as many rounds warm up each hub.", Number, 7)
  .action(async (against: string | undefined, options: Readonly<Record<"rounds" | "sites", number>>) => {
    const { measureCapacity } = await import("./capacity/measure-capacity.js");
    process.stdout.write(`${await measureCapacity({ ...options, against })}\n`);
  });

bench
  .command("postgres-hub")
  .description("Count a hub's disk space, WAL and page reads per sale on PostgreSQL, also during a long snapshot.")
  .option("--sales <number>", "The number of sales before the measurements.", Number, 2_000)
  .option("--commits <number>", "The number of commits during the snapshot.", Number, 2_000)
  .action(async (options: Readonly<Record<"commits" | "sales", number>>) => {
    const { measurePostgresHub } = await import("./storage/measure-postgres-hub.js");
    process.stdout.write(`${await measurePostgresHub(options)}\n`);
  });

bench
  .command("search")
  .description("Compare the text index with a scan, and with the FTS5 trigram index of better-sqlite3.")
  .option("--entries <number>", "The number of entries.", Number, 100_000)
  .action(async ({ entries }: { readonly entries: number }) => {
    const { installedSqlite } = await import("./sqlite/installed-packages.js");
    const { measureSearch } = await import("./sqlite/measure-search.js");
    process.stdout.write(`${await measureSearch(installedSqlite(), entries)}\n`);
  });

bench
  .command("search-quality")
  .description("Measure how often a search finds the intended name, next to MiniSearch and FTS5.")
  .option("--names <file>", "A file with one name in each line, or pci.ids. The default is a list of places.")
  .option("--searches <number>", "The number of searches in each class.", Number, 200)
  .option("--seed <number>", "Selects the searches.", Number, 18)
  .action(async (options: QualityOptions) => {
    const { measureSearchQuality } = await import("./search/measure-search-quality.js");
    process.stdout.write(`${await measureSearchQuality(options)}\n`);
  });

bench
  .command("search-cost")
  .description("Measure cold and warm searches on a node and on a device, and what the index adds to a write.")
  .option("--entries <number>", "The number of entries.", Number, 100_000)
  .action(async ({ entries }: { readonly entries: number }) => {
    const { measureSearchCost } = await import("./search/measure-search-cost.js");
    process.stdout.write(`${await measureSearchCost(entries)}\n`);
  });

bench
  .command("pages")
  .description("Measure the first and the last sorted page, and a cold search.")
  .argument("[version]", "A commit or a built checkout to compare with.")
  .option("--entries <number>", "The number of entries.", Number, 100_000)
  .action(async (against: string | undefined, { entries }: { readonly entries: number }) => {
    const { measurePages } = await import("./pages/measure-pages.js");
    process.stdout.write(`${await measurePages(entries, against)}\n`);
  });

bench
  .command("fleet")
  .description("Measure the load that sites put on their hub over TLS, and the overhead of a large version vector.")
  .option("--sites <numbers>", "The numbers of sites, in ascending order, or `none`. The default is 20,100,1000.")
  .addOption(
    new Option("--orders <number>", "Instead, measure a hub with this many orders, and by default 100 sites.")
      .argParser(Number)
      .conflicts(["rows", "vectorRows", "busyShare"]),
  )
  .option(
    "--cache <directory>",
    "With --orders, keep the loaded orders in this directory, and reuse them in later runs.",
  )
  .option("--rows <number>", "Add this many former writers to the version vector.", Number, 0)
  .option("--vector-rows <numbers>", "The sizes of the version vector to measure, or `none`.", "50000,365000,3650000")
  .option("--busy-share <fraction>", "The fraction of a CPU core that the hub gets on a busy machine.", Number, 0.5)
  .action(
    async ({
      cache,
      orders,
      sites = orders === undefined ? "20,100,1000" : "100",
      rows,
      busyShare,
      vectorRows,
    }: {
      readonly cache?: string;
      readonly orders?: number;
      readonly sites?: string;
      readonly rows: number;
      readonly busyShare: number;
      readonly vectorRows: string;
    }) => {
      if (orders !== undefined) {
        const { measureLargeHub } = await import("./fleet/measure-large-hub.js");
        return measureLargeHub({ orders, sites: Number(sites), cache }, (line) => process.stdout.write(`${line}\n`));
      }
      const { measureFleet } = await import("./fleet/measure-fleet.js");
      const { measureRows } = await import("./fleet/measure-rows.js");
      const numbersIn = (list: string): number[] => list.split(",").map(Number);
      if (sites !== "none")
        process.stdout.write(`${await measureFleet(numbersIn(sites), { formerWriters: rows, busyShare })}\n\n`);
      if (vectorRows !== "none") process.stdout.write(`${await measureRows(numbersIn(vectorRows))}\n`);
    },
  );

bench
  .command("age")
  .description("Compare a sale on a shop's first day with a sale after years of daily boots.")
  .option("--boots <number>", "The number of boots of the old shop.", Number, 3_650)
  .action(async ({ boots }: { readonly boots: number }) => {
    const { compareAges } = await import("./fleet/compare-ages.js");
    process.stdout.write(`${await compareAges(boots)}\n`);
  });

bench
  .command("client")
  .description("Measure the browser client and its sync route.")
  .option("--chromium <path>", "The browser in which to measure the startup time.", "/usr/bin/chromium")
  .action(async ({ chromium }: { readonly chromium: string }) => {
    const { measureClient } = await import("./client/measure-client.js");
    await measureClient(chromium, (text) => process.stdout.write(text));
  });

bench
  .command("catalogue")
  .description(
    "Compare the client with Dexie and with SQLite in WebAssembly, on a supermarket's catalogue in Chromium.",
  )
  .option("--products <number>", "The number of products, as a multiple of 2,500.", Number, 200_000)
  .option("--sales <number>", "The number of confirmed sales that each device keeps.", Number, 6_000)
  .option("--rounds <number>", "How often each library takes its turn.", Number, 3)
  .option("--directory <path>", "Keep the node and the synced devices there, and reuse them in the next run.")
  .option("--chromium <path>", "The browser in which to measure.", "/usr/bin/chromium")
  .action(async (options: CatalogueOptions) => {
    const { compareCatalogues } = await import("./client/compare-catalogues.js");
    process.stdout.write(await compareCatalogues(options));
  });

bench
  .command("devices")
  .description("Measure what a download of several areas writes to a device, and what subscriptions cost the server.")
  .action(async () => {
    const { measureSubscriptions } = await import("./client/measure-subscriptions.js");
    const { measureDownloadWrites } = await import("./client/measure-download-writes.js");
    process.stdout.write(`${await measureSubscriptions()}\n${await measureDownloadWrites()}`);
  });

bench
  .command("resends")
  .description("Measure how long devices need to resend their writes after a restore, and what absent devices cost.")
  .option("--devices <number>", "The number of devices, in teams of ten.", Number, 300)
  .action(async ({ devices }: { readonly devices: number }) => {
    const { measureResends } = await import("./client/measure-resends.js");
    process.stdout.write(`${await measureResends(devices)}\n`);
  });

bench
  .command("repeats")
  .description("Measure how long a sale waits behind another user's request with 2,500 repeated increments.")
  .action(async () => {
    const { measureRepeats } = await import("./client/measure-repeats.js");
    process.stdout.write(`${await measureRepeats()}\n`);
  });

bench
  .command("till")
  .description("Measure a till's first screen and a payment in Chromium, on the first day and after a week.")
  .argument("[version]", "A commit or a built checkout to compare with.")
  .option("--chromium <path>", "The browser in which to measure.", "/usr/bin/chromium")
  .action(async (version: string | undefined, { chromium }: { readonly chromium: string }) => {
    const { measureTill } = await import("./client/measure-till.js");
    process.stdout.write(await measureTill(chromium, version));
  });

bench
  .command("retention")
  .description("Measure the size of a hub and its sites with a retention of 30 days, and the cost of one large pass.")
  .option("--days <number>", "The number of simulated days, or 0.", Number, 300)
  .option("--daily <number>", "The number of orders per day.", Number, 200)
  .option("--pass <number>", "The number of orders in the large pass, or 0.", Number, 15_000)
  .action(async ({ daily, days, pass }: Readonly<Record<"daily" | "days" | "pass", number>>) => {
    const { measurePass, measureSteadySize } = await import("./retention/measure-retention.js");
    const print = (line: string): unknown => process.stdout.write(`${line}\n`);
    if (days > 0) await measureSteadySize(days, daily, print);
    if (pass > 0) await measurePass(pass, print);
  });

bench
  .command("bridge")
  .description("Measure the PostgreSQL bridge's CPU time per row, next to plain SQL.")
  .option("--rows <numbers>", "The numbers of rows in each direction.", "5000,50000")
  .action(async ({ rows }: { readonly rows: string }) => {
    const { measureBridge } = await import("./storage/measure-bridge.js");
    await measureBridge(rows.split(",").map(Number), (line) => process.stdout.write(`${line}\n`));
  });

bench
  .command("large")
  .description("Measure a scrape of the metrics, a backup and a restore of a large hub, and how long a write waits.")
  .option("--entries <numbers>", "The sizes of the database.", "100000,1000000")
  .action(async ({ entries }: { readonly entries: string }) => {
    const { measureLarge } = await import("./large/measure-large.js");
    await measureLarge(entries.split(",").map(Number), (line) => process.stdout.write(`${line}\n`));
  });

bench
  .command("parts")
  .description("Measure how the CPU time of each operation grows with the number of parts in one attribute.")
  .option("--shape <name>", "Measure only one shape, such as `map`, in this process and without a time limit.")
  .option("--limit <seconds>", "Stop a shape after this time.", Number, 60)
  .action(async ({ limit, shape }: { readonly limit: number; readonly shape?: string }) => {
    const { measureAllShapes, measureShape } = await import("./parts/measure-parts.js");
    const print = (line: string): unknown => process.stdout.write(`${line}\n`);
    if (shape !== undefined) await measureShape(shape, print);
    else if (!measureAllShapes(limit, print)) process.exitCode = 1;
  });

bench
  .command("sizes")
  .description("Measure the disk space and memory of a node, and a refresh over a slow link.")
  .action(async () => {
    const { measureSizes } = await import("./sizes/measure-sizes.js");
    process.stdout.write(`${await measureSizes()}\n`);
  });

bench
  .command("check")
  .description(
    "Fail if refreshes, pulls, reads, commands or imports have regressed by more than a third since the baseline.",
  )
  .option("--rebase", "Save this build's results as the new baseline.", false)
  .option("--runs <number>", "With --rebase, save the worst of this many runs instead of three.", Number)
  .action(async ({ rebase, runs }: { readonly rebase: boolean; readonly runs?: number }) => {
    process.stdout.write(`${tableHead()}\n`);
    if (rebase) return takeBaseline(runs);
    const regressed = await checkAgainstBaseline();
    for (const figure of regressed) process.stderr.write(`Performance regressed by more than a third in ${figure}\n`);
    if (regressed.length > 0) process.exitCode = 1;
  });

bench.hook("preAction", () => void process.stderr.write(`Running on Node.js ${process.versions.node}.\n`));

await bench.parseAsync();
