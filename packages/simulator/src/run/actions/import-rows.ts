import { ImportJob, type ImportRequest, type ImportRow, type PlannedRows } from "@concordat/import/write";
import type { Replica } from "@concordat/replica";

/** A file with the options of its import. */
export interface SimulatedImport extends Omit<ImportRequest, "file"> {
  readonly rows: readonly Omit<ImportRow, "line">[];
  /** The rows of the edition that was imported last. */
  readonly previousRows?: SimulatedImport["rows"] | undefined;
}

/** Imports rows as the command does. Nothing is written if the plan needs a decision about a cell or a purged entry. */
export const importRows = async (replica: Replica, file: SimulatedImport): Promise<PlannedRows> => {
  const { rows, previousRows, ...request } = file;
  const numbered = (some: SimulatedImport["rows"]): ImportRow[] => some.map((row, at) => ({ ...row, line: at + 1 }));
  const job = new ImportJob(replica, { ...request, file: "-", hasPrevious: previousRows !== undefined });
  if (previousRows) await job.addPrevious(numbered(previousRows));
  const plan = await job.add(numbered(rows));
  const writes = plan.outcomes.some((outcome) => outcome === "created" || outcome === "changed");
  if (writes && !plan.isUndecided && plan.newLines.purged.length === 0) while (!(await job.write()).isComplete);
  return plan;
};
