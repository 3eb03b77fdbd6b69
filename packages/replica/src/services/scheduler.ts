import { messageOf } from "../api/replica-error.js";
import type { BackgroundJob, Locked } from "../database/background-job.js";
import { allows } from "../database/damage-state.js";
import type { Database } from "../database/database.js";
import type { ReplicaContext } from "../database/replica-context.js";
import { AbortScope } from "../runtime/abort-scope.js";
import { retryDelayMs } from "../runtime/retry-delay.js";

type SchedulerContext = Pick<ReplicaContext, "clock" | "closing" | "database" | "live" | "random" | "writeLock">;

/** A job that is in a step, or is sleeping until its next one. */
interface Run {
  ended?: Promise<void>;
  sleep?: { readonly untilMs: number; readonly scope: AbortScope } | undefined;
  retryAtMs?: number | undefined;
}

/**
 * Runs the background jobs, each independently of the others. A job is asked for its due time again after every step, so
 * a wake-up during a step is never lost. No timer keeps the process alive, because unfinished work continues after the
 * next start.
 */
export class Scheduler {
  readonly #runs = new Map<BackgroundJob, Run>();
  readonly #following = new Set<BackgroundJob>();
  /** The database and its schema at the last wake-up of all jobs. It is `undefined` until the scheduler starts. */
  #seen: (Pick<Database, "followers" | "index" | "rules"> & { readonly database: Database }) | undefined;

  constructor(
    private readonly context: SchedulerContext,
    readonly jobs: readonly BackgroundJob[],
  ) {}

  start(): void {
    const database = this.context.database();
    this.#seen = { database, followers: database.followers, index: database.index, rules: database.rules };
    for (const job of this.jobs) this.#wake(job);
  }

  /** Asks every job whether it is due. `retried` does not wait for the end of the delay after its last failure. */
  wake(retried?: BackgroundJob): void {
    const run = retried && this.#runs.get(retried);
    if (run) run.retryAtMs = undefined;
    if (this.#seen) this.start();
  }

  /** Wakes only the jobs that follow commits, unless the database, its schema or its followers have changed. */
  observeCommit(): void {
    const [database, seen] = [this.context.database(), this.#seen];
    const isSame = seen?.database === database && seen.index === database.index && seen.rules === database.rules;
    if (!isSame || seen.followers !== database.followers) this.wake();
    else for (const job of this.#following) this.#wake(job);
  }

  /** Resolves once every job has stopped after the replica has closed. Never rejects. */
  async settled(): Promise<void> {
    await Promise.all(this.jobs.flatMap((job) => job.settled?.() ?? this.#runs.get(job)?.ended ?? []));
  }

  #wake(job: BackgroundJob): void {
    const running = this.#runs.get(job);
    const dueAtMs = this.#dueAtMs(job, running);
    if (running?.sleep && running.sleep.untilMs !== dueAtMs) running.sleep.scope.abort();
    if (running || dueAtMs === undefined) return;
    const run: Run = {};
    this.#runs.set(job, run);
    run.ended = this.#run(job, run);
  }

  #dueAtMs(job: BackgroundJob, run: Run | undefined): number | undefined {
    const { closing, database } = this.context;
    const dueAtMs = !closing.aborted && allows(database(), job.needs) ? job.dueAtMs() : undefined;
    this.#following[job.followsCommits?.() ? "add" : "delete"](job);
    return dueAtMs === undefined ? undefined : Math.max(dueAtMs, run?.retryAtMs ?? dueAtMs);
  }

  async #run(job: BackgroundJob, run: Run): Promise<void> {
    const { clock, closing, database, writeLock } = this.context;
    const locked: Locked = (work) =>
      writeLock.run(async () => (this.#dueAtMs(job, run) === undefined ? undefined : work(database())));
    let failures = 0;
    // A timer may fire slightly before the monotonic clock has reached its time.
    let sleptUntilMs: number | undefined;
    for (let dueAtMs = this.#dueAtMs(job, run); dueAtMs !== undefined; dueAtMs = this.#dueAtMs(job, run)) {
      const waitMs = dueAtMs === sleptUntilMs ? 0 : dueAtMs - clock.monotonicMs();
      if (waitMs > 0) {
        const scope = new AbortScope([closing]);
        run.sleep = { untilMs: dueAtMs, scope };
        await clock.sleep(waitMs, scope.signal, true);
        scope.release();
        sleptUntilMs = scope.signal.aborted ? undefined : dueAtMs;
        continue;
      }
      [sleptUntilMs, run.sleep, run.retryAtMs] = [undefined, undefined, undefined];
      try {
        await job.step(locked);
        failures = 0;
      } catch (error) {
        failures += 1;
        run.retryAtMs = clock.monotonicMs() + retryDelayMs(failures, this.context, job.retryBounds);
        if (!closing.aborted) job.onFailure?.(messageOf(error), failures, error);
      }
      // The step may have changed the schema without a commit.
      this.observeCommit();
    }
    this.#runs.delete(job);
    job.onStopped?.();
  }
}
