import { Problem, problemOfError, problemResponse } from "@concordat/json";
import { type Replica, type ReplicaSource, SILENT_LOG } from "@concordat/replica";
import { findInternals } from "@concordat/replica/internal";
import { Hono } from "hono";
import { HTTP_LIMITS } from "./request/http-limits.js";
import { largeBodiesInTurn } from "./request/large-bodies.js";
import { expectWholeAddress } from "./request/request-address.js";
import { requestTiming } from "./request/request-timing.js";
import type { ApiContext, ApiOptions } from "./routes/api-context.js";
import { registerChangesRoute } from "./routes/changes-route.js";
import { registerConflictRoutes } from "./routes/conflict-routes.js";
import { registerEntriesRoutes } from "./routes/entries-routes.js";
import { registerEntryRoutes } from "./routes/entry-routes.js";
import { registerHealthRoutes } from "./routes/health-routes.js";
import { registerHistoryRoutes } from "./routes/history-routes.js";
import { refuseOtherMethods } from "./routes/method-not-allowed.js";
import { registerRevertsRoute } from "./routes/reverts-route.js";
import { registerSchemaRoutes } from "./routes/schema-routes.js";
import { registerTransactionsRoute } from "./routes/transactions-route.js";
import { registerUnsentRoute } from "./routes/unsent-route.js";
import { registerTokenWait } from "./routes/wait-for-token.js";
import { statusJson } from "./status/status-json.js";

/**
 * Creates the HTTP data API for a replica, as a Hono application.
 *
 * The API does not authenticate requests, so the server in front of it has to. It handles every path, so mount it last.
 * Errors are returned as `application/problem+json` (RFC 9457), and server errors are logged as `http_request_failed`.
 * Change feeds end when the replica closes. `replica` may also be the result of `sharedReplica`.
 *
 * @example
 * ```ts
 * import { memoryStorage, openReplica } from "concordat";
 * import { createApi } from "concordat/http";
 *
 * const replica = await openReplica({ storage: memoryStorage() });
 * const api = createApi({ replica, version: "1.0.0" });
 * const response = await api.request("/v1/entries");
 * ```
 */
export const createApi = ({
  replica,
  ...options
}: Omit<ApiOptions, "replica"> & { readonly replica: Replica | ReplicaSource<Replica> }): Hono =>
  typeof replica === "function" ? createLazyApi(replica, options) : createRoutes({ replica, ...options });

/** Creates the routes with the first request, and again if the replica has been reopened. */
const createLazyApi = (source: ReplicaSource<Replica>, options: Omit<ApiOptions, "replica">): Hono => {
  const mounted = new Map<string, { readonly replica: Replica; readonly app: Hono }>();
  return new Hono().all("*", async ({ env, req }) => {
    let replica: Replica;
    try {
      replica = await source();
    } catch (error) {
      const fields = { method: req.method, path: req.path, code: "shutting_down", error };
      options.log?.error("http_request_failed", `${req.method} ${req.path} could not open the replica.`, fields);
      return problemResponse(new Problem("shutting_down", "The database is not available. Try again later."));
    }
    // The application may have mounted the API below a path.
    const prefix = req.routePath.replace(/\/?\*$/, "");
    const known = mounted.get(prefix);
    const app =
      known?.replica === replica
        ? known.app
        : new Hono().route(prefix, createRoutes({ replica, ...options }, source.stopping));
    mounted.set(prefix, { replica, app });
    const response = await app.fetch(req.raw, env);
    // A connection that is kept alive would delay the shutdown of the HTTP server.
    if (source.stopping?.aborted) response.headers.set("connection", "close");
    return response;
  });
};

const createRoutes = (options: ApiOptions, stopping?: AbortSignal): Hono => {
  // Reject a replica from another release now, and not with the first query.
  findInternals(options.replica);
  const context: ApiContext = {
    bodyBytesMax: HTTP_LIMITS.bodyBytesMax,
    heartbeatIntervalMs: HTTP_LIMITS.heartbeatIntervalMs,
    log: SILENT_LOG,
    stopping,
    isStopping: () => stopping?.aborted === true,
    status: (detail) => statusJson(options.replica.status(), options.version, undefined, detail),
    ...options,
  };
  const app = new Hono();
  if (context.metrics) app.use(requestTiming(context.metrics.observeRequest));
  app.use(async ({ req }, next) => {
    expectWholeAddress(req.url);
    await next();
  });
  registerTokenWait(app, context);
  app.use(largeBodiesInTurn);
  registerEntriesRoutes(app, context);
  registerEntryRoutes(app, context);
  registerTransactionsRoute(app, context);
  registerChangesRoute(app, context);
  registerSchemaRoutes(app, context);
  registerConflictRoutes(app, context);
  registerHistoryRoutes(app, context);
  registerRevertsRoute(app, context);
  registerHealthRoutes(app, context);
  registerUnsentRoute(app, context);
  app.get("/openapi.json", async () => {
    const { openapiDocument } = await import("./openapi/openapi-document.js");
    return Response.json(openapiDocument(options.version));
  });
  refuseOtherMethods(app);
  app.all("*", ({ req }) => {
    throw new Problem("route_not_found", `No route matches ${req.path}. GET /openapi.json lists all routes.`);
  });
  app.onError((error, { req }) => {
    const problem = problemOfError(error);
    if (problem.status >= 500) {
      const fields = { method: req.method, path: req.path, code: problem.code, error: problem.cause ?? problem };
      context.log.error("http_request_failed", `${req.method} ${req.path} failed: ${error.message}`, fields);
    }
    return problemResponse(problem);
  });
  return app;
};
