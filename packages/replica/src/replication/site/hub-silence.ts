import { type BackgroundJob, type Locked, NOW } from "../../database/background-job.js";
import type { Database } from "../../database/database.js";
import { localNoteOperations, readLocalNotes } from "../../database/local-notes.js";
import type { ReplicaContext } from "../../database/replica-context.js";

/** The local note that holds the copy's identity and the observed time in milliseconds, separated by a line break. */
const NOTE = "x.concordat/hub-silence";

/**
 * The bounds of the interval at which a growing silence is stored. The interval doubles, so that a power cut loses
 * little of a short run, and a long outage needs few commits.
 */
const STORED_AFTER_MS = { min: 1_000, max: 60_000 } as const;

/**
 * A longer gap between two observations means that the machine was asleep. The monotonic clocks of macOS and Windows
 * keep running during sleep.
 */
const GAP_MS_MAX = 3_600_000;

/**
 * Measures for how long a site has found its hub silent since the last completed pull. Only the time for which the site
 * was running counts. As a background job, it stores that time, so that several short runs add up.
 */
export class HubSilence implements BackgroundJob {
  readonly needs = "write";
  /** Identifies the copy and the last pull that the silence follows. */
  #since: { readonly copy: string; readonly pulledAtMicros: number } | undefined;
  #observedMs = 0;
  /** The monotonic time of the last observation, if the hub was silent then. */
  #silentAtMs: number | undefined;
  #storedMs = 0;
  #storeAfterMs: number = STORED_AFTER_MS.min;

  constructor(private readonly context: Pick<ReplicaContext, "clock" | "database" | "live" | "wakeJobs">) {}

  /** Reads the time that earlier runs have observed. */
  async load(): Promise<void> {
    const database = this.context.database();
    this.#since = lastContactOf(database);
    if (this.#since === undefined) return;
    const [copy, ms] = (await readLocalNotes(database.store, [NOTE]))[0]?.split("\n") ?? [];
    this.#storedMs = copy === this.#since.copy ? Number(ms) : 0;
    this.#observedMs = this.#storedMs;
  }

  /** Whether the hub has been silent for `switchAfterMs`, according to the stored time. */
  get hasLasted(): boolean {
    return this.#storedMs > 0 && this.#storedMs >= (this.context.live().switchAfterMs ?? 0);
  }

  /** Records whether the hub is silent now, and returns the observed time in milliseconds. */
  observe(isSilent: boolean): number {
    const dueAtMs = this.dueAtMs();
    this.#advance(isSilent);
    if (this.dueAtMs() !== dueAtMs) this.context.wakeJobs();
    return this.#observedMs;
  }

  dueAtMs(): number | undefined {
    if (this.#observedMs < this.#storedMs) return NOW;
    if (this.#silentAtMs === undefined || this.#storedMs >= (this.context.live().switchAfterMs ?? 0)) return undefined;
    return Math.ceil(this.#silentAtMs + this.#storedMs + this.#storeAfterMs - this.#observedMs);
  }

  step(locked: Locked): Promise<void> {
    return locked((database) => this.store(database));
  }

  /** Stores the observed time, unless the stored time is enough. The caller must hold the write lock. */
  async store(database: Database): Promise<void> {
    this.#advance(this.#silentAtMs !== undefined);
    const ms = this.#observedMs;
    if (ms === this.#storedMs || (ms > this.#storedMs && this.#storedMs >= (this.context.live().switchAfterMs ?? 0)))
      return;
    const note = ms === 0 ? undefined : `${this.#since?.copy}\n${ms}`;
    await database.store.commit({ operations: localNoteOperations(new Map([[NOTE, note]])) });
    this.#storedMs = ms;
    this.#storeAfterMs = ms === 0 ? STORED_AFTER_MS.min : Math.min(2 * this.#storeAfterMs, STORED_AFTER_MS.max);
  }

  #advance(isSilent: boolean): void {
    const { clock, database, live } = this.context;
    const [since, nowMs] = [lastContactOf(database()), clock.monotonicMs()];
    const gapMs = nowMs - (this.#silentAtMs ?? nowMs);
    if (since?.copy !== this.#since?.copy || since?.pulledAtMicros !== this.#since?.pulledAtMicros)
      this.#observedMs = 0;
    else if (gapMs <= GAP_MS_MAX + live().pollIntervalMs) this.#observedMs += gapMs;
    this.#since = since;
    this.#silentAtMs = isSilent && since ? nowMs : undefined;
  }
}

const lastContactOf = ({ pullTimes, site }: Database) =>
  site && {
    copy: `${site.follows} ${site.copiedAtMicros}`,
    pulledAtMicros: pullTimes.of(site.follows)?.wholeAtMicros ?? 0,
  };
