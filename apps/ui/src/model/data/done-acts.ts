import type { EntryJson, RevertOutcomeJson } from "@concordat/http-api/json";
import type { EntryChange } from "./entry-change.js";

/** A write made from this browser tab, with the information needed to undo it. */
export interface DoneAct {
  /** A description of the action for the user. */
  readonly words: string;
  /** A warning about the entries that the action skipped, or about values that the node has transformed. */
  readonly warning?: string | undefined;
  /** The equivalent CLI command, if the action can be expressed as a single command. */
  readonly command?: string | undefined;
  /**
   * The changes that are known to the web UI. They are used to update the displayed entries until those entries are
   * reloaded.
   */
  readonly changes: readonly EntryChange[];
  readonly undoing: Revert | ImportUndo | WriteBack | { readonly kind: "none" };
}

/** Undoes an action by reverting the transactions that were recorded in the history. */
export interface Revert {
  readonly kind: "revert";
  readonly transactions: readonly string[];
  /** The other way to undo the action, as long as the page has not been reloaded. */
  readonly writeBack?: WriteBack | undefined;
}

/** Undoes an import. The node keeps a record of imports even if history is off. */
export interface ImportUndo {
  readonly kind: "import";
  readonly id: string;
}

export const importAct = (name: string, id: string): DoneAct => ({
  words: `Imported ${name}`,
  changes: [],
  undoing: { kind: "import", id },
});

/** Undoes an action that was not recorded in the history, by writing back the previous values. */
export interface WriteBack {
  readonly kind: "write-back";
  /** Returns whether an entry still has the values that the action wrote. */
  readonly holds: (change: EntryChange, now: EntryJson | undefined) => boolean;
  /** Rejects if someone else has changed all of the entries in the meantime. */
  readonly write: () => Promise<LeftEntries>;
}

/** The entries that an undo has not restored completely. */
export interface LeftEntries {
  readonly count: number;
  /** The first of these entries, with the reason if the node has skipped them. */
  readonly examples: readonly ({ readonly uuid: string } | RevertOutcomeJson["skippedEntries"][number])[];
  readonly isNothingUndone?: boolean;
  /** Further sentences about the undo. */
  readonly notes?: readonly string[];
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
  act === undefined || act.undoing.kind === "none" ? [] : [...acts, act].slice(-KEPT_MAX);

/**
 * Returns the undo history after an undo. A revert would take values that were written back for someone else's later
 * change, so the earlier actions on those entries must be written back too.
 */
export const withoutUndone = (acts: DoneActs, undone: DoneAct): DoneActs => {
  const written = new Set(undone.undoing.kind === "write-back" ? undone.changes.map(({ uuid }) => uuid) : []);
  return acts
    .filter((act) => act !== undone)
    .map((act) => {
      const writeBack = act.undoing.kind === "revert" && act.undoing.writeBack;
      return writeBack && act.changes.some(({ uuid }) => written.has(uuid)) ? { ...act, undoing: writeBack } : act;
    });
};

/** Serializes the actions that can still be undone after a page reload. Entry values are omitted. */
export const storedActs = (acts: DoneActs): string =>
  JSON.stringify(
    acts
      .slice(acts.findLastIndex(({ undoing }) => undoing.kind === "write-back") + 1)
      .map(({ words, undoing }): DoneAct => ({ words, changes: [], undoing })),
  );
