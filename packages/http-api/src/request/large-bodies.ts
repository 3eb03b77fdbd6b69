/*
 * A parsed body takes several times its size in memory, and writes are applied one at a time anyway. A large body
 * therefore waits twice: for one of a few places before the rest of it is read, and for the only turn before it is
 * parsed. A slow upload occupies a place, but never the turn. The queues belong to the process, as the memory does.
 */
import type { Context, MiddlewareHandler } from "hono";
import { HTTP_LIMITS } from "./http-limits.js";

/** Admits a fixed number of holders, in the order of their arrival. */
class Places {
  readonly #waiting: (() => void)[] = [];

  constructor(private freeCount: number) {}

  async take(): Promise<void> {
    if (this.freeCount > 0) this.freeCount -= 1;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
  }

  release(): void {
    const next = this.#waiting.shift();
    if (next) next();
    else this.freeCount += 1;
  }
}

const QUEUES = { reading: new Places(HTTP_LIMITS.largeBodiesMax), parsing: new Places(1) };

const heldByRequest = new WeakMap<Context, Places[]>();

/** Makes the large bodies of the following routes take turns. A request keeps its turn until it has been answered. */
export const largeBodiesInTurn: MiddlewareHandler = async (context, next) => {
  if (context.req.method === "GET") return next();
  const held: Places[] = [];
  heldByRequest.set(context, held);
  try {
    await next();
  } finally {
    for (const places of held) places.release();
  }
};

/** Waits until a request with a large body may take the next step. It does not wait without `largeBodiesInTurn`. */
export const waitForTurn = async (context: Context, step: keyof typeof QUEUES): Promise<void> => {
  const held = heldByRequest.get(context);
  if (held === undefined || held.includes(QUEUES[step])) return;
  await QUEUES[step].take();
  held.push(QUEUES[step]);
};
