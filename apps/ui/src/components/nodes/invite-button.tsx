import type { InviteAnswer } from "@concordat/daemon";
import { Plus } from "lucide-preact";
import { useState } from "preact/hooks";
import { durationChoices, EXPECT_CHOICES, NEVER } from "../../model/durations.js";
import {
  type InvitationForm,
  type InvitedType,
  inviteRequest,
  inviteTwin,
  isNamed,
  joinCommand,
  USUAL_TTL,
} from "../../model/invitation.js";
import { labelOf, type NodeRow } from "../../model/node-rows.js";
import { formatEntries, formatTime } from "../../model/quantity.js";
import { ActionDialog } from "../action-dialog.js";
import { Callout } from "../callout.js";
import { CommandLine } from "../command-line.js";
import { DialogButton } from "../dialog-button.js";
import { CheckField, type Choice, ChoiceCards, SelectField, TextField } from "../form-field.js";
import { useShell } from "../shell-context.js";
import { AreaFields } from "./area-fields.js";

interface InviteDialogProps {
  readonly rows: readonly NodeRow[];
  readonly onClose: () => void;
}

const TYPES: readonly Choice<InvitedType>[] = [
  { value: "site", label: "Site", hint: "Stores only some areas, such as the data of one shop." },
  { value: "full", label: "Full node", hint: "Receives all data, and may change all of it." },
  { value: "reader", label: "Read-only node", hint: "Receives all data, and may change nothing." },
];

const TTL_CHOICES = durationChoices("15m", "1h", "1d", "7d");

/** Renders the button that opens the invitation form, if this node may invite others. */
export const InviteButton = ({ rows }: Pick<InviteDialogProps, "rows">) =>
  useShell().can.invite && (
    <DialogButton variant="primary" icon={Plus} label="Invite a node…">
      {(close) => <InviteDialog rows={rows} onClose={close} />}
    </DialogButton>
  );

/** Renders the form that invites a node of any type, and then the command to run on the new machine. */
const InviteDialog = ({ rows, onClose }: InviteDialogProps) => {
  const { daemon, can, suffix } = useShell();
  const sites = rows.flatMap(({ areas }) => areas ?? []);
  const [typed, setTyped] = useState<Partial<InvitationForm>>({});
  const change = (changed: Partial<InvitationForm>): void => setTyped((before) => ({ ...before, ...changed }));
  const ownArea = typed.name?.trim().toLowerCase() ?? "";
  const holdsAll = sites.length === 0 || sites.some(({ reads }) => reads.includes("all"));
  const form: InvitationForm = {
    // Default to a site, which receives the least data, so that pressing Enter too early does not grant full access.
    type: "site",
    isOutboundOnly: false,
    name: "",
    // The areas are derived from the node's name until the user edits them.
    reads: [holdsAll && "all", ownArea].filter(Boolean).join(", "),
    writes: ownArea,
    gives: "",
    attribute: "",
    expectEvery: NEVER,
    ttl: USUAL_TTL,
    requiresApproval: false,
    ...typed,
  };
  const isSite = form.type === "site";
  return (
    <ActionDialog
      isForm
      title="Invite a node"
      command={inviteTwin(form)?.(suffix)}
      action="Create invitation"
      run={async () => ({
        title: "Invitation created",
        result: <Invited answer={await daemon.invite(inviteRequest(form))} form={form} />,
      })}
      onClose={onClose}
    >
      <ChoiceCards label="Type of node" choices={TYPES} value={form.type} onValue={(type) => change({ type })} />
      {!isSite && (
        <CheckField
          label="Outbound-only"
          hint="The node has no open port, for example because it is behind NAT."
          value={form.isOutboundOnly}
          onValue={(isOutboundOnly) => change({ isOutboundOnly })}
        />
      )}
      {isNamed(form) && (
        <TextField
          label="Name"
          placeholder={isSite ? "shop-7" : "anna-laptop"}
          hint="Use letters, digits and hyphens."
          required
          pattern="\s*[a-zA-Z0-9]([\w\-]{0,61}[a-zA-Z0-9])?\s*"
          value={form.name}
          onValue={(name) => change({ name })}
        />
      )}
      {isNamed(form) && rows.some(({ name }) => name === ownArea) && (
        <Callout tone="warning">
          A node named {ownArea} is already in the cluster, so no other machine can join under that name.
        </Callout>
      )}
      {isSite && <AreaFields texts={form} onChange={change} />}
      <details class="more-options">
        <summary>More options</summary>
        <div class="stack">
          {isSite && sites.length === 0 && (
            <TextField
              label="Area attribute"
              placeholder="area"
              hint="The attribute that holds the area of an entry. All sites use the same one."
              value={form.attribute}
              onValue={(attribute) => change({ attribute })}
            />
          )}
          <div class="form-row">
            <SelectField
              label="Invitation expires after"
              choices={TTL_CHOICES}
              value={form.ttl}
              onValue={(ttl) => change({ ttl })}
            />
            {isSite && can.manageMembers && (
              <SelectField
                label="Report as overdue after"
                choices={EXPECT_CHOICES}
                value={form.expectEvery}
                onValue={(expectEvery) => change({ expectEvery })}
              />
            )}
          </div>
          <CheckField
            label="Require approval"
            hint="The node joins only after you have approved it."
            value={form.requiresApproval}
            onValue={(requiresApproval) => change({ requiresApproval })}
          />
        </div>
      </details>
    </ActionDialog>
  );
};

const Invited = ({ answer, form }: { readonly answer: InviteAnswer; readonly form: InvitationForm }) => {
  const { invitations, members } = useShell().overview;
  const { id, token, expiresAt, site, entriesWithoutArea = 0 } = answer;
  const usedBy = invitations?.find((one) => one.id === id)?.usedBy;
  // An invitation is marked as used only after the invited node has been approved.
  const waiting = members?.waiting.find((name) => answer.requiresApproval && name === (answer.name ?? name));
  return (
    <>
      <p>
        Run this command on the new machine before {formatTime(expiresAt).slice(0, -":00".length)}.
        {!isNamed(form) && " Replace ITS-NAME with the host name at which the other nodes can reach it."} The token
        works once. Treat it like a password.
      </p>
      <CommandLine command={joinCommand(token, form)} />
      {site && entriesWithoutArea > 0 && (
        <Callout tone="warning">
          No site will receive the {formatEntries(entriesWithoutArea)} without a value in “{site.attribute}”.
        </Callout>
      )}
      {usedBy !== undefined ? (
        <Callout tone="well">{labelOf(usedBy)} has joined.</Callout>
      ) : waiting !== undefined ? (
        <Callout tone="warning">{labelOf(waiting)} is waiting for approval. Close this dialog to approve it.</Callout>
      ) : (
        <Callout tone="under-way">Waiting for the node to join. You can close this dialog.</Callout>
      )}
    </>
  );
};
