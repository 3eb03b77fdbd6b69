import type { InvitationJson } from "@concordat/daemon";
import type { Daemon } from "../daemon/daemon.js";
import { TWINS } from "../model/command-twin.js";
import { formatTime } from "../model/quantity.js";
import { ActionButton } from "./action-button.js";
import { StackedTable } from "./stacked-table.js";

export interface InvitationTableProps {
  readonly daemon: Daemon;
  readonly suffix: string;
  readonly onDone: () => void;
  readonly invitations: readonly InvitationJson[];
}

/** Lists the unexpired invitation tokens that this node has issued. */
export const InvitationTable = ({ daemon, suffix, onDone, invitations }: InvitationTableProps) => (
  <StackedTable columns={["Token", "Valid until", "Used by"]} hasActions>
    {invitations.map(({ id, expiresAt, readOnly, requiresApproval, usedBy }) => (
      <tr key={id}>
        <th scope="row">
          {id}
          {readOnly && <span class="under">read-only</span>}
          {requiresApproval && <span class="under">requires approval</span>}
        </th>
        <td data-label="Valid until">{formatTime(expiresAt)}</td>
        <td data-label="Used by">{usedBy ?? "not used yet"}</td>
        <td class="actions wide">
          <ActionButton
            label="Revoke"
            about={id}
            title={`Revoke the token ${id}?`}
            command={TWINS.revoke(id)(suffix)}
            action="Revoke"
            run={async () => {
              await daemon.revokeInvitation(id);
              return [];
            }}
            onDone={onDone}
          >
            <p>The token can no longer be used to join. A node that has already joined with it remains a member.</p>
          </ActionButton>
        </td>
      </tr>
    ))}
  </StackedTable>
);
