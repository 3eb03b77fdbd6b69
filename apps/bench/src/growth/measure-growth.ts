import { endSubjects } from "../subject/start-subject.js";
import { temporaryDirectory } from "../subject/temporary-directory.js";
import { startNode } from "../workload/nodes.js";
import { DAEMON_JOBS } from "./daemon-jobs.js";
import { GROWTH, growthTable, type JobFigures } from "./growth-figure.js";
import { LIBRARY_JOBS } from "./library-jobs.js";
import { measureDaemon } from "./measure-daemon.js";

const IMPORT = { what: "concordat import", readsAll: true };

/**
 * Measures commands, routes and library calls with `entries` entries and with ten times as many.
 *
 * @param only Restricts the run to the jobs whose names contain this text.
 * @returns A Markdown table.
 */
export const measureGrowth = async (entries: number, only: string): Promise<string> => {
  const sizes = [entries, entries * GROWTH];
  const measured: (readonly JobFigures[])[] = [];
  for (const size of sizes) {
    const library = LIBRARY_JOBS.some(({ what }) => what.includes(only)) ? await inLibrary(size, only) : [];
    measured.push([...library, ...(await measureDaemon(temporaryDirectory("growth"), size, only))]);
  }
  const [small, large] = measured as [readonly JobFigures[], readonly JobFigures[]];
  const isAsked = ({ what }: { readonly what: string }): boolean => what.includes(only);
  const figures = [...LIBRARY_JOBS.filter(isAsked), IMPORT, ...DAEMON_JOBS.filter(isAsked)].map(
    ({ what, readsAll }, at) => ({ what, readsAll, small: small[at] as JobFigures, large: large[at] as JobFigures }),
  );
  return growthTable(figures, sizes);
};

const inLibrary = async (entries: number, only: string): Promise<readonly JobFigures[]> => {
  const node = await startNode({ name: { ordered: true }, city: { index: true } });
  await node.fill(entries);
  const figures = await node.measureLibrary(only);
  await endSubjects();
  return figures;
};
