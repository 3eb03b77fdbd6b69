import { useEffect, useRef, useState } from "preact/hooks";
import {
  type DoneAct,
  type DoneActs,
  PartlyDone,
  storedActs,
  withAct,
  withoutUndone,
} from "../model/data/done-acts.js";
import { type EntryChange, reversed } from "../model/data/entry-change.js";
import { withStop } from "../model/sentence.js";
import type { ChangeFeed } from "./change-feed.js";
import { DaemonProblem, failureText, isOutdated, PossiblyWritten } from "./daemon-problem.js";
import type { DataApi } from "./data-api.js";
import { CHANGED, describeUndo, SPENT, undoAct } from "./undo-act.js";

/**
 * The user's writes and their undo history. Writes and undos run one at a time, in the order in which they were
 * requested.
 */
export interface Acts {
  /** The most recent action that can be undone. */
  readonly last: DoneAct | undefined;
  /** A message that describes the result of the last undo, or of an action that cannot be undone. */
  readonly note: string | undefined;
  /** Runs a write. The write resolves to `undefined` if it cannot be undone, which clears the undo history. */
  perform(write: () => Promise<DoneAct | undefined>): Promise<void>;
  /** Undoes the last action. Resolves to that action, or to `undefined` if nothing was undone. */
  undo(): Promise<DoneAct | undefined>;
  /** Clears the undo history. */
  dismiss(): void;
  /** Calls `listener` with the changes of each write and each undo, until the returned function is called. */
  listen(listener: OnWritten): () => void;
}

type OnWritten = (changes: readonly EntryChange[]) => void;

let queue: Promise<unknown> = Promise.resolve();

const enqueue = <T>(work: () => Promise<T>): Promise<T> => {
  const done = queue.then(work);
  queue = done.catch(() => undefined);
  return done;
};

/**
 * The key in the tab's session storage. The key includes the URL path, because another node may use the same port
 * later.
 */
const STORED = `undo ${location.pathname}`;

/** If an action changes more entries than this, listeners receive one general notification instead of one per entry. */
const TOLD_MAX = 200;

/**
 * Tracks the user's actions for undo. An action that the history has recorded is undone by a revert, even after a
 * reload. If someone else overwrites the result of an unrecorded action, the undo history is cleared.
 */
export const useActs = (api: DataApi, feed: ChangeFeed): Acts => {
  const [acts, setActs] = useState<DoneActs>(() => JSON.parse(sessionStorage.getItem(STORED) ?? "[]"));
  const [note, setNote] = useState<string | undefined>();
  const last = acts.at(-1);
  const newest = useRef(acts);
  const listeners = useRef(new Set<OnWritten>()).current;
  const failedWrites = useRef(0);
  const keep = (kept: DoneActs): void => {
    newest.current = kept;
    setActs(kept);
    sessionStorage.setItem(STORED, storedActs(kept));
  };
  const forget = (act: DoneAct): void => keep(newest.current.filter((one) => one !== act));
  useEffect(() => {
    if (last?.undoing.kind !== "write-back" || last.changes.length > 1) return;
    const { holds } = last.undoing;
    return feed.listen(async (changed, own) => {
      const change = last.changes.find(({ uuid }) => uuid === changed);
      if (own || change === undefined) return;
      // Wait for pending writes, because the feed can report this page's next write before its response arrives.
      await queue;
      const before = queue;
      const read = await api.entries([change.uuid]).catch(() => undefined);
      if (read === undefined || queue !== before || newest.current.at(-1) !== last) return;
      if (!holds(change, read.entries[0])) keep([]);
    });
  }, [api, feed, last]);
  const tell = (changes: readonly EntryChange[]): void => {
    for (const listener of listeners) listener(changes);
    if (changes.length === 0 || changes.length > TOLD_MAX) feed.tell(undefined);
    else for (const change of changes) feed.tell(change.uuid, change);
  };
  const remember = (act: DoneAct | undefined): void => {
    setNote(act?.undoing.kind === "none" ? `${act.words}. This cannot be undone. ${act.warning ?? ""}` : undefined);
    keep(withAct(newest.current, act));
    tell(act?.changes ?? []);
  };
  const perform = async (write: () => Promise<DoneAct | undefined>): Promise<void> => {
    try {
      remember(await write());
    } catch (error) {
      if (error instanceof PartlyDone) remember(error.act);
      else failedWrites.current += 1;
      // A write without a definite response may have been applied, so clear the undo history.
      if (error instanceof DaemonProblem && (error.status ?? 500) >= 500) keep([]);
      throw error;
    }
  };
  const undo = async (failedBefore: number): Promise<DoneAct | undefined> => {
    const last = newest.current.at(-1);
    // If a pending write failed after the user requested the undo, the request was meant for that failed write. Do not
    // undo the previous write instead.
    if (last === undefined || failedWrites.current > failedBefore) return undefined;
    try {
      const left = await undoAct(api, last);
      keep(withoutUndone(newest.current, last));
      tell(left.count === 0 ? last.changes.map(reversed) : []);
      setNote(await describeUndo(api, last, left));
      return left.isNothingUndone ? undefined : last;
    } catch (error) {
      const status = error instanceof DaemonProblem ? error.status : undefined;
      const isChanged = status === 412 && !(error instanceof PossiblyWritten);
      setNote(withStop(failureText("Could not undo:", isChanged ? CHANGED : error)));
      if (isOutdated(error) || (error as Error).cause === SPENT) forget(last);
      return undefined;
    }
  };
  const dismiss = (): void => {
    setNote(undefined);
    keep([]);
  };
  return {
    last,
    note,
    perform: (write) => enqueue(() => perform(write)),
    undo: () => enqueue(undo.bind(undefined, failedWrites.current)),
    dismiss,
    listen: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
};
