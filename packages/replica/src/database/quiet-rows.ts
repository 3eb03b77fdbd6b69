import { UUID_BYTES, type Uuid, uuidToBytes } from "@concordat/crdt";
import type { Operation, Snapshot } from "@concordat/storage";
import { entryKeyOfBytes, numberBytes, numberOfKey, quietKey, readNumber } from "./key-space.js";
import { NOT_IN_FEED } from "./rows.js";
import { type FeedRow, feedPagesBetween, pageOf, withEntries } from "./snapshot-reads.js";

/*
 * A write that changes no value is quiet. Partners need it, so it moves the entry to the end of the feed. Readers of
 * `changes()` must not see it, or a job that answers each change with a write would never rest. Merely skipping the new
 * feed row would lose the entry's last real change for a reader that is behind. Two local rows therefore keep the entry
 * at that change:
 *
 *     the feed number of the quiet write       -> the feed number of the last real change
 *     the feed number of the last real change  -> the entry's UUID
 */

/** An entry that a commit takes from its position in the feed. */
export interface FeedDeparture {
  readonly from: number;
  /** Set if the entry moves to the feed number `to` with a quiet write. */
  readonly quiet: { readonly uuid: Uuid; readonly to: number } | undefined;
}

/** Returns the operations that update the quiet rows. */
export const quietOperations = async (
  store: Pick<Snapshot, "getMany">,
  departures: readonly FeedDeparture[],
): Promise<Operation[]> => {
  const marks = await store.getMany(departures.map(({ from }) => quietKey(from)));
  const operations: Operation[] = [];
  const write = (sequence: number, value: Uint8Array | undefined): void => {
    if (sequence !== NOT_IN_FEED) operations.push({ key: quietKey(sequence), value });
  };
  for (const [at, { from, quiet }] of departures.entries()) {
    const mark = marks[at];
    const changedAt = mark ? readNumber(mark, 0) : from;
    if (mark) write(from, undefined);
    if (quiet) write(quiet.to, numberBytes(changedAt));
    if (quiet && !mark) write(changedAt, uuidToBytes(quiet.uuid));
    if (mark && !quiet) write(changedAt, undefined);
  }
  return operations;
};

/**
 * Reads one page of the feed after the number `after`, with each entry at its last real change. `end` is the last
 * number that the page covers.
 */
export const readRealChanges = async (
  snapshot: Snapshot,
  after: number,
  through: number,
): Promise<{ readonly rows: readonly FeedRow[]; readonly end: number }> => {
  const page = await pageOf(snapshot, { from: quietKey(after + 1), to: quietKey(through + 1) });
  const quiet = new Map(page.rows.map(({ key, value }) => [numberOfKey(key), value]));
  let end = (page.more && [...quiet.keys()].at(-1)) || through;
  const rows: FeedRow[] = [];
  for await (const first of feedPagesBetween(snapshot, after, end)) {
    end = first.at(-1)?.sequence ?? end;
    rows.push(...first.filter(({ sequence }) => !quiet.has(sequence)));
    break;
  }
  const kept = [...quiet].filter(([sequence, value]) => sequence <= end && value.length === UUID_BYTES);
  // The first read limits the page, because the entries may be large.
  for await (const first of withEntries(snapshot, [kept], ([, uuid]) => entryKeyOfBytes(uuid))) {
    rows.push(...first.map(([[sequence, uuid], entry]) => ({ sequence, uuid, entry })));
    if (first.length < kept.length) end = rows.at(-1)?.sequence ?? end;
    break;
  }
  return {
    rows: rows.filter(({ sequence }) => sequence <= end).sort((one, other) => one.sequence - other.sequence),
    end,
  };
};
