import { startPostgres } from "@concordat/storage-postgres/testing";
import { markdownTable } from "../report/table.js";
import { endSubjects } from "../subject/start-subject.js";
import { Fleet } from "./fleet.js";

/** The offered rates, in sales per second. */
const RATES = [25, 50, 100, 150, 200, 300, 400, 600, 800, 1_200];
const WARM_UP_RATE = 50;
const STEP_MS = 15_000;

/** A rate is sustained if 99% of its sales are acknowledged within this time. A growing queue soon exceeds it. */
const DELAY_MS_MAX = 2_000;

/**
 * Offers complete sales to one hub at rising rates, first on LMDB and then on PostgreSQL, until the delay is too long.
 * The sales follow a fixed schedule, so a slow hub does not reduce the load. Returns a Markdown table.
 */
export const measureCapacity = async (sites: number): Promise<string> => {
  if (!Number.isInteger(sites) || sites < 1)
    throw new RangeError(`The number of sites must be a positive integer, but got ${sites}.`);
  const postgres = await startPostgres();
  if (!postgres) throw new Error("PostgreSQL is not installed. Install it with: apt-get install postgresql");
  try {
    return markdownTable(
      ["Storage", "Sales per second", "Median delay", "99th percentile", "The hub's CPU time per sale", "Sustained"],
      [...(await raiseRate(sites, undefined)), ...(await raiseRate(sites, postgres.url))],
    );
  } finally {
    await postgres.stop();
  }
};

const raiseRate = async (sites: number, postgresUrl: string | undefined): Promise<string[][]> => {
  const rows: string[][] = [];
  try {
    const fleet = await Fleet.start(0, { isRetail: true, postgresUrl });
    await fleet.growTo(sites);
    await fleet.trade(WARM_UP_RATE, STEP_MS);
    for (const rate of RATES) {
      const before = await fleet.hub.sample();
      const delaysMs = (await fleet.trade(rate, STEP_MS)).sort((one, other) => one - other);
      const processorMs = ((await fleet.hub.sample()).processorMs - before.processorMs) / delaysMs.length;
      const percentileMs = (share: number): number => delaysMs[Math.floor(share * delaysMs.length)] ?? 0;
      const isSustained = percentileMs(0.99) <= DELAY_MS_MAX;
      const times = [percentileMs(0.5), percentileMs(0.99), processorMs].map((ms) => `${ms.toFixed(1)} ms`);
      rows.push([postgresUrl ? "PostgreSQL" : "LMDB", String(rate), ...times, isSustained ? "yes" : "no"]);
      if (!isSustained) break;
    }
    return rows;
  } finally {
    await endSubjects();
  }
};
