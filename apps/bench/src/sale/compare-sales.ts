import { assertCount } from "../report/assert-count.js";
import { markdownTable } from "../report/table.js";
import { endSubjects } from "../subject/start-subject.js";
import { cellsOf } from "../turns/cells.js";
import { type Contestant, type Times, takeTurns, type Windows } from "../turns/take-turns.js";
import type { WorkName } from "./concordat-shop.js";
import type { ShopSetup } from "./shop-data.js";
import { concordatShop, sqlShop } from "./shop-systems.js";

const SINGLE: Windows = { cold: 100, warmUp: 500, warm: 600, turn: 25 };
const AT_ONCE: Windows = { cold: 200, warmUp: 0, warm: 200, turn: 200 };

interface Layer {
  readonly label: string;
  readonly windows: Windows;
  /** Whether the layer imitates only the plain schema. */
  readonly isFloor?: true;
}

export const LAYERS = {
  append: { label: "Floor: one durable append of 5 KB", windows: SINGLE, isFloor: true },
  oneRow: { label: "Floor: one small row through the store", windows: SINGLE, isFloor: true },
  saleRows: { label: "Floor: the sale's 55 rows through the store", windows: SINGLE, isFloor: true },
  sale: { label: "`transact`", windows: SINGLE },
  batch: { label: "`transact`, 25 sales in one transaction", windows: SINGLE },
  route: { label: "The sync route, one sale per request", windows: SINGLE },
  backlog: { label: "The sync route, a backlog of 100 sales per request", windows: { ...SINGLE, turn: 100 } },
  pull: { label: "One pull of 200 sales, on both nodes together", windows: AT_ONCE },
} satisfies Partial<Record<WorkName, Layer>>;

export interface SaleOptions {
  readonly runs: number;
  readonly only?: readonly string[] | undefined;
  readonly schema: ShopSetup["schema"];
  readonly history: boolean;
  readonly allows: boolean;
}

/**
 * Compares the CPU time of the same sale at each layer with SQLite, and with another version. Returns a Markdown table
 * with the range of the runs. Each ratio is first calculated within its run.
 */
export const compareSales = async (options: SaleOptions, against: string | undefined): Promise<string> => {
  const { allows: hasAllows, history: hasHistory, only, runs: runCount, schema } = options;
  assertCount("--runs", runCount);
  const setup = { schema, hasHistory, hasAllows };
  const versions = [await concordatShop(setup), ...(against ? [await concordatShop(setup, against)] : [])];
  const sqlite = await sqlShop();
  const references = [...(against ? [against] : []), "SQLite"];
  const rows: string[][] = [];
  for (const [name, { label, windows, isFloor }] of Object.entries(LAYERS) as [WorkName, Layer][]) {
    if ((only && !only.includes(name)) || (isFloor && schema !== "plain")) continue;
    process.stderr.write(`Measuring ${name}.\n`);
    const measure = async (): Promise<Times[]> => {
      const contestants: Contestant[] = [];
      for (const start of versions) contestants.push(await start(name));
      return takeTurns([...contestants, await sqlite("sale")], windows);
    };
    const runs: Times[][] = [];
    while (runs.length < runCount) runs.push(await measure().finally(endSubjects));
    rows.push([label, ...cellsOf(runs, "cold"), ...cellsOf(runs, "warm")]);
  }
  const ratios = references.map((name) => `× ${name}`);
  return markdownTable(["One sale", "Cold", ...ratios, "Warm", ...ratios], rows);
};
