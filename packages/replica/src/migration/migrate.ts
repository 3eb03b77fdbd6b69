import { expectRoom, StorageError } from "@concordat/storage";
import type { Log } from "../api/ports.js";
import { messageOf, ReplicaError } from "../api/replica-error.js";
import { NO_INDEX } from "../database/constraint-index.js";
import type { Database } from "../database/database.js";
import { FORMAT, FORMAT_VERSION, jsonRow } from "../database/meta.js";
import type { Migration, MigrationStep } from "./migration-step.js";
import { MIGRATIONS } from "./steps.js";

/** The progress of a migration. The row exists from the migration's first commit to its last. */
export const MIGRATION = jsonRow<{ readonly step?: string | undefined; readonly position?: string | undefined }>(
  "migration",
);

export interface MigrateOptions {
  readonly log: Log;
  readonly signal?: AbortSignal | undefined;
  readonly migrations?: readonly Migration[];
}

/** The disk space for the metadata rows, which the steps do not estimate. */
const METADATA_BYTES = 64 * 1024;

/**
 * Converts a database to the current format, or continues an interrupted conversion. Does nothing if the database is
 * current. The caller must hold the write lock, unless the database is not in use yet.
 *
 * If this function rejects, the database rejects every commit until a later call succeeds.
 *
 * @throws StorageError `store_full`, with the required disk space in its message.
 */
export const migrate = async (database: Database, options: MigrateOptions): Promise<void> => {
  const { log, migrations = MIGRATIONS } = options;
  try {
    if (await isConverted(database)) return database.rejectCommits(undefined);
    const progress = await MIGRATION.read(database.store);
    const remaining = remainingSteps(migrations, (await FORMAT.read(database.store)) ?? 0, progress?.step);
    let neededBytes = METADATA_BYTES;
    for (const step of remaining) neededBytes += (await step.estimateBytes?.(database)) ?? 0;
    await expectRoom(database.store, neededBytes, "the conversion", true);
    // The storage may copy its whole file in the first commit, and may reject that commit in many attempts.
    if (database.commitRejection === undefined)
      log.info("migration_started", `Converting the database to format ${FORMAT_VERSION}. A large one takes minutes.`, {
        format: FORMAT_VERSION,
      });
    database.rejectCommits(undefined);
    await runSteps(database, remaining, progress?.position, options);
    log.info("database_migrated", `Converted the database to format ${FORMAT_VERSION}.`, { format: FORMAT_VERSION });
  } catch (error) {
    const problem = explain(error);
    database.rejectCommits(problem);
    throw problem;
  }
};

/** Migrates a database that is about to be served. If that fails, the database serves only reads. Never rejects. */
export const migrateOrServeReads = (database: Database, log: Log): Promise<void> =>
  migrate(database, { log }).catch((error: unknown) => log.warn("migration_waiting", messageOf(error)));

/** The rejection of a commit to a database that was opened only to be read. */
export class LeftUnconverted extends ReplicaError {
  constructor() {
    super("read_only", "The database of an earlier version was opened only for reading. Start the node to convert it.");
  }
}

/** Makes a database of an earlier format reject every commit, so that its own version can still open it. */
export const leaveUnconverted = async (database: Database): Promise<void> => {
  if (!(await isConverted(database))) database.rejectCommits(new LeftUnconverted());
};

const isConverted = async ({ store }: Database): Promise<boolean> =>
  (await FORMAT.read(store)) === FORMAT_VERSION && (await MIGRATION.read(store)) === undefined;

/** An interrupted migration has already stored its target format, so only its step says where to continue. */
const remainingSteps = (
  migrations: readonly Migration[],
  storedFormat: number,
  interruptedStep: string | undefined,
): readonly MigrationStep[] => {
  if (interruptedStep === undefined)
    return migrations.flatMap(({ format, steps }) => (format > storedFormat ? steps : []));
  const all = migrations.flatMap(({ steps }) => steps);
  const position = all.findIndex(({ name }) => name === interruptedStep);
  return all.slice(Math.max(0, position));
};

const runSteps = async (
  database: Database,
  steps: readonly MigrationStep[],
  firstPosition: string | undefined,
  { log, signal }: MigrateOptions,
): Promise<void> => {
  let position = firstPosition;
  for (const step of steps)
    do {
      signal?.throwIfAborted();
      // The new format is stored before any other change, so that no earlier version opens a half-converted database.
      await database.store.commit({
        operations: [FORMAT.write(FORMAT_VERSION), MIGRATION.write({ step: step.name, position })],
      });
      // A step may invalidate the index rows, so the schema has to be applied again.
      if (database.index !== NO_INDEX) database.indexBy({ ...database.index, rows: "being-made" });
      position = await step.run(database, { log, position });
    } while (position !== undefined);
  await database.store.commit({ operations: [FORMAT.write(FORMAT_VERSION), MIGRATION.write(undefined)] });
};

/** The cause states the disk space, because the storage may need far more than the steps do. */
const explain = (cause: unknown): unknown => {
  if (!(cause instanceof StorageError && cause.code === "store_full")) return cause;
  const message = `The database must be converted to format ${FORMAT_VERSION} before it accepts writes. ${cause.message}`;
  return new StorageError("store_full", message, { cause });
};
