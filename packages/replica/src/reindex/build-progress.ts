import type { ReplicaStatus } from "../api/replica-status.js";
import type { Database } from "../database/database.js";
import type { ReplicaContext } from "../database/replica-context.js";

type IndexBuild = NonNullable<ReplicaStatus["indexBuild"]>;

interface RunningBuild extends IndexBuild {
  readonly startedAtMs: number;
}

/** Reports the build of the served database's indexes in the log and in the status. */
export class BuildProgress {
  readonly #running = new WeakMap<Database, RunningBuild>();

  constructor(private readonly context: Pick<ReplicaContext, "clock" | "database" | "log">) {}

  get status(): IndexBuild | undefined {
    const running = this.#running.get(this.context.database());
    return running && { entries: running.entries, entriesEstimate: running.entriesEstimate };
  }

  /** Begins a build, unless one is running. The build for a copy is not reported, because it is part of the copying. */
  start(database: Database, mode: "online" | "blocking"): void {
    const { clock, database: served, log } = this.context;
    if (database !== served() || (mode === "online" && this.#running.has(database))) return;
    const entriesEstimate = database.state.totals.liveEntries;
    this.#running.set(database, { entries: 0, entriesEstimate, startedAtMs: clock.monotonicMs() });
    const effect = mode === "online" ? "Queries do not use them yet." : "Writes wait until they are complete.";
    log.info("index_build_started", `Building the indexes for a changed schema. ${effect}`, { mode });
  }

  /** @param total the number of entries that the build reads. By default, it reads all entries. */
  observePage(database: Database, pageEntries: number, total = database.state.totals.liveEntries): void {
    const running = this.#running.get(database);
    if (running === undefined) return;
    const entries = running.entries + pageEntries;
    this.#running.set(database, { ...running, entries, entriesEstimate: Math.max(entries, total) });
  }

  finish(database: Database): void {
    const running = this.#running.get(database);
    if (running === undefined) return;
    this.#running.delete(database);
    const { clock, log } = this.context;
    const durationMs = Math.round(clock.monotonicMs() - running.startedAtMs);
    log.info("index_build_finished", "The indexes are complete.", { entries: running.entries, durationMs });
  }

  /** Forgets a build that has failed, and whose next attempt starts from the beginning. */
  abandon(database: Database): void {
    this.#running.delete(database);
  }
}
