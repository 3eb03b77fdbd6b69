import { type BackgroundJob, type Locked, NOW } from "../../database/background-job.js";
import type { Database } from "../../database/database.js";
import { localNoteOperations, readLocalNotes } from "../../database/local-notes.js";
import type { ReplicaContext } from "../../database/replica-context.js";
import { MissedRuns } from "./missed-runs.js";

/**
 * The local note whose lines hold the copy's identity, the observed time in milliseconds, and the missed runs. The last
 * line may be missing.
 */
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

/** A site's latest observation of its hub. An `unanswered` first connection is silence that may still end well. */
export type Hearing = "heard" | "unanswered" | "silent";

/**
 * Measures for how long a site has found its hub silent since the last completed pull, and how many runs the hub has
 * missed. Only the time for which the site was running counts. As a background job, it stores both for later runs.
 */
export class HubSilence implements BackgroundJob {
  readonly needs = "write";
  readonly #runs = new MissedRuns();
  /** Identifies the copy and the last pull that the silence follows. */
  #since: { readonly copy: string; readonly pulledAtMicros: number } | undefined;
  #observedMs = 0;
  /** The part of the observed time that earlier runs have stored. */
  #loadedMs = 0;
  /** The monotonic time of the last observation, if the hub was silent then. */
  #silentAtMs: number | undefined;
  #stored = { ms: 0, runs: "" };
  #storeAfterMs: number = STORED_AFTER_MS.min;

  /** @param onGrowth is called at growing intervals while the silence lasts */
  constructor(
    private readonly context: Pick<ReplicaContext, "clock" | "database" | "live" | "wakeJobs">,
    private readonly onGrowth: () => void,
  ) {}

  /** Reads what earlier runs have observed. */
  async load(): Promise<void> {
    const database = this.context.database();
    this.#since = lastContactOf(database);
    if (this.#since === undefined) return;
    const [copy, ms, runs = ""] = (await readLocalNotes(database.store, [NOTE]))[0]?.split("\n") ?? [];
    if (copy === this.#since.copy) this.#stored = { ms: Number(ms), runs };
    this.#observedMs = this.#loadedMs = this.#stored.ms;
    this.#runs.begin(this.#stored.runs);
  }

  /** Whether the hub has been silent for long enough, according to what the site has stored. */
  get hasLasted(): boolean {
    return (this.#stored.ms > 0 && this.#stored.ms >= this.#switchAfterMs) || this.#hasMissedEnoughRuns;
  }

  /** Whether the site's runs are so brief that it cannot wait any longer for the answer to its first connection. */
  get isOutOfTime(): boolean {
    return this.#runs.isOutOfTime && this.#hasMissedEnoughRuns;
  }

  /** Records the state of the hub, and returns whether the site has waited long enough to leave a silent hub. */
  observe(hearing: Hearing): boolean {
    const dueAtMs = this.dueAtMs();
    this.#advance(hearing);
    if (this.dueAtMs() !== dueAtMs) this.context.wakeJobs();
    return this.#observedMs >= this.#switchAfterMs || this.#hasMissedEnoughRuns;
  }

  /** Records a hello from the hub. A hub that responds misses no run, even if the site completes no pull. */
  observeResponse(): void {
    this.#runs.observeResponse();
    if (this.#isOutdated) this.context.wakeJobs();
  }

  dueAtMs(): number | undefined {
    if (this.#isOutdated) return NOW;
    if (this.#silentAtMs === undefined) return undefined;
    if (this.#stored.ms >= this.#switchAfterMs && !this.#runs.isChanging) return undefined;
    return Math.ceil(this.#silentAtMs + this.#stored.ms + this.#storeAfterMs - this.#observedMs);
  }

  async step(locked: Locked): Promise<void> {
    await locked((database) => this.store(database));
    if (this.#silentAtMs !== undefined) this.onGrowth();
  }

  /** Stores the observations, unless the stored ones are enough. The caller must hold the write lock. */
  async store(database: Database): Promise<void> {
    this.#advance(this.#silentAtMs === undefined ? "heard" : "unanswered");
    const [ms, runs, stored] = [this.#observedMs, this.#runs.text, this.#stored];
    const isEnough = ms > stored.ms && stored.ms >= this.#switchAfterMs && !this.#runs.isChanging;
    if (runs === stored.runs && (ms === stored.ms || isEnough)) return;
    const note = ms === 0 && runs === "" ? undefined : `${this.#since?.copy}\n${ms}\n${runs}`;
    await database.store.commit({ operations: localNoteOperations(new Map([[NOTE, note]])) });
    this.#stored = { ms, runs };
    this.#storeAfterMs = ms === 0 ? STORED_AFTER_MS.min : Math.min(2 * this.#storeAfterMs, STORED_AFTER_MS.max);
  }

  get #switchAfterMs(): number {
    return this.context.live().switchAfterMs ?? 0;
  }

  get #hasMissedEnoughRuns(): boolean {
    return this.#runs.hasLasted(this.#switchAfterMs, this.context.clock.wallMicros());
  }

  /** Whether the note describes a silence that has ended. */
  get #isOutdated(): boolean {
    return this.#observedMs < this.#stored.ms || (this.#stored.runs !== "" && this.#runs.text === "");
  }

  #advance(hearing: Hearing): void {
    const { clock, database, live } = this.context;
    const [since, nowMs] = [lastContactOf(database()), clock.monotonicMs()];
    const gapMs = nowMs - (this.#silentAtMs ?? nowMs);
    if (since?.copy !== this.#since?.copy || since?.pulledAtMicros !== this.#since?.pulledAtMicros) {
      this.#observedMs = 0;
      this.#runs.observeResponse();
    } else if (gapMs <= GAP_MS_MAX + live().pollIntervalMs) this.#observedMs += gapMs;
    this.#since = since;
    this.#silentAtMs = hearing !== "heard" && since ? nowMs : undefined;
    if (this.#silentAtMs !== undefined)
      this.#runs.observeSilence(this.#observedMs - this.#loadedMs, hearing === "silent", clock.wallMicros());
  }
}

const lastContactOf = ({ pullTimes, site }: Database) =>
  site && {
    copy: `${site.follows} ${site.copiedAtMicros}`,
    pulledAtMicros: pullTimes.of(site.follows)?.wholeAtMicros ?? 0,
  };
