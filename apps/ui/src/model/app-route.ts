import { addressOf, parseRoute, type Route } from "./data/route.js";
import { type NodeQuery, nodeQueryText, parseNodeQuery } from "./node-query.js";

/** A view in the Overview, Nodes or Settings section. */
export type ClusterRoute =
  | { readonly view: "overview" }
  | ({ readonly view: "nodes" } & NodeQuery)
  | { readonly view: "invitations" }
  /** The page of one node. `name` is its origin or name, and is absent for the node that serves the web UI. */
  | { readonly view: "node"; readonly name?: string | undefined }
  | { readonly view: "settings"; readonly tab: SettingsTab };

export const SETTINGS_TABS = ["schema", "backups", "tokens"] as const;
export type SettingsTab = (typeof SETTINGS_TABS)[number];

/** Any view of the web UI, as encoded in the URL fragment. */
export type AppRoute = ClusterRoute | Route;

/** A sidebar item. */
export type SectionName = "overview" | "nodes" | "data" | "conflicts" | "history" | "settings";

/** The last URL segment of this node's own page. It is not a valid node name. */
const SELF = "~";

/** Returns the route in a URL fragment, or `undefined` if the fragment is not a route. */
export const parseAppRoute = (hash: string): AppRoute | undefined => {
  const [, section, rest, query = ""] = /^#?\/(\w+)(?:\/([^?]+))?(?:\?(.*))?$/.exec(hash) ?? [];
  if (section === "overview") return { view: "overview" };
  if (section === "settings") return { view: "settings", tab: SETTINGS_TABS.find((tab) => tab === rest) ?? "schema" };
  if (section === "invitations") return { view: "invitations" };
  if (section !== "nodes") return parseRoute(hash);
  if (rest === undefined) return { view: "nodes", ...parseNodeQuery(query) };
  return rest === SELF ? { view: "node" } : { view: "node", name: decoded(rest) };
};

/** Returns the URL fragment of a route. */
export const hrefOf = (route: AppRoute): string => {
  switch (route.view) {
    case "overview":
    case "invitations":
      return `#/${route.view}`;
    case "nodes":
      return `#/nodes${nodeQueryText(route)}`;
    case "node":
      return `#/nodes/${route.name === undefined ? SELF : encodeURIComponent(route.name)}`;
    case "settings":
      return `#/settings/${route.tab}`;
    default:
      return addressOf(route);
  }
};

export const isClusterRoute = (route: AppRoute): route is ClusterRoute =>
  ["overview", "nodes", "invitations", "node", "settings"].includes(route.view);

/** Returns the sidebar item that a route belongs to. */
export const sectionOf = ({ view }: AppRoute): SectionName => {
  if (view === "node" || view === "invitations") return "nodes";
  return (["overview", "nodes", "conflicts", "history", "settings"] as const).find((name) => name === view) ?? "data";
};

const decoded = (text: string): string => {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
};
