import type { Overview } from "@concordat/cli";
import { type Activity, withActivity } from "./activity.js";
import { type LagHistories, withLags } from "./lag-history.js";

/** The state that the web UI displays. The last responses are kept while the connection is down. */
export interface View {
  readonly connection: Connection;
  readonly overview: Overview | undefined;
  readonly lags: LagHistories;
  readonly activity: Activity;
}

export type Connection =
  | { readonly kind: "opening" }
  | { readonly kind: "live" }
  /** `concordat ui` responds, but the daemon does not. The web UI keeps polling. */
  | {
      readonly kind: "daemon-gone";
      readonly message: string;
      readonly remedy: string | undefined;
      readonly sinceMs: number;
    }
  /** `concordat ui` does not respond. The web UI keeps polling. */
  | { readonly kind: "page-gone"; readonly sinceMs: number }
  /** There is no session, because the link was already used or the session has expired. */
  | { readonly kind: "shut-out" };

export type ViewEvent =
  | { readonly kind: "overview"; readonly overview: Overview }
  | {
      readonly kind: "problem";
      readonly status: number;
      readonly message: string;
      readonly remedy: string | undefined;
      readonly nowMs: number;
    }
  | { readonly kind: "no-answer"; readonly nowMs: number };

export const EMPTY_VIEW: View = {
  connection: { kind: "opening" },
  overview: undefined,
  lags: new Map(),
  activity: [],
};

/** The polling interval in seconds is the cluster size divided by this number, clamped to the range 1 to 5. */
const NODES_PER_SECOND = 200;

/** Returns the pause between polls. It grows with the cluster, so that an open tab puts little load on a large hub. */
export const pollIntervalMs = (overview: Overview | undefined): number => {
  const nodes = Math.max(overview?.status.partners.length ?? 0, overview?.members?.members.length ?? 0);
  return Math.min(5, Math.max(1, nodes / NODES_PER_SECOND)) * 1_000;
};

export const nextView = (view: View, event: ViewEvent): View => {
  switch (event.kind) {
    case "overview": {
      const { overview } = event;
      const lags = withLags(view.lags, overview.status.partners, Date.parse(overview.at));
      const activity = withActivity(view.activity, view.overview, overview);
      return { ...view, connection: { kind: "live" }, overview, lags, activity };
    }
    case "problem":
      if (event.status === 401 || event.status === 403) return { ...view, connection: { kind: "shut-out" } };
      return { ...view, connection: daemonGone(view.connection, event) };
    case "no-answer": {
      if (view.connection.kind === "page-gone") return view;
      return { ...view, connection: { kind: "page-gone", sinceMs: event.nowMs } };
    }
  }
};

const daemonGone = (before: Connection, event: Extract<ViewEvent, { kind: "problem" }>): Connection => ({
  kind: "daemon-gone",
  message: event.message,
  remedy: event.remedy,
  sinceMs: before.kind === "daemon-gone" ? before.sinceMs : event.nowMs,
});
