// A comparison of the view adds all UUIDs to the outbox, with negative IDs. The triggers' rows have positive IDs and
// their own batches, so a new price never waits for a comparison to end.

import { readViewSources } from "../sql/view-sources.js";
import { readKindPage } from "../turn/kind-entries.js";
import type { Turn } from "../turn/turn.js";

const COMPARE_EVERY_MS = 3_600_000;

/**
 * Adds a batch to the running comparison, and starts a comparison if one is needed. Returns whether it has started one.
 *
 * @param batch.differed the number of entries that the comparison's batch has changed.
 * @param batch.isLast whether the outbox has no more rows of a comparison.
 * @param isRequested whether the outbox has asked for a comparison.
 */
export const advanceComparison = async (
  turn: Turn,
  batch: { readonly differed: number; readonly isLast: boolean },
  isRequested: boolean,
): Promise<boolean> => {
  const { compareEveryMs = COMPARE_EVERY_MS, progress, published, sql } = turn;
  if (published.length === 0) return false;
  const { nowMs, viewChecks: before } = progress;
  const { triggerVersions, unwatched, viewNames } = await readViewSources(sql, progress.view, before?.viewNames);
  turn.unwatched = unwatched;
  let { isRequested: wasRequested = false, last, running, ...others } = before ?? {};
  running &&= { ...running, differed: running.differed + batch.differed };
  if (running && batch.isLast) [last, running] = [running, undefined];
  const knownVersions = new Set(before?.triggerVersions);
  const hasRepairedTrigger = triggerVersions.some((version) => !knownVersions.has(version));
  // The turn that ends a comparison does not start the next, so that `catchUp` returns even with a short interval. The
  // absolute difference allows for a clock that was set back.
  const isDue = !before?.running && (!last || Math.abs(nowMs - last.startedAtMs) >= compareEveryMs);
  const isWanted = isRequested || wasRequested || hasRepairedTrigger || isDue;
  // Any number of requests during a comparison cause one further comparison.
  const starts = isWanted && !running;
  if (starts) running = { startedAtMs: nowMs, differed: 0, withoutUuid: await queueEverything(turn) };
  progress.viewChecks = {
    ...others,
    triggerVersions,
    viewNames,
    ...(last && { last }),
    ...(running && { running }),
    ...(isWanted && !starts && { isRequested: true }),
  };
  return starts;
};

/**
 * Adds every row of the view to the outbox, and returns the number of rows that have no UUID. The entries that have no
 * row come first, to free their unique values.
 */
const queueEverything = async ({ db, progress: { home, view }, published, sql }: Turn): Promise<number> => {
  // The IDs of a comparison's rows count downwards.
  const queueing = (query: string): string => `insert into ${home}.outbox (id, uuid) overriding system value
    select (select least(min(id), 0) from ${home}.outbox) - row_number() over (), uuid from (${query}) as compared (uuid)`;
  await sql.run(`delete from ${home}.outbox where uuid is null`);
  for (const kind of published) {
    let after: string | undefined;
    do {
      const { uuids, next } = await readKindPage(db, kind, after);
      await sql.run(queueing(`select unnest($1::uuid[]) except select uuid from ${view} where uuid = any($1)`), uuids);
      after = next;
    } while (after !== undefined);
  }
  await sql.run(queueing(`select uuid from ${view} where uuid is not null`));
  const [skipped] = await sql.select<{ count: number }>(`select count(*) from ${view} where uuid is null`);
  return skipped?.count ?? 0;
};
