import type { Hono } from "hono";
import { readinessFrom, readinessOf } from "../status/readiness.js";
import type { ApiContext } from "./api-context.js";

const NEVER_STORED = { "Cache-Control": "no-store" };

const METRICS_CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

/** Registers the status, sites, liveness, readiness and metrics routes. */
export const registerHealthRoutes = (app: Hono, { replica, sites, status, isStopping, metrics }: ApiContext): void => {
  app.get("/v1/status", () => Response.json(status(), { headers: NEVER_STORED }));
  if (sites) app.get("/v1/sites", () => Response.json({ sites: sites() }, { headers: NEVER_STORED }));
  if (metrics) {
    app.get("/metrics", async () => {
      const headers = { "Content-Type": METRICS_CONTENT_TYPE, ...NEVER_STORED };
      return new Response(await metrics.text(), { headers });
    });
  }
  app.get("/livez", () => Response.json({ live: true }, { headers: NEVER_STORED }));
  app.get("/readyz", () => {
    const current = status("brief");
    // A status provided by the application might not include `conditions`.
    const known = current.conditions ? readinessFrom(current) : readinessOf(replica.status());
    const readiness = isStopping() ? { ready: false, reasons: ["The node is shutting down."] } : known;
    return Response.json(readiness, { status: readiness.ready ? 200 : 503, headers: NEVER_STORED });
  });
};
