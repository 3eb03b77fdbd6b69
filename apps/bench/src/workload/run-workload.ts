import type { Measurement } from "../report/measurement.js";
import { tableRow } from "../report/table.js";
import { sized } from "../sized.js";
import { endSubjects } from "../subject/start-subject.js";
import type { Workload } from "./workload.js";

interface RunOptions {
  /** Overrides the default number of entries. */
  readonly entries?: number | undefined;
  /** The default reference value, for measurements that do not define one. */
  readonly limit?: Measurement["limit"];
}

/** Runs a workload in new processes, and prints its results as table rows. */
export const runWorkload = async (
  { id, run }: Workload,
  { entries, limit }: RunOptions = {},
): Promise<readonly Measurement[]> => {
  const measured = await run(entries ?? sized(undefined, 200)).finally(endSubjects);
  const figures = measured.map((one) => (limit ? { limit, ...one } : one));
  for (const figure of figures) process.stdout.write(`${tableRow(id, figure)}\n`);
  return figures;
};
