import type { RetryBounds } from "../runtime/retry-delay.js";
import type { OperationClass } from "./damage-state.js";
import type { Database } from "./database.js";

/** The due time of a job that must run at once. */
export const NOW = Number.NEGATIVE_INFINITY;

/** Runs `work` under the write lock, unless the job has been stopped or is no longer due by the time it has the lock. */
export type Locked = <T>(work: (database: Database) => Promise<T>) => Promise<T | undefined>;

/** Work that a replica does in the background. The scheduler runs one step of a job at a time. */
export interface BackgroundJob {
  /** The job waits while the database's state forbids this class of operation. */
  readonly needs: OperationClass;
  /** Returns the monotonic time of the next step, or `undefined` if there is nothing to do. It must be cheap. */
  dueAtMs(): number | undefined;
  step(locked: Locked): Promise<unknown>;
  /**
   * Returns whether a commit can make the job due. Other jobs are asked for their due time only after a change of the
   * schema, the settings or the partners, after a repair, after a commit that leaves followers, and after a
   * replacement of the database.
   */
  followsCommits?(): boolean;
  /** Replaces the bounds of the delay after a failed step, for a job whose attempts are expensive. */
  readonly retryBounds?: RetryBounds;
  /** Reports a failed step. `failures` is the number of consecutive failures. */
  onFailure?(message: string, failures: number, error: unknown): void;
  /** Called when the job has finished, its state forbids it, or the replica closes. */
  onStopped?(): void;
  /** Resolves when the storage may close. By default, closing waits for the running step. */
  settled?(): Promise<void>;
}
