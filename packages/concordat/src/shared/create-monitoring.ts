import { type Replica, ReplicaError, type ReplicaSource } from "@concordat/replica";
import { hiddenProperty } from "@concordat/storage/internal";

type Route = (request: Request) => Promise<Response>;

/** The daemon's routes for a result of `sharedReplica`. */
export const NODE_ROUTES = hiddenProperty<object, Route>("nodeRoutes");

/**
 * Creates a fetch handler for the daemon's health checks and Prometheus metrics. It answers the paths that end in
 * `/livez`, `/readyz` and `/metrics`, and never rejects. It does not authenticate requests, and its responses name the
 * cluster's nodes, so keep it off the public internet.
 *
 * @param db The result of `sharedReplica`.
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
export const createMonitoring = (db: ReplicaSource<Replica>): ((request: Request) => Promise<Response>) => {
  const routes = NODE_ROUTES.get(Object(db));
  if (routes === undefined)
    throw new ReplicaError("invalid_argument", "createMonitoring() needs the function that sharedReplica() returns.");
  return async ({ method, url }) => {
    const [path] = /\/(?:livez|readyz|metrics)$/.exec(new URL(url).pathname) ?? [];
    if (path === undefined) return new Response("Use /livez, /readyz or /metrics.", { status: 404 });
    // A process that is waiting for its predecessor's lock must not be restarted.
    if (path === "/livez") return Response.json({ live: true }, { headers: NEVER_STORED });
    if (db.stopping?.aborted) return unready("The node is shutting down.");
    try {
      return await routes(new Request(`http://localhost${path}`, { method }));
    } catch (error) {
      return unready(`The database cannot be opened (${Object(error).code ?? "see the application's log"}).`);
    }
  };
};

const NEVER_STORED = { "cache-control": "no-store" };

const unready = (reason: string): Response =>
  Response.json({ ready: false, reasons: [reason] }, { status: 503, headers: NEVER_STORED });
