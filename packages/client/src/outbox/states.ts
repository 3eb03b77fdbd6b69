import type { LocalTransaction, QueuedTransaction } from "./rows.js";

/*
 * The outbox holds a device's writes until a server has applied them. Transactions are numbered, and servers apply them
 * strictly in that order. Uploads have a queue of their own.
 *
 * This file names the states, `transitions.ts` changes them, and `dependencies.ts` decides which transactions a
 * rejection takes along.
 */

/** The state of a transaction. It is derived from the stored rows, and is not stored itself. */
export type State =
  /** Never sent, and held back by an earlier upload, or by an earlier transaction that waits for an upload. */
  | "waiting"
  /** Not applied by any server, and free to be sent. */
  | "ready"
  /** Sent without a known outcome, so a server may have applied it. */
  | "inDoubt"
  /** Applied by a server. The cached entries do not include it yet, because a download is incomplete. */
  | "confirmed"
  /** Included in the cached entries, and kept in case its node loses it. */
  | "reflected"
  /** Listed for the application, in a row without a number. Its writes are no longer visible. */
  | "rejected"
  /** The empty transaction that is sent under the number of a rejected one, so that the numbers have no gap. */
  | "placeholder";

/**
 * The states that each method of `Transitions` leads from and to. An empty list means that there is no row. A retry is
 * `discard` followed by `append`, so it gets new numbers.
 *
 * Two changes write no transaction row. `waiting` becomes `ready` when the upload is settled, and `confirmed` becomes
 * `reflected` when the download is complete.
 */
export const TRANSITIONS = [
  { by: "append", from: [], to: ["waiting", "ready"] },
  { by: "markSent", from: ["ready", "inDoubt"], to: ["inDoubt"] },
  { by: "markUnapplied", from: ["inDoubt"], to: ["ready", "inDoubt"] },
  { by: "confirm", from: ["inDoubt", "placeholder"], to: ["confirmed"] },
  // A node that has lost transactions confirms a lower number than before.
  { by: "confirm", from: ["confirmed", "reflected"], to: ["inDoubt"] },
  { by: "reject", from: ["waiting", "ready", "inDoubt"], to: ["rejected", "placeholder"] },
  { by: "discard", from: ["rejected"], to: [] },
  { by: "forget", from: ["reflected"], to: [] },
] as const satisfies readonly { by: string; from: readonly State[]; to: readonly State[] }[];

/** The transaction numbers that divide the outbox. */
export interface Progress {
  /** The last transaction that the cached entries include. */
  readonly reflected: number;
  /** The last transaction that a server has confirmed. */
  readonly confirmed: number;
  /** The number for the next new transaction. */
  readonly next: number;
}

/**
 * Returns the state of a numbered row.
 *
 * @param held the number of the first transaction that waits for an upload.
 */
export const stateOf = (one: QueuedTransaction, progress: Progress, held = progress.next): State => {
  if (one.number <= progress.confirmed) return one.number <= progress.reflected ? "reflected" : "confirmed";
  if (isPlaceholder(one)) return "placeholder";
  if (mayHaveBeenApplied(one)) return "inDoubt";
  return one.number < held ? "ready" : "waiting";
};

export const isPlaceholder = ({ operations }: LocalTransaction): boolean => operations.length === 0;

/** Returns whether a request may have delivered a write, either from this store or from a store that was cleared. */
export const mayHaveBeenApplied = ({ attempts = 0, former }: Partial<QueuedTransaction>): boolean =>
  attempts > 0 || former !== undefined;
