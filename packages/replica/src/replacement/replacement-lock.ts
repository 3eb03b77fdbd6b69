import { messageOf } from "../api/replica-error.js";
import type { ReplicaContext } from "../database/replica-context.js";
import { AbortScope } from "../runtime/abort-scope.js";
import type { StagingDatabases } from "./staging-databases.js";

/** The context of operations that replace the current database. */
export interface ReplacingContext extends ReplicaContext {
  readonly staging: StagingDatabases;
  readonly replacing: ReplacementLock;
}

/** The outcome of an operation that cannot start because another replacement is running. */
export const BUSY = {
  kind: "refused",
  reason: "A refresh, restore or compaction is already running on this node.",
  remedy: "Wait until it has finished. The status shows the progress of a refresh.",
} as const;

/** Allows only one refresh, restore or compaction at a time, and deletes old databases afterwards. */
export class ReplacementLock {
  #running: Promise<unknown> | undefined;

  constructor(
    private readonly context: ReplicaContext,
    private readonly staging: StagingDatabases,
  ) {}

  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  /** Resolves when the running refresh, restore or compaction has finished. It never rejects. */
  async settled(): Promise<void> {
    await this.#running?.catch(() => undefined);
  }

  /**
   * Runs `replace` with a signal that is aborted when `given` is aborted or the replica closes. Returns `undefined` if
   * another replacement is running.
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

  /**
   * Reconnects the partners to the new database, and deletes all other databases that are readable. The replaced
   * database is kept if `replaced` is `"stays"`.
   */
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
