import type { MiddlewareHandler } from "hono";
import { HTTPException } from "hono/http-exception";

/**
 * Refuses requests of other pages, which the browser sends with the session's cookie. `SameSite` does not separate
 * ports, so it admits pages of other programs on this machine. The `Sec-Fetch-Site` and `Origin` headers exclude them.
 */
export const sameOriginOnly: MiddlewareHandler = async ({ req }, next) => {
  const site = req.header("sec-fetch-site");
  const isForeign = site !== undefined && site !== "same-origin";
  const changesSomething = req.method !== "GET" && req.method !== "HEAD";
  const { origin } = new URL(req.url);
  if (isForeign || (changesSomething && req.header("origin") !== origin)) {
    throw new HTTPException(403, { message: "this address answers its own page alone" });
  }
  await next();
};
