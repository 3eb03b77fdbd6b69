import { useMemo } from "preact/hooks";
import type { Decisions } from "../daemon/use-decisions.js";
import type { RefreshControl } from "../daemon/use-refresh.js";
import type { ClusterRoute } from "../model/app-route.js";
import { nodeRows } from "../model/node-rows.js";
import type { View } from "../model/view.js";
import { NodeListPage } from "./nodes/node-list-page.js";
import { NodePage } from "./nodes/node-page.js";
import { RefreshDialog } from "./nodes/refresh-dialog.js";
import { TaskList } from "./nodes/task-list.js";
import { OverviewPage } from "./overview/overview-page.js";
import { SettingsPage } from "./settings/settings-page.js";
import { useShell } from "./shell-context.js";

export interface ClusterPageProps {
  readonly route: ClusterRoute;
  readonly view: View;
  readonly decisions: Decisions;
  readonly refresh: RefreshControl;
}

/** Renders a page in the Overview, Nodes or Settings section, followed by the node's running tasks. */
export const ClusterPage = ({ route, view, decisions, refresh }: ClusterPageProps) => {
  const { overview, suffix } = useShell();
  const rows = useMemo(() => nodeRows(overview), [overview]);
  return (
    <main class="page">
      {route.view === "overview" && <OverviewPage rows={rows} activity={view.activity} decisions={decisions} />}
      {(route.view === "nodes" || route.view === "invitations") && <NodeListPage rows={rows} route={route} />}
      {route.view === "node" && (
        <NodePage key={route.name} name={route.name} rows={rows} lags={view.lags} refresh={refresh} />
      )}
      {route.view === "settings" && <SettingsPage tab={route.tab} />}
      <RefreshDialog refresh={refresh} suffix={suffix} />
      <TaskList refresh={refresh} status={overview.status} />
    </main>
  );
};
