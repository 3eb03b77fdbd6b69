import { isoMicros, Problem } from "@concordat/json";
import type { Replica } from "@concordat/replica";
import { outcomeOf } from "@concordat/replica/internal";
import type { Context, Hono, Next } from "hono";
import { HTTP_LIMITS } from "../request/http-limits.js";
import type { ApiContext } from "./api-context.js";

const WAIT_HEADER = "Concordat-Wait";
const WAIT_TIMEOUT_HEADER = "Concordat-Wait-Timeout";

/**
 * Implements read-your-writes consistency. A request under `/v1` that carries a token from any node waits until this
 * node has received the changes that the token covers, or until its timeout.
 */
export const registerTokenWait = (app: Hono, { replica }: ApiContext): void => {
  app.use("/v1/*", async ({ req }: Context, next: Next) => {
    const token = req.header(WAIT_HEADER);
    if (token !== undefined) await waitFor(replica, token, timeoutOf(req.header(WAIT_TIMEOUT_HEADER)), req.raw.signal);
    await next();
  });
};

const waitFor = async (replica: Replica, token: string, timeoutMs: number, signal: AbortSignal): Promise<void> => {
  const outcome = await outcomeOf(replica.waitFor(token, { timeoutMs, signal }));
  if (outcome.kind === "seen") return;
  const missing = outcome.missing.map(({ server, seen }) => ({ server, seen: isoMicros(seen) }));
  const servers = missing.map(({ server, seen }) => `from server ${server} up to ${seen}`).join(", ");
  throw new Problem(
    "not_seen_yet",
    `After ${timeoutMs / 1000} s, this node is still missing changes ${servers}. Retry, or use the node that made the write. /v1/status shows the state of the links.`,
    { members: { missing }, headers: { "Retry-After": "1" } },
  );
};

/** Parses the number of seconds in the header or parameter `name`, and returns milliseconds. */
export const timeoutOf = (text: string | undefined, name = WAIT_TIMEOUT_HEADER): number => {
  if (text === undefined) return HTTP_LIMITS.waitDefaultS * 1_000;
  const seconds = /^\d{1,4}(\.\d{1,3})?$/.test(text) ? Number(text) : Number.NaN;
  if (seconds <= HTTP_LIMITS.waitMaxS) return Math.round(seconds * 1_000);
  throw new Problem("invalid_parameter", `${name} must be a number of seconds from 0 to ${HTTP_LIMITS.waitMaxS}.`);
};
