import { Network } from "lucide-preact";
import { type ClusterRoute, hrefOf } from "../../model/app-route.js";
import { isOutboundOnly, labelOf, type NodeRow } from "../../model/node-rows.js";
import { formatCount } from "../../model/quantity.js";
import { EmptyState } from "../empty-state.js";
import { PageHeader } from "../page-header.js";
import { useShell } from "../shell-context.js";
import { Tabs } from "../tabs.js";
import { Approvals } from "./approvals.js";
import { InvitationTable } from "./invitation-table.js";
import { InviteButton } from "./invite-button.js";
import { NodeTable } from "./node-table.js";

export interface NodeListPageProps {
  readonly rows: readonly NodeRow[];
  readonly route: Extract<ClusterRoute, { readonly view: "nodes" | "invitations" }>;
}

export const NodeListPage = ({ rows, route }: NodeListPageProps) => {
  const { overview, can } = useShell();
  const invitations = overview.invitations?.filter(({ usedBy }) => usedBy === undefined) ?? [];
  const tab = (view: typeof route.view, name: string, count: number) => ({
    label: `${name} (${formatCount(count)})`,
    href: hrefOf({ view }),
    isCurrent: route.view === view,
  });
  return (
    <>
      <PageHeader title="Nodes" description={useDescription(rows)}>
        <InviteButton rows={rows} />
      </PageHeader>
      <Approvals />
      <div class="stack">
        {(can.invite || invitations.length > 0 || route.view === "invitations") && (
          <Tabs
            label="Nodes and invitations"
            tabs={[tab("nodes", "All nodes", rows.length), tab("invitations", "Invitations", invitations.length)]}
          />
        )}
        {route.view === "nodes" ? (
          <NodeTable rows={rows} query={route} />
        ) : (
          <InvitationTable invitations={invitations} />
        )}
        {route.view === "nodes" && rows.length === 1 && <NoOtherNodes />}
      </div>
    </>
  );
};

/**
 * Returns the list's description. If the cluster cannot be managed from this node, the description says which node to
 * use.
 */
const useDescription = (rows: readonly NodeRow[]): string => {
  const { overview, can } = useShell();
  const listed = overview.status.site
    ? "This site and the full nodes that it can replicate with."
    : "The full nodes and the sites of this cluster.";
  const administrator = rows.find((row) => row.role === "administrator" && !row.isSelf && !isOutboundOnly(row));
  if (can.invite || !can.operate || administrator === undefined) return listed;
  return `${listed} To invite or remove nodes, use an administrator such as ${labelOf(administrator.name)}.`;
};

const NoOtherNodes = () => {
  const { overview, can } = useShell();
  return (
    <EmptyState icon={Network} title="No other nodes yet">
      {overview.status.origin === undefined
        ? "To replicate, add a [replication] section with an origin to server.toml, and restart the node."
        : can.invite
          ? "Invite a full node to keep a second copy of all data, or a site (such as a shop) to store only some areas."
          : "Nodes appear here after they have joined the cluster."}
    </EmptyState>
  );
};
