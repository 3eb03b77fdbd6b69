import type { EntryJson } from "@concordat/http-api/json";
import type { EntryChange } from "./entry-change.js";

/** A write that this page has made, with the information needed to undo it. */
export interface DoneAct {
  /** A description of the action for the user. */
  readonly words: string;
  /** The equivalent command, if a single command can do the same. */
  readonly command: string | undefined;
  readonly changes: readonly EntryChange[];
  /** Returns whether the entries still have the values that the action wrote. */
  readonly holds: (entries: ReadonlyMap<string, EntryJson>) => boolean;
  /** Undoes the action. Rejects if someone else has overwritten it. */
  readonly undo: () => Promise<void>;
}

const KEPT_MAX = 50;

/** The undo history, oldest action first. */
export type DoneActs = readonly DoneAct[];

export const withAct = (acts: DoneActs, act: DoneAct): DoneActs => [...acts, act].slice(-KEPT_MAX);
