import type { Overview } from "@concordat/cli";
import type { Daemon } from "../daemon/daemon.js";
import type { RefreshControl } from "../daemon/use-refresh.js";
import { certificateRows } from "../model/certificate-rows.js";
import { memberRows } from "../model/member-rows.js";
import { partnerRows } from "../model/partner-rows.js";
import { serverNames } from "../model/server-names.js";
import type { View } from "../model/view.js";
import { CanAct } from "./can-act.js";
import { CertificateTable } from "./certificate-table.js";
import { FindingList } from "./finding-list.js";
import { MemberTable } from "./member-table.js";
import { NodeFacts } from "./node-facts.js";
import { PartnerTable } from "./partner-table.js";
import { RefreshDialog } from "./refresh-dialog.js";
import { RefusedConnections } from "./refused-connections.js";
import { RuleTable } from "./rule-table.js";
import { RuvTable } from "./ruv-table.js";
import { TaskList } from "./task-list.js";
import { TopologyGraph } from "./topology-graph.js";
import { Verdict } from "./verdict.js";

export interface NodePageProps {
  readonly daemon: Daemon;
  readonly view: View;
  readonly overview: Overview;
  readonly refresh: RefreshControl;
  /** Reloads the node's state after an action. */
  readonly onDone: () => void;
}

export const NodePage = ({ daemon, view, overview, refresh, onDone }: NodePageProps) => {
  const { status, findings, commandSuffix: suffix, at } = overview;
  const nowMs = Date.parse(at);
  return (
    <CanAct.Provider value={overview.isReadOnly !== true}>
      <main>
        <Verdict status={status} />
        <FindingList findings={findings} />
        <PartnerTable
          daemon={daemon}
          rows={partnerRows(status.partners, nowMs)}
          lags={view.lags}
          suffix={suffix}
          refresh={refresh}
          onDone={onDone}
        />
        {overview.members && (
          <MemberTable
            daemon={daemon}
            rows={memberRows(overview.members, nowMs)}
            waiting={overview.members.waiting}
            recoveries={overview.members.recoveries}
            invitations={overview.invitations ?? []}
            suffix={suffix}
            onDone={onDone}
          />
        )}
        <NodeFacts daemon={daemon} status={status} nowMs={nowMs} suffix={suffix} onDone={onDone} />
        {overview.rules && (
          <RuleTable
            daemon={daemon}
            rules={overview.rules}
            names={serverNames(status)}
            suffix={suffix}
            onDone={onDone}
          />
        )}
        <TopologyGraph status={status} />
        <RuvTable status={status} />
        <CertificateTable rows={certificateRows(status, nowMs)} daemon={daemon} suffix={suffix} onDone={onDone} />
        <RefusedConnections refused={status.refusedConnections} nowMs={nowMs} />
        <TaskList refresh={refresh} status={status} />
      </main>
      <footer>
        Domain <code>{status.domainUuid}</code> · server <code>{status.serverUuid}</code>
      </footer>
      <RefreshDialog refresh={refresh} suffix={suffix} />
    </CanAct.Provider>
  );
};
