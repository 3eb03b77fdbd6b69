import type { Log, Replica, ReplicaSource } from "@concordat/replica";
import type { AccessCheck } from "../guard/check-access.js";
import type { ObserveRequest } from "../request/request-timing.js";
import type { SiteJson } from "../status/site-shape.js";
import type { StatusDetail, StatusJson } from "../status/status-json.js";

/** The options for `createApi`. */
export interface ApiOptions {
  readonly replica: Replica;
  /**
   * Decides who may use the API. The function is called for each request, and every two seconds for an open feed.
   * Unless it returns `true`, the response has the status 401. Throw a `Problem` to send another error. Pass
   * `"unchecked"` only if your server guards the route itself.
   */
  readonly access: AccessCheck | "unchecked";
  /** Returns the node's current status for `/v1/status`. Defaults to the replica's status. */
  readonly status?: (detail?: StatusDetail) => StatusJson;
  /** Returns the sites in the cluster. If this option is omitted, `/v1/sites` is not served. */
  readonly sites?: () => readonly SiteJson[];
  /**
   * Returns whether the process is shutting down, which makes `/readyz` fail. Defaults to a function that returns
   * false.
   */
  readonly isStopping?: () => boolean;
  /** The source of metrics. If this option is omitted, `/metrics` is not served. */
  readonly metrics?: ApiMetrics;
  /** The log for server errors. Defaults to the replica's log. */
  readonly log?: Log;
  /** The application's version, as reported by `/openapi.json` and `/v1/status`. */
  readonly version: string;
  /** The maximum size of a request body. Defaults to 16 MiB. */
  readonly bodyBytesMax?: number;
  /** The interval between heartbeats on an idle change feed. Defaults to 15,000 ms. */
  readonly heartbeatIntervalMs?: number;
}

/** Connects the data API to a metrics registry. */
export interface ApiMetrics {
  /** Returns the metrics in the Prometheus text format. */
  text(): Promise<string>;
  readonly observeRequest: ObserveRequest;
}

export type ApiContext = Required<Omit<ApiOptions, "access" | "metrics" | "sites">> &
  Pick<ApiOptions, "metrics" | "sites"> &
  Pick<ReplicaSource<Replica>, "stopping">;
