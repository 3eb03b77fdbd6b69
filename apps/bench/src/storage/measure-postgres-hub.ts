import { postgresStorage } from "@concordat/storage-postgres";
import pg from "pg";
import { Chain } from "../counts/chain.js";
import { assertCount } from "../report/assert-count.js";
import { markdownTable } from "../report/table.js";
import { sized } from "../sized.js";
import { withPostgres } from "./temporary-postgres.js";

export interface PostgresHubOptions {
  /** The number of sales that the hub stores before the measurements. */
  readonly sales: number;
  /** The number of commits that the hub makes while a snapshot is open. */
  readonly commits: number;
}

const SITES = sized(40, 2);

/** The server's counters, as SQL expressions. */
const COUNTERS = {
  walBytes: "pg_current_wal_insert_lsn() - '0/0'",
  pages: "(SELECT sum(shared_blks_hit + shared_blks_read) FROM pg_stat_statements)",
  diskBytes: `(SELECT sum(pg_total_relation_size(oid)) FROM pg_class
    WHERE relkind = 'r' AND relnamespace = 'concordat'::regnamespace)`,
};

type Counters = Readonly<Record<keyof typeof COUNTERS, number>>;

/**
 * Counts the disk space, the WAL and the page reads that a hub's sales cost PostgreSQL, before and during a long
 * snapshot such as `pg_dump` holds. Returns Markdown tables.
 */
export const measurePostgresHub = async ({ commits, sales }: PostgresHubOptions): Promise<string> => {
  assertCount("--sales", sales);
  assertCount("--commits", commits);
  // Vacuum and checkpoints run only on request, so that the counts do not depend on the machine's speed.
  const moreSettings = ["shared_preload_libraries=pg_stat_statements", "autovacuum=off", "checkpoint_timeout=1d"];
  return withPostgres({ fsync: false, moreSettings }, async ({ url }) => {
    const admin = new pg.Client(url);
    await admin.connect();
    await admin.query("CREATE EXTENSION pg_stat_statements");
    const chain = await Chain.open(postgresStorage(url), SITES);
    const rushes = Math.ceil(sales / SITES);
    const { diskBytes } = await perSale(admin, rushes * SITES, async () => {
      for (let done = 0; done < rushes; done += 1) await chain.rush();
    });
    const tables = [
      `Tables and indexes grow by ${kilobytes(diskBytes)} per sale.`,
      await measureWal(admin, chain),
      await measureSnapshot(admin, chain, url, commits),
    ];
    await chain.close();
    await admin.end();
    return tables.join("\n\n");
  });
};

const LOADS = ["One sale at a time", `${SITES} sales at once`];

/** Returns the counters' growth per sale for each of `LOADS`, over `rounds` sales per site. */
const loadsOf = (admin: pg.Client, chain: Chain): ((rounds: number) => Promise<Counters>)[] =>
  [() => chain.sellInTurn(SITES), () => chain.rush()].map(
    (sell) => (rounds) =>
      perSale(admin, rounds * SITES, async () => {
        for (let done = 0; done < rounds; done += 1) await sell();
      }),
  );

const measureWal = async (admin: pg.Client, chain: Chain): Promise<string> => {
  const rows = [[`The first ${2 * SITES} sales after a checkpoint`], [`The next ${4 * SITES} sales`]];
  for (const load of loadsOf(admin, chain)) {
    await admin.query("VACUUM");
    await admin.query("CHECKPOINT");
    rows[0]?.push(kilobytes((await load(2)).walBytes));
    rows[1]?.push(kilobytes((await load(4)).walBytes));
  }
  return markdownTable(["WAL per sale", ...LOADS], rows);
};

const measureSnapshot = async (admin: pg.Client, chain: Chain, url: string, commits: number): Promise<string> => {
  const rows: string[][] = [];
  const addRow = async (label: string): Promise<void> => {
    const row = [label];
    for (const load of loadsOf(admin, chain)) row.push((await load(1)).pages.toFixed(0));
    rows.push(row);
  };
  await addRow("Without a snapshot");
  const reader = new pg.Client(url);
  await reader.connect();
  await reader.query("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1");
  await chain.sellInTurn(commits);
  await addRow(`${commits.toLocaleString("en-US")} commits after a snapshot began`);
  await reader.query("COMMIT");
  await reader.end();
  // The first commit marks the old row versions as dead.
  await chain.rush();
  await addRow("After the snapshot has ended");
  return markdownTable(["Pages read per sale", ...LOADS], rows);
};

const perSale = async (admin: pg.Client, sales: number, work: () => Promise<void>): Promise<Counters> => {
  const read = async (name: keyof Counters): Promise<number> =>
    Number((await admin.query(`SELECT ${COUNTERS[name]} AS value`)).rows[0].value);
  // The pages are read last and then first, so that they exclude the pages of the other two queries.
  const before = { diskBytes: await read("diskBytes"), walBytes: await read("walBytes"), pages: await read("pages") };
  await work();
  const growth = async (name: keyof Counters): Promise<number> => ((await read(name)) - before[name]) / sales;
  return { pages: await growth("pages"), walBytes: await growth("walBytes"), diskBytes: await growth("diskBytes") };
};

const kilobytes = (bytes: number): string => `${(bytes / 1_000).toFixed(1)} KB`;
