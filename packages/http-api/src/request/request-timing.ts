import { type Context, Hono } from "hono";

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

/** Returns an application with the routes of `app` that measures the time until each response starts. */
export const withRequestTiming = (app: Hono, observe: ObserveRequest): Hono => {
  // `routePath` of `hono/route` would name this middleware, and throws in an application's own copy of Hono.
  const routes = new WeakMap<Context, string>();
  const timed = new Hono().use(async (context, next) => {
    const startedAtMs = performance.now();
    await next();
    observe({
      method: METHODS.has(context.req.method) ? context.req.method : "other",
      route: routes.get(context) ?? "/*",
      status: String(context.res.status),
      seconds: (performance.now() - startedAtMs) / 1_000,
    });
  });
  for (const { handler, method, path } of app.routes)
    timed.on(method, path, (context, next) => {
      routes.set(context, path);
      return handler(context, next);
    });
  return timed;
};

const METHODS: ReadonlySet<string> = new Set(["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"]);
