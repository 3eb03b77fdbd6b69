import type { Session } from "node:inspector/promises";
import { promiseHooks } from "node:v8";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { countedStorage } from "../fleet/counted-storage.js";
import type { Counts } from "./grown-counts.js";
import { Nodes } from "./nodes.js";
import type { Operation } from "./operation.js";
import { countablePorts } from "./ports.js";

/** The work of an operation, per item. */
export interface CountedWork {
  readonly counts: Counts;
  readonly callsByFunction: ReadonlyMap<string, number>;
}

/** The functions of lmdb-js that search the tree. */
const SEARCHES = ["getBinaryFast", "position"];

/** How often lmdb-js calls this function depends on the pace of its writer thread. */
const TIMED_FUNCTION = "resolveWrites";

/**
 * Counts the work of one run of an operation, including the checkpoint that follows it.
 *
 * @param session An inspector session that has collected precise coverage since before the library was loaded.
 */
export const countOperation = async (operation: Operation, session: Session): Promise<CountedWork> => {
  let totals = noWork();
  const ports = countablePorts();
  const add = (name: keyof typeof totals, amount: number): void => {
    totals[name] += amount;
  };
  const nodes = new Nodes(
    ports,
    (directory) =>
      countedStorage(
        lmdbStorage(directory),
        (rows) => add("rows read", rows),
        (rows) => {
          add("rows written", rows);
          add("commits", 1);
        },
      ),
    () => add("messages", 1),
  );
  const { items, prepare, run } = await operation(nodes);
  await prepare?.();
  await nodes.restart();

  await session.post("Profiler.takePreciseCoverage");
  totals = noWork();
  const stopCountingPromises = promiseHooks.onInit(() => add("promises", 1));
  await run();
  await nodes.close();
  stopCountingPromises();
  const { result } = await session.post("Profiler.takePreciseCoverage");

  const callsByFunction = new Map<string, number>();
  let functionCount = 0;
  for (const { url, functions } of result.filter(({ url }) => url.startsWith("file:")))
    for (const { functionName, ranges } of functions) {
      const calls = ranges[0]?.count ?? 0;
      const name = functionName || "(anonymous)";
      add("calls", calls);
      // A function that runs less often than once for two items belongs to the setup or to a checkpoint.
      if (2 * calls >= items && name !== TIMED_FUNCTION) functionCount += 1;
      for (const { count } of ranges) add("blocks", count);
      if (url.includes("/lmdb/") && SEARCHES.includes(name)) add("searches", calls);
      callsByFunction.set(name, (callsByFunction.get(name) ?? 0) + calls / items);
    }
  const perItem = Object.entries(totals).map(([name, total]) => [name, Number((total / items).toFixed(1))]);
  return { counts: { functions: functionCount, ...Object.fromEntries(perItem) }, callsByFunction };
};

const noWork = () => ({
  calls: 0,
  blocks: 0,
  promises: 0,
  "rows read": 0,
  "rows written": 0,
  searches: 0,
  commits: 0,
  messages: 0,
});
