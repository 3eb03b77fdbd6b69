import type { PullOutcome } from "../../api/pull-outcome.js";
import type { ReplicaContext } from "../../database/replica-context.js";
import { REPLICA_LIMITS } from "../../runtime/replica-limits.js";
import { SharedCommit, type SharingStream } from "./shared-commit.js";

/** The number of commits that a stream may try to join. It bounds the work for streams that change one entry. */
const ATTEMPTS_MAX = 2;

/** How long a site shares no commit after its stream has made a shared commit fail. */
const EXCLUSION_MS = 600_000;

type Outcome = PullOutcome | undefined;

interface Job {
  readonly stream: SharingStream;
  readonly applyAlone: () => Promise<Outcome>;
  readonly finish: (outcome: Outcome) => void;
  readonly fail: (error: unknown) => void;
  attempts: number;
  isDone: boolean;
}

/**
 * Lets the streams of sites that are waiting for the write lock share a commit.
 *
 * Each stream keeps its own place in the lock's queue. The stream that gets the lock takes the later streams along, and
 * a stream that is left out is applied at its own turn. No stream waits for others to arrive.
 */
export class WaitingStreams {
  /** The streams that can still join a commit, in the order of their turns. */
  readonly #waiting = new Set<Job>();
  /** The monotonic time until which a site is excluded, by tag. */
  readonly #excludedUntilMs = new Map<string, number>();

  constructor(private readonly context: Pick<ReplicaContext, "clock" | "log" | "writeLock">) {}

  /**
   * Applies a stream under the write lock. Returns an outcome only if the pull has to end early.
   *
   * @param applyAlone applies the stream in its own commit.
   */
  apply(stream: SharingStream, applyAlone: () => Promise<Outcome>): Promise<Outcome> {
    const { writeLock } = this.context;
    if (this.#isExcluded(stream.site.tag)) return writeLock.run(applyAlone);
    return new Promise((finish, fail) => {
      const job = { stream, applyAlone, finish, fail, attempts: 0, isDone: false };
      this.#waiting.add(job);
      writeLock
        .run(() => this.#takeTurn(job))
        .catch((error: unknown) => {
          this.#waiting.delete(job);
          fail(error);
        });
    });
  }

  async #takeTurn(job: Job): Promise<void> {
    if (this.#waiting.has(job) && this.#waiting.size > 1) await this.#share(job, this.#takeGroup());
    if (!job.isDone) await this.#applyAlone(job);
  }

  #takeGroup(): Job[] {
    const group: Job[] = [];
    let entries = 0;
    for (const job of this.#waiting) {
      entries += Math.max(1, job.stream.entries.length);
      if (entries > REPLICA_LIMITS.sharedEntriesMax) break;
      job.attempts += 1;
      group.push(job);
    }
    return group;
  }

  async #share({ stream: { database, site } }: Job, group: readonly Job[]): Promise<void> {
    const commit = new SharedCommit(database, site.attribute);
    const hasFailed = await commit.run(group.map(({ stream }) => stream)).then(
      () => false,
      () => true,
    );
    for (const job of group)
      if (commit.omitted.get(job.stream) !== "dependent" || job.attempts >= ATTEMPTS_MAX) this.#waiting.delete(job);
    const members = group.filter(({ stream }) => !commit.omitted.has(stream));
    if (hasFailed) return this.#applySeparately(members);
    const streams = members.length;
    if (streams > 1) this.context.log.debug("commit_shared", `${streams} sites shared a commit.`, { streams });
    for (const job of members) {
      job.isDone = true;
      job.finish(undefined);
    }
  }

  /**
   * Applies the streams of a failed commit one after another, so that each pull gets its own outcome. If only some of
   * the streams fail again, their sites are the likely cause.
   */
  async #applySeparately(jobs: readonly Job[]): Promise<void> {
    const failed: Job[] = [];
    for (const job of jobs) if (!(await this.#applyAlone(job))) failed.push(job);
    if (failed.length === jobs.length) return;
    const untilMs = this.context.clock.monotonicMs() + EXCLUSION_MS;
    for (const { stream } of failed) this.#excludedUntilMs.set(stream.site.tag, untilMs);
  }

  /** Returns false if the stream has failed. */
  async #applyAlone(job: Job): Promise<boolean> {
    this.#waiting.delete(job);
    job.isDone = true;
    try {
      job.finish(await job.applyAlone());
      return true;
    } catch (error) {
      job.fail(error);
      return false;
    }
  }

  #isExcluded(tag: string): boolean {
    const untilMs = this.#excludedUntilMs.get(tag);
    if (untilMs !== undefined && untilMs <= this.context.clock.monotonicMs()) this.#excludedUntilMs.delete(tag);
    return this.#excludedUntilMs.has(tag);
  }
}
