import { median } from "../report/measurement.js";
import { startSubject } from "../subject/start-subject.js";

export interface Results {
  readonly ours: number;
  readonly sqlite: number;
}

export interface ReportFigure extends Results {
  readonly what: string;
  /** The highest acceptable result, as a multiple of SQLite's result. */
  readonly goal: number;
  /** The CPU times of the report's first call, before the warm-up. */
  readonly first?: Results;
  readonly unit: string;
}

const ROUNDS = 5;
const ROUND_MS = 100;
const WARM_UP_MS = 1_000;

/** Fills both databases up to each of `sizes` in turn, and returns the figures for each size. */
export const measureReports = async (
  sqliteFolder: string,
  sizes: readonly number[],
): Promise<readonly (readonly ReportFigure[])[]> => {
  const [here, there] = [startSubject("reports"), startSubject("reports")];
  const [reports] = await Promise.all([here.open(), there.open(sqliteFolder)]);
  // Alternate between the databases, so that background load affects both equally.
  const onBoth = async <T>(call: (database: typeof here) => Promise<T>) => ({
    ours: await call(here),
    sqlite: await call(there),
  });
  const all: ReportFigure[][] = [];
  for (const size of sizes) {
    const bytes = await onBoth((database) => database.growTo(size));
    const figures: ReportFigure[] = [];
    for (const [report, { what, goal }] of reports.entries()) {
      const once = await onBoth((database) => database.runOnce(report));
      if (once.ours.result !== once.sqlite.result)
        throw new Error(`The results of "${what}" differ: ${once.ours.result} and ${once.sqlite.result}.`);
      await onBoth((database) => database.msPerRun(report, WARM_UP_MS));
      const rounds: Results[] = [];
      while (rounds.length < ROUNDS) rounds.push(await onBoth((database) => database.msPerRun(report, ROUND_MS)));
      const [ours, sqlite] = [median(rounds.map(({ ours }) => ours)), median(rounds.map(({ sqlite }) => sqlite))];
      figures.push({ what, goal, ours, sqlite, first: { ours: once.ours.ms, sqlite: once.sqlite.ms }, unit: "ms" });
    }
    figures.push({ what: "Disk space per order", goal: 3, ...bytes, unit: "bytes" });
    for (const [what, copy] of [
      ["The same, after a refresh", "refreshedBytes"],
      ["The same, after compaction", "compactedBytes"],
    ] as const)
      figures.push({ what, goal: 2.7, ours: await here.bytesOfCopy(copy), sqlite: bytes.sqlite, unit: "bytes" });
    all.push(figures);
  }
  return all;
};
