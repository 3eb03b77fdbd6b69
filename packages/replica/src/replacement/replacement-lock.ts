import { messageOf } from "../api/replica-error.js";
import type { ReplicaContext } from "../database/replica-context.js";
import { AbortScope } from "../runtime/abort-scope.js";
import type { StagingDatabases } from "./staging-databases.js";

/** For what replaces the current database. */
export interface ReplacingContext extends ReplicaContext {
  readonly staging: StagingDatabases;
  readonly replacing: ReplacementLock;
}

/** When another replacement is running. */
export const BUSY = {
  kind: "refused",
  reason: "A refresh, restore or compaction is already running on this node.",
  remedy: "Wait until it has finished. The status shows the progress of a refresh.",
} as const;

/** Allows one replacement of the content at a time, and removes old databases. */
export class ReplacementLock {
  #running: Promise<unknown> | undefined;

  constructor(
    private readonly context: ReplicaContext,
    private readonly staging: StagingDatabases,
  ) {}

  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  /** Never rejects. */
  async settled(): Promise<void> {
    await this.#running?.catch(() => undefined);
  }

  /**
   * Runs `replace` with a signal that aborts with `given`, or when the replica closes. Returns `undefined` if another
   * replacement is running.
   */
  run<T>(given: AbortSignal | undefined, replace: (signal: AbortSignal) => Promise<T>): Promise<T> | undefined {
    if (this.#running) return undefined;
    const scope = new AbortScope([given, this.context.closing]);
    const replacing = this.context.served.closeReplaced().then(() => replace(scope.signal));
    const running = replacing.finally(() => {
      scope.release();
      this.#running = undefined;
    });
    this.#running = running;
    return running;
  }

  /** Lets partners meet the new database, and drops the others, but for the one that it replaced if that `stays`. */
  async finish(replaced: "stays" | "goes"): Promise<void> {
    const { log, meetAgain, served } = this.context;
    meetAgain();
    if (replaced === "goes") await served.closeReplaced();
    try {
      await this.staging.dropAllBut(served.names);
    } catch (error) {
      log.warn("old_database_kept", `Could not delete an old database that is no longer needed: ${messageOf(error)}`);
    }
  }
}
