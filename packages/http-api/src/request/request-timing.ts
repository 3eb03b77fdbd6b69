import type { MiddlewareHandler } from "hono";
import { routePath } from "hono/route";

/** The labels and the duration of one request. */
export interface TimedRequest {
  readonly method: string;
  /**
   * The route pattern, such as `/v1/entries/:uuid`. The set of patterns is fixed, which keeps metric cardinality low.
   */
  readonly route: string;
  readonly status: string;
  readonly seconds: number;
}

/** Receives the timing of each request, for metrics. */
export type ObserveRequest = (request: TimedRequest) => void;

/** Measures the time until each response starts. Mount this middleware first. */
export const requestTiming =
  (observe: ObserveRequest): MiddlewareHandler =>
  async (context, next) => {
    const startedAtMs = performance.now();
    await next();
    observe({
      method: METHODS.has(context.req.method) ? context.req.method : "other",
      route: routePath(context),
      status: String(context.res.status),
      seconds: (performance.now() - startedAtMs) / 1_000,
    });
  };

const METHODS: ReadonlySet<string> = new Set(["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"]);
