import type { EntryJson } from "@concordat/http-api/json";
import type { EntryChange } from "./entry-change.js";

/** A write made from this browser tab, with the information needed to undo it. */
export interface DoneAct {
  /** A description of the action for the user. */
  readonly words: string;
  /** A warning about the entries that the action skipped. */
  readonly warning?: string | undefined;
  /** The equivalent CLI command, if the action can be expressed as a single command. */
  readonly command?: string | undefined;
  /**
   * The changes that are known to the web UI. They are used to update the displayed entries until those entries are
   * reloaded.
   */
  readonly changes: readonly EntryChange[];
  readonly undoing: Revert | ImportUndo | WriteBack;
}

/** Undoes an action by reverting the transactions that were recorded in the history. */
export interface Revert {
  readonly kind: "revert";
  readonly transactions: readonly string[];
}

/** Undoes an import. The node keeps a record of imports even if history is off. */
export interface ImportUndo {
  readonly kind: "import";
  readonly id: string;
}

/** Undoes an action that was not recorded in the history, by writing back the previous values. */
export interface WriteBack {
  readonly kind: "write-back";
  /** Returns whether an entry still has the values that the action wrote. */
  readonly holds: (change: EntryChange, now: EntryJson | undefined) => boolean;
  /**
   * Resolves to the number of entries that someone else has changed in the meantime. Rejects if all of the entries have
   * changed.
   */
  readonly write: () => Promise<number>;
}

/** The error thrown when an action that spans several transactions fails after some of them have committed. */
export class PartlyDone extends Error {
  constructor(
    message: string,
    /** The part of the action that was committed. */
    readonly act: DoneAct,
  ) {
    super(message);
  }
}

/**
 * Creates the undo record for a write that can be undone only by a revert. Returns `undefined` if the write was not
 * recorded in the history.
 */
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

/** Serializes the actions that can still be undone after a page reload. Entry values are omitted. */
export const storedActs = (acts: DoneActs): string =>
  JSON.stringify(
    acts
      .slice(acts.findLastIndex(({ undoing }) => undoing.kind === "write-back") + 1)
      .map(({ words, undoing }): DoneAct => ({ words, changes: [], undoing })),
  );
