/*
 * A parsed body takes several times its size in memory until its request has been answered. A large body therefore
 * waits twice: for one of a few places before the rest of it is read, and for its share of the memory before it is
 * parsed. A slow upload occupies a place, but no share. The queues belong to the process, as the memory does.
 */
import type { Context, MiddlewareHandler } from "hono";
import { HTTP_LIMITS } from "./http-limits.js";

/** Lends out a fixed amount, in the order of the requests. */
class Quota {
  readonly #waiting: { readonly amount: number; readonly admit: () => void }[] = [];
  #lent = 0;

  constructor(private readonly total: number) {}

  take(amount: number): Promise<void> {
    return new Promise((admit) => {
      this.#waiting.push({ amount, admit });
      this.#admitWaiting();
    });
  }

  release(amount: number): void {
    this.#lent -= amount;
    this.#admitWaiting();
  }

  #admitWaiting(): void {
    for (let [next] = this.#waiting; next; [next] = this.#waiting) {
      // An application may allow bodies that are larger than the total.
      if (this.#lent > 0 && this.#lent + next.amount > this.total) return;
      this.#lent += next.amount;
      this.#waiting.shift();
      next.admit();
    }
  }
}

const QUOTAS = { reading: new Quota(HTTP_LIMITS.largeBodiesMax), parsing: new Quota(HTTP_LIMITS.parsedBytesMax) };

const heldByRequest = new WeakMap<Context, Map<Quota, number>>();

/** Makes the large bodies of the following routes take turns. */
export const largeBodiesInTurn: MiddlewareHandler = async (context, next) => {
  if (context.req.method === "GET") return next();
  const held = new Map<Quota, number>();
  heldByRequest.set(context, held);
  try {
    await next();
  } finally {
    for (const [quota, amount] of held) quota.release(amount);
  }
};

/** Waits until a request with a large body may take the next step. It does not wait without `largeBodiesInTurn`. */
export const waitForTurn = async (context: Context, step: keyof typeof QUOTAS, amount = 1): Promise<void> => {
  const held = heldByRequest.get(context);
  if (held === undefined || held.has(QUOTAS[step])) return;
  await QUOTAS[step].take(amount);
  held.set(QUOTAS[step], amount);
};
