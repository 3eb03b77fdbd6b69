import { messageOf } from "../api/replica-error.js";
import { type BackgroundJob, type Locked, NOW } from "../database/background-job.js";
import type { ReplicaContext } from "../database/replica-context.js";
import type { SchemaInForce } from "../reindex/schema-in-force.js";
import { LeftUnconverted, migrate } from "./migrate.js";

/** Retries a migration that has failed when the replica opened, usually because the disk was full. */
export class DeferredMigration implements BackgroundJob {
  readonly needs = "write";

  constructor(
    private readonly context: Pick<ReplicaContext, "closing" | "database" | "log" | "meetAgain">,
    private readonly schema: SchemaInForce,
  ) {}

  dueAtMs(): number | undefined {
    const { commitRejection } = this.context.database();
    return commitRejection === undefined || commitRejection instanceof LeftUnconverted ? undefined : NOW;
  }

  step(locked: Locked): Promise<void> {
    const { closing: signal, log, meetAgain } = this.context;
    const { indexes } = this.schema;
    return locked(async (database) => {
      try {
        await migrate(database, { log, signal });
      } finally {
        // The index builder reports its own failure, and retries.
        if (database.index.rows === "being-made") await indexes.holdTo(database, signal).catch(() => undefined);
      }
      indexes.requestBuild();
      meetAgain();
    });
  }

  onFailure(problem: string): void {
    this.context.log.debug("migration_waiting", problem);
  }

  /** Implements `ReplicaStatus.migrationProblem`. */
  get problem(): string | undefined {
    const { commitRejection } = this.context.database();
    return commitRejection === undefined ? undefined : messageOf(commitRejection);
  }
}
