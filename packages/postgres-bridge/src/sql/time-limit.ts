const TIMEOUT_MS = 30_000;

/** The limit stays far below the 24 days that timers and PostgreSQL's settings can hold. */
export const TIMEOUT_MS_MAX = 86_400_000;

/** An application may create a new bridge for each call, so the limits belong to its pool. */
const LIMITS_BY_POOL = new WeakMap<object, TimeLimit>();

/**
 * Limits the wait for PostgreSQL, because a connection can fall silent without being closed. A statement that is merely
 * slow must still succeed in the end, so each timeout doubles the limit for statements.
 */
export class TimeLimit {
  statementMs: number;
  #slowestMs = 0;

  private constructor(private readonly timeoutMs: number) {
    this.statementMs = Math.ceil(timeoutMs);
  }

  static of(pool: object, timeoutMs = TIMEOUT_MS): TimeLimit {
    const known = LIMITS_BY_POOL.get(pool);
    const limit = known?.timeoutMs === timeoutMs ? known : new TimeLimit(timeoutMs);
    LIMITS_BY_POOL.set(pool, limit);
    return limit;
  }

  /** Waits for a connection, or for the start of a transaction. */
  waitForServer<T>(answer: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
    return waitAtMost(this.timeoutMs, answer, signal);
  }

  async waitForStatement<T>(answer: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
    const startMs = performance.now();
    const result = await waitAtMost(this.statementMs, answer, signal, () => this.#setLimit(2 * this.statementMs));
    this.#slowestMs = Math.max(this.#slowestMs, performance.now() - startMs);
    return result;
  }

  /** Lowers the limit to what the statements have needed, once both directions work again. */
  observeSuccess(): void {
    this.#setLimit(Math.max(this.timeoutMs, 2 * this.#slowestMs));
  }

  #setLimit(limitMs: number): void {
    this.statementMs = Math.ceil(Math.min(limitMs, TIMEOUT_MS_MAX));
  }
}

const waitAtMost = <T>(
  limitMs: number,
  answer: Promise<T>,
  signal?: AbortSignal,
  onTimeout?: () => void,
): Promise<T> => {
  let stopWaiting: () => void;
  return new Promise<T>((resolve, reject) => {
    const abort = (): void => reject(signal?.reason);
    const timer = setTimeout(() => {
      onTimeout?.();
      const message = `PostgreSQL has not answered within ${limitMs / 1_000} s. Check the connection, and look for locks in pg_stat_activity.`;
      // The code is that of a socket's timeout, which the driver's callers already handle.
      reject(Object.assign(new Error(message), { code: "ETIMEDOUT" }));
    }, limitMs);
    stopWaiting = () => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", abort);
    };
    signal?.addEventListener("abort", abort);
    if (signal?.aborted) abort();
    answer.then(resolve, reject);
  }).finally(() => stopWaiting());
};
