import { assertCount } from "../report/assert-count.js";
import { markdownTable } from "../report/table.js";
import { installedPowerSync } from "../sqlite/installed-packages.js";
import { endSubjects } from "../subject/start-subject.js";
import { cellsOf } from "../turns/cells.js";
import { type Contestant, type Times, takeTurns, type Windows } from "../turns/take-turns.js";
import { LAYERS } from "./compare-sales.js";
import type { WorkName } from "./concordat-shop.js";
import { PLAIN_SETUP, type ShopSetup } from "./shop-data.js";
import { concordatShop, type ShopSystem, sqlShop } from "./shop-systems.js";
import type { SqlWorkName } from "./sql-shop.js";

interface ShopWork {
  readonly label: string;
  readonly windows: Windows;
  readonly setup?: ShopSetup;
  /** The same work in PowerSync, if it needs no server. */
  readonly sql?: SqlWorkName;
}

const BULK: Windows = { cold: 1_000, warmUp: 4_000, warm: 10_000, turn: 1_000 };

export const SHOP_WORKS = {
  sale: { label: "A sale in `transact`", windows: LAYERS.sale.windows, sql: "sale" },
  route: {
    label: "A sale through the sync route, with the starter's schema, `allows` and the history",
    windows: LAYERS.route.windows,
    setup: { schema: "starter", hasHistory: true, hasAllows: true },
  },
  create: { label: "`create`, 1,000 per transaction", windows: BULK },
  modify: { label: "`modify`, 1,000 per transaction", windows: BULK },
  page: {
    label: "A page of 20 unseen entries",
    windows: { cold: 100, warmUp: 1_500, warm: 3_000, turn: 50 },
    sql: "page",
  },
  lookup: {
    label: "A lookup by a unique value",
    windows: { cold: 100, warmUp: 6_000, warm: 10_000, turn: 100 },
    sql: "lookup",
  },
  refresh: { label: "A refresh of 14,000 entries", windows: { cold: 1, warmUp: 0, warm: 3, turn: 1 } },
  pull: { label: "A sale in a pull of 200", windows: LAYERS.pull.windows },
} satisfies Partial<Record<WorkName, ShopWork>>;

export interface PeerOptions {
  readonly runs: number;
  readonly only?: readonly string[] | undefined;
  readonly powersync: boolean;
}

/** Compares a shop's work with another version and with PowerSync. Returns a Markdown table of CPU times. */
export const compareShops = async (options: PeerOptions, against: string | undefined): Promise<string> => {
  const { only, runs: runCount } = options;
  assertCount("--runs", runCount);
  const powerSync = options.powersync ? await sqlShop(installedPowerSync()) : undefined;
  const ratios = [...(against ? [`× ${against}`] : []), ...(powerSync ? ["× PowerSync"] : [])];
  const versionsBySetup = new Map<ShopSetup, ShopSystem<WorkName>[]>();
  const rows: string[][] = [];
  for (const [name, work] of Object.entries(SHOP_WORKS) as [WorkName, ShopWork][]) {
    if (only && !only.includes(name)) continue;
    process.stderr.write(`Measuring ${name}.\n`);
    const { label, setup = PLAIN_SETUP, sql, windows } = work;
    const versions = versionsBySetup.get(setup) ?? [
      await concordatShop(setup),
      ...(against ? [await concordatShop(setup, against)] : []),
    ];
    versionsBySetup.set(setup, versions);
    const measure = async (): Promise<Times[]> => {
      const contestants: Contestant[] = [];
      for (const start of versions) contestants.push(await start(name));
      if (powerSync && sql) contestants.push(await powerSync(sql));
      return takeTurns(contestants, windows);
    };
    const runs: Times[][] = [];
    while (runs.length < runCount) runs.push(await measure().finally(endSubjects));
    const blank = powerSync && !sql ? [""] : [];
    rows.push([label, ...cellsOf(runs, "cold"), ...blank, ...cellsOf(runs, "warm"), ...blank]);
  }
  return markdownTable(["CPU time", "Cold", ...ratios, "Warm", ...ratios], rows);
};
