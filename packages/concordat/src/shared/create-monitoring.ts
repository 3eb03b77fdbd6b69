import type { ApiOptions } from "@concordat/http-api";
import { type Replica, ReplicaError, type ReplicaSource } from "@concordat/replica";
import { expectOnlyOptions } from "@concordat/replica/portable";
import { hiddenProperty } from "@concordat/storage/internal";

type Route = (request: Request) => Promise<Response>;

/** The daemon's routes for a result of `sharedReplica`. */
export const NODE_ROUTES = hiddenProperty<object, Route>("nodeRoutes");

/**
 * Creates a fetch handler for the daemon's health checks and Prometheus metrics. It answers the paths that end in
 * `/livez`, `/readyz` and `/metrics`, and never rejects. The health checks are open to everybody. The metrics name the
 * cluster's nodes and areas, so they are served only to the requests that `access` admits.
 *
 * @param db The result of `sharedReplica`.
 * @param options `access` returns `true` for a request that may read the metrics. Pass `"unchecked"` if the port is
 * private, or if your server guards the route itself.
 * @throws ReplicaError `invalid_argument`.
 *
 * @example
 * ```ts
 * import { sharedReplica } from "concordat";
 * import { createMonitoring } from "concordat/http";
 *
 * const monitor = createMonitoring(sharedReplica({ directory: "./data" }));
 * const response = await monitor(new Request("http://localhost/readyz"));
 * ```
 */
export const createMonitoring = (db: ReplicaSource<Replica>, options?: Partial<Pick<ApiOptions, "access">>): Route => {
  expectOnlyOptions(options, { access: true });
  const routes = NODE_ROUTES.get(Object(db));
  if (routes === undefined)
    throw new ReplicaError("invalid_argument", "createMonitoring() needs the function that sharedReplica() returns.");
  const access = options?.access;
  return async (request) => {
    const { method, url } = request;
    const [path] = /\/(?:livez|readyz|metrics)$/.exec(new URL(url).pathname) ?? [];
    if (path === undefined) return new Response("Use /livez, /readyz or /metrics.", { status: 404 });
    // A process that is waiting for its predecessor's lock must not be restarted.
    if (path === "/livez") return Response.json({ live: true }, { headers: NEVER_STORED });
    if (path === "/metrics" && !(await isAdmitted(request, access).catch(() => false)))
      return new Response(NOT_ADMITTED, { status: 401, headers: NEVER_STORED });
    if (db.stopping?.aborted) return unready("The node is shutting down.");
    try {
      return await routes(new Request(`http://localhost${path}`, { method }));
    } catch (error) {
      return unready(`The database cannot be opened (${Object(error).code ?? "see the application's log"}).`);
    }
  };
};

const isAdmitted = async (request: Request, access: ApiOptions["access"] | undefined): Promise<boolean> =>
  access === "unchecked" || (await access?.(request)) === true;

const NOT_ADMITTED = 'This request may not read the metrics. The option "access" of createMonitoring() must admit it.';

const NEVER_STORED = { "cache-control": "no-store" };

const unready = (reason: string): Response =>
  Response.json({ ready: false, reasons: [reason] }, { status: 503, headers: NEVER_STORED });
