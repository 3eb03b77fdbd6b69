import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import type { PartnerOptions } from "@concordat/replica";
import { timeOf } from "../report/measurement.js";
import { opened } from "./node.js";
import { watchGrowth } from "./process-memory.js";

/** Refreshes this node from its partner, and returns the time in milliseconds. */
export const refresh = async (): Promise<number> => (await refreshCounted()).ms;

/** Works like `refresh`, but also returns the uncompressed size of the records. */
export const refreshCounted = async (): Promise<{ readonly ms: number; readonly recordBytes: number }> => {
  const { replica } = opened();
  replica.setPartners([partner()]);
  // Wait for the link's first connection attempt to finish, so that it does not overlap with the refresh.
  while (replica.status().partners[0]?.state === "never-connected") await setImmediate();
  let recordBytes = 0;
  const ms = await timeOf(async () => {
    const outcome = await replica.refresh({ discardLocalChanges: true });
    if (outcome.kind !== "refreshed") throw new Error(`The refresh did not complete: ${JSON.stringify(outcome)}`);
    recordBytes = outcome.bytes;
  });
  replica.setPartners([]);
  return { ms, recordBytes };
};

/** Works like `refresh`, but also returns the peak memory use. Measuring memory adds some overhead. */
export const refreshWatched = async (): Promise<{ readonly ms: number; readonly memoryMiB: number }> => {
  const stop = watchGrowth(process.pid);
  return { ms: await refresh(), memoryMiB: stop() };
};

/** Pulls once from the partner, and returns the time in milliseconds. */
export const pull = (): Promise<number> =>
  timeOf(async () => {
    await opened().replica.pullFrom(await partner().connect(new AbortController().signal));
  });

/** Deletes an entry and purges its tombstone before any partner has seen the deletion. */
export const purgeDeletion = async (): Promise<void> => {
  const { replica } = opened();
  await replica.delete(await replica.create({}));
  replica.adjust({ changelogMaxAgeMs: 1 });
  await sleep(10);
  await replica.purge();
  replica.adjust({ changelogMaxAgeMs: 7 * 86_400_000 });
};

const partner = (): PartnerOptions => {
  const [first] = opened().partners;
  if (first === undefined) throw new Error("The node has no partner. Call setPartners() first.");
  return first;
};
