import type { NodeStatusJson } from "@concordat/http-api/json";
import type { ImportTarget } from "@concordat/import";
import type { UiCapabilities } from "./ui-capabilities.js";

/**
 * The response to the web UI's `GET api/overview`. A source for a daemon adds its members, invitations and schema.
 *
 * @internal
 */
export interface UiOverview {
  /** The current time on the node's machine, in ISO 8601. */
  readonly at: string;
  readonly status: NodeStatusJson;
  /** The actions that the web UI is allowed to perform. If this is absent, the web UI offers no way to make changes. */
  readonly can?: UiCapabilities;
}

/** Provides the data that the web UI displays, from a daemon or from a replica in this process. */
export interface UiSource {
  overview(nowMs: number): Promise<UiOverview>;
  /** Handles a data API request whose path starts with `/v1/`. */
  data(request: Request): Promise<Response>;
  /** Reloads the daemon's configuration. The admin routes are served only if the source has this method. */
  readonly reload?: (options: { readonly dryRun: boolean }) => Promise<object>;
  /** The database that receives uploaded files. The import routes are served only if this property is set. */
  readonly importTarget?: ImportTarget;
  /** Whether the web UI is read-only. */
  readonly isReadOnly: boolean;
}
