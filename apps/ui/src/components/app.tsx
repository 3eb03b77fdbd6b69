import { useEffect, useMemo, useState } from "preact/hooks";
import { databaseFeed } from "../daemon/change-feed.js";
import { type Daemon, reportingWrites } from "../daemon/daemon.js";
import { httpData } from "../daemon/data-api.js";
import { useActs } from "../daemon/use-acts.js";
import { useDecisions } from "../daemon/use-decisions.js";
import { useRefresh } from "../daemon/use-refresh.js";
import { useRoute } from "../daemon/use-route.js";
import { useView } from "../daemon/use-view.js";
import { type AppRoute, isClusterRoute, sectionOf } from "../model/app-route.js";
import { capabilitiesIn } from "../model/capabilities.js";
import { setShell } from "../model/command-twin.js";
import type { View } from "../model/view.js";
import { ClusterPage } from "./cluster-page.js";
import { ConnectionNotice } from "./connection-notice.js";
import { DataPage } from "./data/data-page.js";
import { ShellContext } from "./shell-context.js";
import { Sidebar } from "./sidebar.js";

export const App = ({ daemon: client }: { readonly daemon: Daemon }) => {
  // This state is kept at the root, so that the user can still undo an edit after visiting another section.
  const acts = useActs(httpData, databaseFeed);
  // Clear the undo history after a change to the cluster. Ctrl+Z cannot undo such a change, and would otherwise undo an
  // earlier edit.
  const daemon = useMemo(() => reportingWrites(client, acts.dismiss), [client]);
  const [view, askAgain] = useView(daemon);
  const refresh = useRefresh(daemon, askAgain);
  const decisions = useDecisions(httpData, databaseFeed);
  const { overview, connection } = view;
  const can = overview && capabilitiesIn(overview);
  if (can) setShell(can.shell);
  const route = availableRoute(useRoute(), can?.isDaemon === true);
  const [shown, setShown] = useState<string | undefined>();
  const title = titleOf(view, route, shown);
  useEffect(() => {
    document.title = title;
  }, [title]);
  const isStale = connection.kind !== "opening" && connection.kind !== "live";
  return (
    <>
      <ConnectionNotice
        connection={connection}
        suffix={overview?.commandSuffix ?? ""}
        replicaName={overview?.replicaName}
      />
      {overview && can && (
        <ShellContext.Provider
          value={{
            daemon,
            overview,
            can,
            suffix: overview.commandSuffix,
            nowMs: Date.parse(overview.at),
            poll: askAgain,
            onTitle: setShown,
          }}
        >
          <div class={isStale ? "shell stale" : "shell"}>
            <Sidebar api={httpData} current={sectionOf(route)} decisions={decisions} />
            <div class="content">
              {isClusterRoute(route) ? (
                <ClusterPage route={route} view={view} decisions={decisions} refresh={refresh} />
              ) : (
                <DataPage api={httpData} feed={databaseFeed} acts={acts} decisions={decisions} route={route} />
              )}
            </div>
          </div>
        </ShellContext.Provider>
      )}
    </>
  );
};

/** Returns the route to show. For an embedded replica, only the sections that display data are available. */
const availableRoute = (route: AppRoute | undefined, isDaemon: boolean): AppRoute => {
  if (isDaemon) return route ?? { view: "overview" };
  return route === undefined || isClusterRoute(route) ? { view: "table" } : route;
};

/** Returns the title of the browser tab for the current view. */
const titleOf = ({ connection, overview }: View, route: AppRoute, shown: string | undefined): string => {
  const name = overview?.replicaName ?? overview?.status.origin ?? "Concordat";
  if (connection.kind === "opening") return "Concordat";
  if (connection.kind !== "live") return `No connection: ${name}`;
  if (route.view !== "overview") return shown ?? name;
  return overview?.status.health === "ok" ? name : `Attention: ${name}`;
};
