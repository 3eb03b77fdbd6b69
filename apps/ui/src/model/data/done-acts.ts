import type { EntryJson } from "@concordat/http-api/json";
import type { EntryChange } from "./entry-change.js";

/** A write that this page has made, with the information needed to undo it. */
export interface DoneAct {
  /** A description of the action for the user. */
  readonly words: string;
  /** A warning about the entries that the action skipped. */
  readonly warning?: string | undefined;
  /** The equivalent command, if a single command can do the same. */
  readonly command?: string | undefined;
  /**
   * The changes, as far as this page knows them. They are used to update the displayed entries until those entries are
   * reloaded.
   */
  readonly changes: readonly EntryChange[];
  readonly undoing: Revert | ImportUndo | WriteBack;
}

/** Undoes an action that the history has recorded. */
export interface Revert {
  readonly kind: "revert";
  readonly transactions: readonly string[];
}

/** Undoes an import. The node keeps a record of imports even if history is off. */
export interface ImportUndo {
  readonly kind: "import";
  readonly id: string;
}

/** Undoes an action that has no record in the history, by writing the earlier values again. */
export interface WriteBack {
  readonly kind: "write-back";
  /** Returns whether an entry still has the values that the action wrote. */
  readonly holds: (change: EntryChange, now: EntryJson | undefined) => boolean;
  /**
   * Resolves to the number of entries that someone else has changed since. Rejects if all of the entries have changed.
   */
  readonly write: () => Promise<number>;
}

/** The error thrown when an action that spans several transactions fails after some of them have committed. */
export class PartlyDone extends Error {
  constructor(
    message: string,
    /** The part that was written. */
    readonly act: DoneAct,
  ) {
    super(message);
  }
}

/** Returns the action for a write that can be undone only by a revert, or `undefined` if it was not recorded. */
export const recordedAct = (words: string, id: string | undefined): DoneAct | undefined =>
  id === undefined ? undefined : { words, changes: [], undoing: { kind: "revert", transactions: [id] } };

const KEPT_MAX = 50;

/** The undo history, oldest action first. */
export type DoneActs = readonly DoneAct[];

/**
 * Returns the undo history after a write. A write that cannot be undone clears the history, because Ctrl+Z would
 * otherwise undo an earlier action instead.
 */
export const withAct = (acts: DoneActs, act: DoneAct | undefined): DoneActs =>
  act === undefined ? [] : [...acts, act].slice(-KEPT_MAX);

/** Serializes the actions that can still be undone after a reload. It omits the values of the entries. */
export const storedActs = (acts: DoneActs): string =>
  JSON.stringify(
    acts
      .slice(acts.findLastIndex(({ undoing }) => undoing.kind === "write-back") + 1)
      .map(({ words, undoing }): DoneAct => ({ words, changes: [], undoing })),
  );
