import type { InvitationJson } from "@concordat/daemon";
import { MailOpen } from "lucide-preact";
import { TWINS } from "../../model/command-twin.js";
import { ROLE_LABELS } from "../../model/node-rows.js";
import { ActionButton } from "../action-button.js";
import { Age } from "../age.js";
import { EmptyState } from "../empty-state.js";
import { PagedTable } from "../paged-table.js";
import { useShell } from "../shell-context.js";
import type { Column } from "../table.js";
import { AreaBadges } from "./area-badges.js";

/** Lists the invitations of this node that can still admit a node. */
export const InvitationTable = ({ invitations }: { readonly invitations: readonly InvitationJson[] }) => {
  const { can } = useShell();
  if (invitations.length === 0) {
    return (
      <EmptyState icon={MailOpen} title="No open invitations">
        An invitation lets one node join the cluster. It is listed here until it is used or expires.
      </EmptyState>
    );
  }
  const columns = can.operate ? [...COLUMNS, REVOKE] : COLUMNS;
  return <PagedTable label="invitations" columns={columns} rows={invitations} keyOf={({ id }) => id} pageSize={50} />;
};

const COLUMNS: readonly Column<InvitationJson>[] = [
  {
    label: "Invitation",
    cell: ({ id, name }) => (
      <>
        {name ?? "Any name"} <code class="under">{id}</code>
      </>
    ),
  },
  { label: "Role", cell: ({ site, readOnly }) => ROLE_LABELS[site ? "site" : readOnly ? "reader" : "full"] },
  { label: "Approval", cell: ({ requiresApproval }) => (requiresApproval ? "Required" : "Not required") },
  { label: "Expires", cell: ({ expiresAt }) => <Age at={expiresAt} /> },
  {
    label: "Areas",
    type: "wide",
    cell: ({ site }) =>
      site ? <AreaBadges areas={site.reads} writes={site.writes} max={4} /> : <span class="soft">All data</span>,
  },
];

const REVOKE: Column<InvitationJson> = { label: "Actions", type: "actions", cell: (row) => <RevokeButton {...row} /> };

const RevokeButton = ({ id, name = id }: InvitationJson) => {
  const { daemon, suffix } = useShell();
  return (
    <ActionButton
      variant="quiet"
      label="Revoke…"
      about={name}
      title={`Revoke the invitation ${name}?`}
      command={TWINS.revoke(id)(suffix)}
      action="Revoke"
      isDangerous
      run={() => daemon.revokeInvitation(id)}
    >
      <p>No node will be able to join with its token.</p>
    </ActionButton>
  );
};
