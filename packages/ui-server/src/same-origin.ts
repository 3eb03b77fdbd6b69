import type { MiddlewareHandler } from "hono";
import { HTTPException } from "hono/http-exception";

/**
 * Rejects cross-origin requests, which the browser may send with the session cookie. `SameSite` ignores ports, so it
 * does not stop pages served by other local processes. The `Sec-Fetch-Site` and `Origin` headers are checked to stop
 * those pages.
 */
export const sameOriginOnly: MiddlewareHandler = async ({ req }, next) => {
  const site = req.header("sec-fetch-site");
  const isForeign = site !== undefined && site !== "same-origin";
  const changesSomething = req.method !== "GET" && req.method !== "HEAD";
  const { origin } = new URL(req.url);
  if (isForeign || (changesSomething && req.header("origin") !== origin)) {
    throw new HTTPException(403, { message: "Cross-origin requests are not allowed." });
  }
  await next();
};
