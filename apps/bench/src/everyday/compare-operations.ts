import { packagesOf } from "../against/built-checkout.js";
import { markdownTable } from "../report/table.js";
import { endSubjects, startSubject } from "../subject/start-subject.js";
import { temporaryDirectory } from "../subject/temporary-directory.js";
import { cellsOf } from "../turns/cells.js";
import { copyOfFilled } from "../turns/filled-directory.js";
import { CONTESTANT_OPTIONS, takeTurns, type Windows } from "../turns/take-turns.js";
import type { InterfaceName } from "./helpdesk.js";
import { OPERATIONS, type OperationName } from "./helpdesk-data.js";

export interface OperationOptions {
  readonly tickets: number;
  readonly only?: readonly InterfaceName[] | undefined;
}

/** Each customer needs a ticket, and each deletion another one. */
const TICKETS_MIN = 200;

/** Measures each everyday operation through each interface, and returns a Markdown table of CPU times. */
export const compareOperations = async (options: OperationOptions, against: string | undefined): Promise<string> => {
  const { only = ["library", "http", "client"], tickets } = options;
  if (!Number.isInteger(tickets) || tickets < TICKETS_MIN)
    throw new RangeError(`--tickets must be an integer of at least ${TICKETS_MIN}, but got ${tickets}.`);
  const versions = [undefined, ...(against ? [packagesOf(against)] : [])].map((packages) => ({
    start: () => startSubject("helpdesk", CONTESTANT_OPTIONS, packages),
    filled: temporaryDirectory("helpdesk"),
  }));
  const rows: string[][] = [];

  const measureInterface = async (name: InterfaceName): Promise<void> => {
    process.stderr.write(`Measuring ${name}.\n`);
    const subjects = versions.map(({ start }) => start());
    const measure = async (label: string, windows: Windows): Promise<void> => {
      const runs = [await takeTurns(subjects, windows)];
      rows.push([name, label, ...cellsOf(runs, "cold"), ...cellsOf(runs, "warm")]);
    };
    for (const [at, { filled }] of versions.entries()) await subjects[at]?.open(copyOfFilled(filled));
    if (name === "client") {
      for (const subject of subjects) await subject.selectDownload();
      await measure("The first download", { cold: 1, warmUp: 0, warm: 1, turn: 1 });
    }
    for (const subject of subjects) await subject.connect(name, tickets);
    for (const [operation, [label, cold, warm]] of Object.entries(OPERATIONS)) {
      // A client has no upsert.
      if (name === "client" && operation === "save") continue;
      for (const subject of subjects) await subject.select(operation as OperationName);
      await measure(label, { cold, warmUp: 0, warm, turn: cold / 2 });
    }
  };

  for (const { filled, start } of versions) await start().fill(filled, tickets).finally(endSubjects);
  for (const name of only) await measureInterface(name).finally(endSubjects);
  const ratios = against ? [`× ${against}`] : [];
  return markdownTable(["Interface", "CPU time", "First calls", ...ratios, "Later calls", ...ratios], rows);
};
