import { packagesOf } from "../against/built-checkout.js";
import { assertCount } from "../report/assert-count.js";
import { median } from "../report/measurement.js";
import { formatted, markdownTable } from "../report/table.js";
import { sized } from "../sized.js";
import { endSubjects, startSubject } from "../subject/start-subject.js";
import type { QueryCost } from "./task-list.js";

const ROUNDS = sized(15, 1);

/**
 * Measures sorted pages and a cold search, and returns a table of their CPU times.
 *
 * @param against a commit, or the directory of a built checkout, which is measured too.
 */
export const measurePages = async (entries: number, against: string | undefined): Promise<string> => {
  assertCount("--entries", entries);
  const versions = [
    ...(against === undefined ? [] : [{ name: against, program: packagesOf(against) }]),
    { name: "this version", program: process.argv[1] as string },
  ].map((version) => ({ ...version, list: startSubject("task-list") }));
  try {
    const searches: QueryCost[] = [];
    for (const { list, program } of versions) {
      await list.open(program, entries);
      searches.push(await list.coldSearch());
    }
    const pages = [
      { name: "The first page", skipped: 0, repeats: 200 },
      { name: "The page where the due dates end", skipped: Math.floor(0.9 * entries) - 25, repeats: 1 },
      { name: "The last page", skipped: entries + 1 - 50, repeats: 1 },
    ];
    const rows: string[][] = [];
    for (const { name, repeats, skipped } of pages) {
      const cursors = await Promise.all(versions.map(({ list }) => list.cursorAfter(skipped)));
      const costs = versions.map((): QueryCost[] => []);
      // The versions alternate, so that background load affects them equally. The first half of the rounds is warm-up.
      for (let round = 0; round < 2 * ROUNDS; round += 1)
        for (const [at, { list }] of versions.entries()) costs[at]?.push(await list.page(cursors[at], repeats));
      rows.push([name, ...costs.map((all) => cellOf(all.slice(ROUNDS)))]);
    }
    rows.push(["A cold search for one entry", ...searches.map((cost) => cellOf([cost]))]);
    return markdownTable(["CPU time", ...versions.map(({ name }) => name)], rows);
  } finally {
    await endSubjects();
  }
};

const cellOf = (costs: readonly QueryCost[]): string =>
  `${formatted(median(costs.map(({ processorMs }) => processorMs)), "ms")} (${costs[0]?.entries} found)`;
