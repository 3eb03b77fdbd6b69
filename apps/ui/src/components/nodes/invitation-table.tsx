import type { InvitationJson } from "@concordat/daemon";
import { MailOpen } from "lucide-preact";
import { useState } from "preact/hooks";
import { TWINS } from "../../model/command-twin.js";
import { labelOf, ROLE_LABELS } from "../../model/node-rows.js";
import { ActionDialog, type ActionOutcome } from "../action-dialog.js";
import { Age } from "../age.js";
import { Button } from "../button.js";
import { EmptyState } from "../empty-state.js";
import { PagedTable } from "../paged-table.js";
import { useShell } from "../shell-context.js";
import type { Column } from "../table.js";
import { AreaBadges } from "./area-badges.js";

/** Lists this node's invitations that can still be used. */
export const InvitationTable = ({ invitations }: { readonly invitations: readonly InvitationJson[] }) => {
  const { can } = useShell();
  // The table owns the dialog, because an invitation's row disappears when a node uses the invitation.
  const [revoking, setRevoking] = useState<InvitationJson | undefined>();
  const columns = can.operate ? [...COLUMNS, revokeColumn(setRevoking)] : COLUMNS;
  return (
    <>
      {invitations.length === 0 ? (
        <EmptyState icon={MailOpen} title="No open invitations">
          An invitation lets one node join the cluster. It is listed here until it is used or expires.
        </EmptyState>
      ) : (
        <PagedTable label="invitations" columns={columns} rows={invitations} keyOf={({ id }) => id} pageSize={50} />
      )}
      {revoking && <RevokeDialog {...revoking} onClose={() => setRevoking(undefined)} />}
    </>
  );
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

const revokeColumn = (onRevoke: (invitation: InvitationJson) => void): Column<InvitationJson> => ({
  label: "Actions",
  type: "actions",
  cell: (row) => (
    <Button variant="quiet" onClick={() => onRevoke(row)}>
      Revoke…<span class="unseen"> {row.name ?? row.id}</span>
    </Button>
  ),
});

const RevokeDialog = ({ id, name = id, onClose }: InvitationJson & { readonly onClose: () => void }) => {
  const { daemon, suffix } = useShell();
  const revoke = async (): Promise<ActionOutcome> => {
    const usedBy = (await daemon.overview()).invitations?.find((one) => one.id === id)?.usedBy;
    if (usedBy !== undefined)
      throw new Error(
        `Nothing was revoked, because ${labelOf(usedBy)} has already joined with this invitation. To exclude that node, remove it from the cluster.`,
      );
    await daemon.revokeInvitation(id);
    return "close";
  };
  return (
    <ActionDialog
      title={`Revoke the invitation ${name}?`}
      command={TWINS.revoke(id)(suffix)}
      action="Revoke"
      isDangerous
      run={revoke}
      onClose={onClose}
    >
      <p>No node will be able to join with its token.</p>
    </ActionDialog>
  );
};
