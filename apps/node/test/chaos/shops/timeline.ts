import { appendFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

/** This deadline only detects a condition that never holds. Several faults in a row can delay any step. */
/** After a restore, a node can hold back a tablet's conflicting write for five minutes, in case a device is absent. */
const DEADLINE_MS = 420_000;
const POLL_MS = { least: 200, most: 3_000 };

/** Records the events of one run in a file, and ends all of the run's waits at its first failure. */
export class Timeline {
  readonly #startedAtMs = performance.now();
  readonly #ending = new AbortController();
  /** Rejects with the first failure. */
  readonly failure = new Promise<never>((_, reject) => {
    this.#ending.signal.addEventListener("abort", () => reject(this.#ending.signal.reason));
  });

  constructor(readonly file: string) {
    this.failure.catch(() => undefined);
  }

  get hasEnded(): boolean {
    return this.#ending.signal.aborted;
  }

  record(event: string): void {
    const seconds = ((performance.now() - this.#startedAtMs) / 1_000).toFixed(1);
    if (!this.hasEnded) appendFileSync(this.file, `${new Date().toISOString()} ${seconds.padStart(6)} s  ${event}\n`);
  }

  /** Fails the run if work that runs in the background rejects. */
  watch(work: Promise<unknown>): void {
    work.catch((error: unknown) => this.#ending.abort(error));
  }

  end(): void {
    this.#ending.abort();
  }

  /** Lets time pass, for the length of a fault or the pace of the workload. */
  async pass(durationMs: number): Promise<void> {
    await sleep(durationMs);
    this.#ending.signal.throwIfAborted();
  }

  /** Repeats `attempt` until it neither throws nor returns `false`. */
  async until<T>(condition: string, attempt: () => T | false | Promise<T | false>): Promise<T> {
    const sinceMs = performance.now();
    for (;;) {
      let reason = "";
      try {
        const result = await attempt();
        if (result !== false) return result;
      } catch (error) {
        reason = ` ${error}`;
      }
      const waitedMs = performance.now() - sinceMs;
      if (waitedMs > DEADLINE_MS) throw new Error(`Timed out waiting until ${condition}.${reason}`);
      await this.pass(Math.min(POLL_MS.most, POLL_MS.least + waitedMs / 4));
    }
  }
}
