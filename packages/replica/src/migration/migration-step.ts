import type { Log } from "../api/ports.js";
import type { Database } from "../database/database.js";

/** The conversion of a database to `format`, from the format before it. */
export interface Migration {
  readonly format: number;
  readonly steps: readonly MigrationStep[];
}

/**
 * One step of the migration to the current format. The folder's README has the rules for writing a step.
 */
export interface MigrationStep {
  /** Identifies the step in the stored progress. It must not change after a release. */
  readonly name: string;
  /** Estimates the disk space that the step needs, in bytes. A step that writes only metadata omits this method. */
  estimateBytes?(database: Database): number | Promise<number>;
  /**
   * Does a bounded part of the work, and commits it. After a crash, the last part runs again.
   *
   * @returns the position for the next call, or `undefined` once the step is complete.
   */
  run(database: Database, context: StepContext): Promise<string | undefined>;
}

export interface StepContext {
  readonly log: Log;
  /** The position that the previous call has returned, or `undefined` in the first call. */
  readonly position: string | undefined;
}
