import { createRequire } from "node:module";
import { pathToFileURL } from "node:url";
import type * as Replica from "@concordat/replica";
import type * as Storage from "@concordat/storage";
import { processorMs, untilIdle } from "../subject/processor-time.js";

/* The database of the page benchmark. It runs in its own process, with the packages of any built checkout. */

const KINDS = { task: { title: { type: "string", required: true }, due: { type: "integer", ordered: true } } } as const;
const PAGE = { orderBy: "due", limit: 50, missing: "last" } as const;
const BATCH_SIZE = 1_000;

/** The CPU time of one query, and the number of entries that it has returned. */
export interface QueryCost {
  readonly processorMs: number;
  readonly entries: number;
}

let db: Replica.KindReplica<typeof KINDS>;

/**
 * Creates the tasks in memory. One task in ten has no due date.
 *
 * @param program the path of a checkout's benchmark program, from which the packages are resolved.
 */
export const open = async (program: string, count: number): Promise<void> => {
  const { resolve } = createRequire(program);
  const load = <T>(name: string): Promise<T> => import(pathToFileURL(resolve(`@concordat/${name}`)).href);
  const { openReplica } = await load<typeof Replica>("replica");
  const { memoryStorage } = await load<typeof Storage>("storage");
  db = await openReplica({ storage: memoryStorage(), kinds: KINDS });
  for (let start = 0; start < count; start += BATCH_SIZE)
    await db.transact(async ({ kinds }) => {
      for (let at = start; at < Math.min(start + BATCH_SIZE, count); at += 1)
        await kinds.task.create({ title: `task number ${at}`, ...(at % 10 > 0 && { due: at }) });
    });
  await db.kinds.task.create({ title: "needle" }, { uuid: "ffffffff-0000-4000-8000-000000000000" as Replica.Uuid });
  await untilIdle();
};

/** Searches for the task that a scan meets last. Call it once, because a search can start building the text index. */
export const coldSearch = async (): Promise<QueryCost> => {
  const cost = await costOf({ search: "needle", limit: 20 }, 1);
  await untilIdle();
  return cost;
};

/** Returns the cursor of the sorted page that starts after `skipped` entries. */
export const cursorAfter = async (skipped: number): Promise<string | undefined> => {
  let after: string | undefined;
  for (let left = skipped; left > 0;) {
    const { entries, next } = await db.kinds.task.query({ ...PAGE, limit: Math.min(left, BATCH_SIZE), after });
    left = next === undefined ? 0 : left - entries.length;
    after = next;
  }
  return after;
};

/** Reads a sorted page repeatedly, and returns the mean cost. The first page uses the default options. */
export const page = (after: string | undefined, repeats: number): Promise<QueryCost> =>
  costOf({ ...PAGE, missing: after === undefined ? undefined : PAGE.missing, after }, repeats);

const costOf = async (options: Parameters<typeof db.kinds.task.query>[0], repeats: number): Promise<QueryCost> => {
  const beforeMs = processorMs();
  let entries = 0;
  for (let at = 0; at < repeats; at += 1) entries = (await db.kinds.task.query(options)).entries.length;
  return { processorMs: (processorMs() - beforeMs) / repeats, entries };
};
