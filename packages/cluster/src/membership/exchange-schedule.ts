const EXCHANGE_INTERVAL_MS = 10_000;
/**
 * The first membership exchanges are more frequent, because members often start together and may not all be running
 * yet.
 */
const FIRST_EXCHANGE_INTERVAL_MS = 1_000;

/** Runs the rounds of membership exchanges at increasing intervals, and on request. */
export class ExchangeSchedule {
  readonly #exchange: (isScheduled: boolean) => Promise<void>;
  #timer: NodeJS.Timeout | undefined;
  #running: Promise<void> = Promise.resolve();
  #isStopped = false;

  /** @param exchange Runs one round. It must not reject. */
  constructor(exchange: (isScheduled: boolean) => Promise<void>) {
    this.#exchange = exchange;
  }

  start(): void {
    this.#runAfter(0, FIRST_EXCHANGE_INTERVAL_MS);
  }

  /** Runs an additional round as soon as the current round has finished. */
  runNow(): void {
    this.#running = this.#running.then(() => this.#exchange(false));
  }

  /** Cancels the next round, and resolves when the current round has finished. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    clearTimeout(this.#timer);
    await this.#running;
  }

  #runAfter(delayMs: number, intervalMs: number): void {
    if (this.#isStopped) return;
    this.#timer = setTimeout(() => {
      this.#running = this.#exchange(true).then(() =>
        this.#runAfter(intervalMs, Math.min(2 * intervalMs, EXCHANGE_INTERVAL_MS)),
      );
    }, delayMs);
  }
}
