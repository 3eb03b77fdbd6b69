import { changesOf, type DescribedRecord, recordOf, serverOf, timeOf } from "./described-record.js";
import { rowAt } from "./message.js";
import type { CleanUp, Trial } from "./trial.js";

/** Deletes the runner's entries that are still live, and checks the result. Never rejects. */
export const cleanUp = async (trial: Trial): Promise<CleanUp> => {
  const { runner, consumer } = trial;
  if (runner.made.size === 0 || !consumer.hasSupplied) return { deleted: 0, left: 0 };
  runner.supplierTimeouts.retry();
  const ours = async (): Promise<DescribedRecord[]> => {
    const { records } = await trial.refreshedAgain();
    return [...records.values()].filter(({ deletion }) => deletion === null);
  };
  try {
    const live = await ours();
    const changes = live.flatMap((record) => [...changesOf(record)]);
    // The deletion must be later than all changes, and some changes may have future timestamps.
    const ts = Math.max(runner.nextMicros(), ...changes.map((change) => timeOf(change) + 1));
    const servers = [...new Set([runner.server, ...changes.map(serverOf)])];
    const change = `${runner.server}@${ts}`;
    const tombstones = live.map((record) => {
      const deletion = [{ change, value: null, context: othersIn(record, runner.server) }];
      return recordOf({ ...record, deletion, attributes: {} }, servers);
    });
    const claims = new Map([[runner.server, rowAt(ts, runner.randomBytes)]]);
    await consumer.pulls({ servers, records: tombstones, claims });
    const left = await ours();
    return { deleted: runner.made.size - left.length, left: left.length };
  } catch {
    return { deleted: 0, left: runner.made.size };
  }
};

/** Returns the newest change that each server other than `own` made to the entry. */
const othersIn = (record: DescribedRecord, own: string): string[] => {
  const newest = new Map<string, number>();
  for (const change of changesOf(record))
    newest.set(serverOf(change), Math.max(timeOf(change), newest.get(serverOf(change)) ?? 0));
  newest.delete(own);
  return [...newest].map(([server, ts]) => `${server}@${ts}`);
};
