import { ServerOff } from "lucide-preact";
import type { RefreshControl } from "../../daemon/use-refresh.js";
import { hrefOf } from "../../model/app-route.js";
import type { LagHistories } from "../../model/lag-history.js";
import { nodeActions } from "../../model/node-actions.js";
import { labelOf, type NodeRow, ROLE_LABELS } from "../../model/node-rows.js";
import { Badge } from "../badge.js";
import { EmptyState } from "../empty-state.js";
import { FindingList } from "../overview/finding-list.js";
import { PageHeader } from "../page-header.js";
import { Panel } from "../panel.js";
import { useShell } from "../shell-context.js";
import { CertificatePanel } from "./certificate-panel.js";
import { LinkPanel } from "./link-panel.js";
import { LinkTable } from "./link-table.js";
import { MembershipPanel } from "./membership-panel.js";
import { NodeFacts } from "./node-facts.js";
import { RefusedConnections } from "./refused-connections.js";
import { ReloadButton } from "./reload-button.js";
import { SitePanel } from "./site-panel.js";
import { SiteReport } from "./site-report.js";
import { VersionVectorPanel } from "./version-vector-panel.js";

export interface NodePageProps {
  /** The node's name, or `undefined` for the node that serves the web UI. */
  readonly name: string | undefined;
  readonly rows: readonly NodeRow[];
  readonly lags: LagHistories;
  readonly refresh: RefreshControl;
}

const PARENT = { label: "All nodes", href: hrefOf({ view: "nodes" }) };

/** Renders the details of one node, with the actions that apply to it. */
export const NodePage = ({ name, rows, lags, refresh }: NodePageProps) => {
  const { overview, can } = useShell();
  const row =
    rows.find((one) => (name === undefined ? one.isSelf : one.name === name)) ??
    rows.find(({ member }) => name !== undefined && member?.formerOrigins?.includes(name));
  if (row === undefined) {
    return (
      <>
        <PageHeader title={labelOf(name ?? "")} parent={PARENT} />
        <EmptyState icon={ServerOff} title="This node is not in the cluster">
          It may have been removed or retired, or it may not have joined yet.
        </EmptyState>
      </>
    );
  }
  const { isSelf, areas, partner } = row;
  const actions = nodeActions(row, can);
  const findings = overview.findings
    .filter(({ origin, about }) =>
      isSelf ? origin === undefined : (origin ?? about) === (partner?.origin ?? row.name),
    )
    // The site's own report follows, and says more than the finding that points to it.
    .filter(({ code }) => isSelf || code !== "site-trouble");
  return (
    <>
      <PageHeader
        title={row.label}
        parent={PARENT}
        badges={
          <>
            <Badge>{ROLE_LABELS[row.role]}</Badge>
            {isSelf && <Badge>This node</Badge>}
          </>
        }
      >
        {isSelf && can.operate && <ReloadButton />}
      </PageHeader>
      <NodeFacts row={row} />
      {findings.length > 0 && (
        <Panel title="Problems">
          <FindingList findings={findings} hasLinks={false} />
        </Panel>
      )}
      <SiteReport member={row.member} />
      {areas && !row.member?.isRetiring && <SitePanel row={row} areas={areas} canChange={actions.changeSite} />}
      {partner && <LinkPanel partner={partner} lag={lags.get(partner.origin)} actions={actions} refresh={refresh} />}
      <LinkTable row={row} rows={rows} />
      {(isSelf || partner?.acknowledged) && <VersionVectorPanel partner={partner} />}
      <CertificatePanel row={row} />
      {isSelf && <RefusedConnections />}
      <MembershipPanel row={row} actions={actions} />
    </>
  );
};
