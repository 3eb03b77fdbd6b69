import { useEffect, useRef, useState } from "preact/hooks";
import { type DoneAct, type DoneActs, withAct } from "../model/data/done-acts.js";
import { type EntryChange, reversed } from "../model/data/entry-change.js";
import { withStop } from "../model/sentence.js";
import type { ChangeFeed } from "./change-feed.js";
import { DaemonProblem } from "./daemon-problem.js";
import type { DataApi } from "./data-api.js";

/**
 * The user's writes and their undo history. Writes and undos run one at a time, in the order in which they were
 * requested.
 */
export interface Acts {
  /** The most recent action that can be undone. */
  readonly last: DoneAct | undefined;
  /** A message that describes the result of the last undo. */
  readonly note: string | undefined;
  perform(write: () => Promise<DoneAct>): Promise<DoneAct>;
  /** Undoes the last action. Resolves to that action, or to `undefined` if nothing was undone. */
  undo(): Promise<DoneAct | undefined>;
  dismiss(): void;
}

let queue: Promise<unknown> = Promise.resolve();

const enqueue = <T>(work: () => Promise<T>): Promise<T> => {
  const done = queue.then(work);
  queue = done.catch(() => undefined);
  return done;
};

/** Tracks the user's actions for undo. The latest action is dropped from the history if someone else overwrites it. */
export const useActs = (api: DataApi, feed: ChangeFeed): Acts => {
  const [acts, setActs] = useState<DoneActs>([]);
  const [note, setNote] = useState<string | undefined>();
  const last = acts.at(-1);
  const newest = useRef(acts);
  const keep = (kept: DoneActs): void => {
    newest.current = kept;
    setActs(kept);
  };
  const forget = (act: DoneAct): void => keep(newest.current.filter((one) => one !== act));
  useEffect(() => {
    if (last === undefined) return;
    const uuids = last.changes.map(({ uuid }) => uuid);
    return feed.listen(async (changed, own) => {
      if (own || changed === undefined || !uuids.includes(changed)) return;
      // Wait for pending writes, because the feed can report this page's next write before its response arrives.
      await queue;
      const before = queue;
      const read = await api.entries(uuids, new AbortController().signal).catch(() => undefined);
      if (read === undefined || queue !== before || newest.current.at(-1) !== last) return;
      if (!last.holds(new Map(read.entries.map((entry) => [entry.uuid, entry])))) forget(last);
    });
  }, [api, feed, last]);
  const tell = (changes: readonly EntryChange[]): void => {
    for (const change of changes) feed.tell(change.uuid, change);
  };
  const perform = async (write: () => Promise<DoneAct>): Promise<DoneAct> => {
    const act = await write();
    setNote(undefined);
    keep(withAct(newest.current, act));
    tell(act.changes);
    return act;
  };
  const undo = async (): Promise<DoneAct | undefined> => {
    const last = newest.current.at(-1);
    if (last === undefined) return undefined;
    try {
      await last.undo();
      forget(last);
      tell(last.changes.map(reversed));
      setNote(`Undone: ${last.words}.`);
      return last;
    } catch (error) {
      const isChanged = error instanceof DaemonProblem && error.status === 412;
      const reason = isChanged
        ? "someone else has changed the data in the meantime"
        : error instanceof Error
          ? error.message
          : String(error);
      setNote(`Could not undo: ${withStop(reason)}`);
      if (isChanged) forget(last);
      return undefined;
    }
  };
  const dismiss = (): void => {
    setNote(undefined);
    keep([]);
  };
  return { last, note, perform: (write) => enqueue(() => perform(write)), undo: () => enqueue(undo), dismiss };
};
