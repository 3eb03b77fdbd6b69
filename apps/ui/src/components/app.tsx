import { useEffect, useState } from "preact/hooks";
import { databaseFeed } from "../daemon/change-feed.js";
import type { Daemon } from "../daemon/daemon.js";
import { httpData } from "../daemon/data-api.js";
import { useActs } from "../daemon/use-acts.js";
import { useDecisions } from "../daemon/use-decisions.js";
import { useRefresh } from "../daemon/use-refresh.js";
import { useRoute } from "../daemon/use-route.js";
import { useView } from "../daemon/use-view.js";
import type { Route } from "../model/data/route.js";
import type { View } from "../model/view.js";
import { ConnectionNotice } from "./connection-notice.js";
import { DataPage } from "./data/data-page.js";
import { Masthead } from "./masthead.js";
import { NodePage } from "./node-page.js";

export const App = ({ daemon }: { readonly daemon: Daemon }) => {
  const [view, askAgain] = useView(daemon);
  const refresh = useRefresh(daemon, askAgain);
  // This state is kept at the root, so that the user can still undo an edit after visiting the Node page.
  const acts = useActs(httpData, databaseFeed);
  const decisions = useDecisions(httpData, databaseFeed);
  const { overview, connection } = view;
  const home: Route = { view: overview?.replicaName === undefined ? "node" : "table" };
  const route = useRoute() ?? home;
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
      {overview && (
        <div class={isStale ? "stale" : ""}>
          <Masthead api={httpData} overview={overview} view={route.view} decisions={decisions} />
          {route.view === "node" ? (
            <NodePage daemon={daemon} view={view} overview={overview} refresh={refresh} onDone={askAgain} />
          ) : (
            <DataPage
              daemon={daemon}
              api={httpData}
              feed={databaseFeed}
              acts={acts}
              decisions={decisions}
              onTitle={setShown}
              overview={overview}
              route={route}
            />
          )}
        </div>
      )}
    </>
  );
};

/** Returns the title of the browser tab for the current view. */
const titleOf = ({ connection, overview }: View, route: Route, shown: string | undefined): string => {
  const name = overview?.replicaName ?? overview?.status.origin ?? "Concordat";
  if (connection.kind === "opening") return "Concordat";
  if (connection.kind !== "live") return `No connection: ${name}`;
  if (route.view !== "node") return shown ?? name;
  return overview?.status.health === "ok" ? name : `Attention: ${name}`;
};
