import { once } from "node:events";
import { serve } from "@hono/node-server";
import { serveStatic } from "@hono/node-server/serve-static";
import type { Hono } from "hono";
import { secureHeaders } from "hono/secure-headers";

export interface PageSettings {
  readonly issuer: string;
  readonly audience: string;
  readonly port: number;
  readonly pageDirectory: string;
}

/** Serves a built page next to the routes of `app`, on loopback. Browsers connect through Caddy, which adds HTTPS. */
export const servePage = async (app: Hono, { issuer, port, pageDirectory }: PageSettings): Promise<void> => {
  // Any script in the page can read the tokens, so only the page's own files may run.
  const contentSecurityPolicy = {
    defaultSrc: ["'self'"],
    connectSrc: ["'self'", new URL(issuer).origin],
    imgSrc: ["'self'", "data:"],
    baseUri: ["'none'"],
    formAction: ["'self'"],
    frameAncestors: ["'none'"],
  };
  app.use(secureHeaders({ contentSecurityPolicy }));
  app.use((c, next) => {
    // A cached page would refer to the files of an earlier release.
    c.header("Cache-Control", "no-cache");
    return next();
  });
  app.use(serveStatic({ root: pageDirectory }));
  await once(serve({ fetch: app.fetch, hostname: "127.0.0.1", port }), "listening");
};
