import { Problem, problemOfError, problemResponse } from "@concordat/json";
import { type Log, type Replica, ReplicaError, type ReplicaSource } from "@concordat/replica";
import { createDefaultLog, findInternals } from "@concordat/replica/internal";
import { expectOnlyOptions } from "@concordat/replica/portable";
import { type ErrorHandler, Hono } from "hono";
import { tryDecodeURIComponent } from "hono/utils/url";
import { checkAccess } from "./guard/check-access.js";
import { HTTP_LIMITS } from "./request/http-limits.js";
import { largeBodiesInTurn } from "./request/large-bodies.js";
import { expectWholeAddress } from "./request/request-address.js";
import { withRequestTiming } from "./request/request-timing.js";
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
 * The option `access` decides which requests are admitted. The API handles every path, so mount it last.
 * Errors are returned as `application/problem+json` (RFC 9457), and server errors are logged as `http_request_failed`.
 * Change feeds end when the replica closes. `replica` may also be the result of `sharedReplica`.
 *
 * @throws ReplicaError `invalid_argument` if `access` is missing, or if an option is unknown.
 *
 * @example
 * ```ts
 * import { memoryStorage, openReplica } from "concordat";
 * import { createApi } from "concordat/http";
 *
 * const replica = await openReplica({ storage: memoryStorage() });
 * const access = (request: Request) => request.method === "GET"; // Anybody may read, and nobody may write.
 * const api = createApi({ replica, access, version: "1.0.0" });
 * const response = await api.request("/v1/entries");
 * ```
 */
export const createApi = (
  given: Omit<ApiOptions, "replica"> & { readonly replica: Replica | ReplicaSource<Replica> },
): Hono => {
  expectOnlyOptions(given, OPTIONS);
  const { replica, ...options } = given;
  if (typeof options.access !== "function" && options.access !== "unchecked")
    throw new ReplicaError(
      "invalid_argument",
      'createApi() needs the option "access", because its routes can read and delete every entry. Pass a function that returns true for each request that may use them. If your server guards the route itself, pass "unchecked".',
    );
  return typeof replica === "function" ? createLazyApi(replica, options) : createRoutes({ replica, ...options });
};

const OPTIONS = {
  replica: true,
  access: true,
  version: true,
  status: true,
  sites: true,
  isStopping: true,
  metrics: true,
  log: true,
  bodyBytesMax: true,
  heartbeatIntervalMs: true,
};

/** Creates the routes with the first request, and again if the replica has been reopened. */
const createLazyApi = (source: ReplicaSource<Replica>, { access, ...options }: Omit<ApiOptions, "replica">): Hono => {
  let opened: { readonly replica: Replica; readonly app: Hono } | undefined;
  const paths = new WeakMap<Request, string>();
  const getPath = (request: Request): string => paths.get(request) ?? "/";
  const log = options.log ?? createDefaultLog();
  const outer = new Hono().onError(respondWithProblem(log));
  // A request that is not admitted must not open the replica.
  if (access !== "unchecked") outer.use(checkAccess(access));
  return outer.on("ALL", ["/:rest{.+}", "*"], async ({ env, req }) => {
    let replica: Replica;
    try {
      replica = await source();
    } catch (error) {
      const fields = { method: req.method, path: req.path, code: "shutting_down", error };
      log.error("http_request_failed", `${req.method} ${req.path} could not open the replica.`, fields);
      return problemResponse(new Problem("shutting_down", "The database is not available. Try again later."));
    }
    if (opened?.replica !== replica) {
      const routes = createRoutes({ replica, access: "unchecked", ...options }, source.stopping);
      opened = { replica, app: new Hono({ getPath }).route("/", routes) };
    }
    paths.set(req.raw, pathBelowMount(req.path, req.param("rest") ?? ""));
    const response = await opened.app.fetch(req.raw, env);
    // A connection that is kept alive would delay the shutdown of the HTTP server.
    if (source.stopping?.aborted) response.headers.set("connection", "close");
    return response;
  });
};

/**
 * Returns the end of `path` that the parameter `rest` has matched, without decoding it. An application may mount the
 * API below a path in its own copy of Hono, on whose requests the helpers in `hono/route` do not work.
 */
const pathBelowMount = (path: string, rest: string): string => {
  for (const { index } of rest === "" ? [] : path.matchAll(/\//g))
    if (tryDecodeURIComponent(path.slice(index + 1)) === rest) return path.slice(index);
  return "/";
};

const createRoutes = ({ access, ...options }: ApiOptions, stopping?: AbortSignal): Hono => {
  // Reject a replica from another release now, and not with the first query.
  const internals = findInternals(options.replica);
  const context: ApiContext = {
    bodyBytesMax: HTTP_LIMITS.bodyBytesMax,
    heartbeatIntervalMs: HTTP_LIMITS.heartbeatIntervalMs,
    stopping,
    isStopping: () => stopping?.aborted === true,
    status: (detail) => statusJson(options.replica.status(), options.version, undefined, detail),
    ...options,
    log: options.log ?? internals?.log ?? createDefaultLog(),
  };
  const app = new Hono();
  if (access !== "unchecked") app.use(checkAccess(access));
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
  const timed = context.metrics ? withRequestTiming(app, context.metrics.observeRequest) : app;
  return timed.onError(respondWithProblem(context.log));
};

const respondWithProblem =
  (log: Log): ErrorHandler =>
  (error, { req }) => {
    const problem = problemOfError(error);
    if (problem.status >= 500) {
      const fields = { method: req.method, path: req.path, code: problem.code, error: problem.cause ?? problem };
      log.error("http_request_failed", `${req.method} ${req.path} failed: ${error.message}`, fields);
    }
    return problemResponse(problem);
  };
