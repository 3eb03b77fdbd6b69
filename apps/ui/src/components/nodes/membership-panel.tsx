import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { MemberAct } from "../../daemon/daemon.js";
import { goTo } from "../../daemon/use-route.js";
import { TWINS } from "../../model/command-twin.js";
import type { NodeActions } from "../../model/node-actions.js";
import type { NodeRow } from "../../model/node-rows.js";
import { ActionDialog, type ActionOutcome } from "../action-dialog.js";
import { Callout } from "../callout.js";
import { DialogButton } from "../dialog-button.js";
import { TextField } from "../form-field.js";
import { Panel } from "../panel.js";
import { useShell } from "../shell-context.js";
import { useSameMember } from "./use-same-member.js";

/** Renders the membership actions that this node is allowed to perform on a member. */
export const MembershipPanel = ({ row, actions }: { readonly row: NodeRow; readonly actions: NodeActions }) => {
  const { rename, promote, changeSite, remove } = actions;
  if (!rename && !promote && !changeSite && !remove) return null;
  const { label, role, isOnline } = row;
  return (
    <Panel title="Membership">
      <ul class="action-list">
        {rename && (
          <Item title="Change the address" text="All members will connect to the node at its new origin.">
            <DialogButton label="Rename…">{(close) => <RenameDialog row={row} onClose={close} />}</DialogButton>
          </Item>
        )}
        {promote && (
          <Item title="Make it an administrator" text="An administrator can invite and remove members.">
            <ChangeButton act="promote" row={row} verb="Promote" title={`Make ${label} an administrator?`}>
              <p>The node will be able to invite and remove members.</p>
            </ChangeButton>
          </Item>
        )}
        {changeSite && (
          <Item
            title="Retire the site"
            text="For a site that is closing. It sends its pending writes, erases its data and leaves."
          >
            <ChangeButton act="retire" row={row} verb="Retire" action="Retire and erase" title={`Retire ${label}?`}>
              <p>The site will stop accepting writes, send its pending writes, erase its data and leave the cluster.</p>
              {!isOnline && (
                <Callout tone="warning">
                  The site is offline, and retires when it reconnects. Do not wipe it before then, because it may have
                  writes that no other node has.
                </Callout>
              )}
            </ChangeButton>
          </Item>
        )}
        {remove && (
          <Item
            title="Remove it from the cluster"
            text={`For a ${role === "site" ? "site that is lost or stolen" : "node that is no longer needed"}. Members stop accepting it immediately.`}
          >
            <ChangeButton act="remove" row={row} verb="Remove" title={`Remove ${label}?`}>
              <p>
                Other members will no longer accept connections from the node. It keeps its data, and can rejoin with a
                new invitation.
              </p>
              <Callout tone="warning">Writes that the node has not sent yet will not reach the cluster.</Callout>
            </ChangeButton>
          </Item>
        )}
      </ul>
    </Panel>
  );
};

interface ItemProps {
  readonly title: string;
  readonly text: string;
  readonly children: ComponentChildren;
}

const Item = ({ title, text, children }: ItemProps) => (
  <li class="spread">
    <div>
      <h3>{title}</h3>
      <p class="hint">{text}</p>
    </div>
    {children}
  </li>
);

interface ChangeButtonProps {
  readonly act: MemberAct;
  readonly row: NodeRow;
  readonly verb: string;
  /** The label of the confirmation button, if the action's verb is not a sufficient label. */
  readonly action?: string;
  readonly title: string;
  readonly children: ComponentChildren;
}

const ChangeButton = (props: ChangeButtonProps) => (
  <DialogButton label={`${props.verb}…`}>{(close) => <ChangeDialog {...props} onClose={close} />}</DialogButton>
);

const ChangeDialog = (props: ChangeButtonProps & { readonly onClose: () => void }) => {
  const { act, row, verb, action = verb, title, onClose, children } = props;
  const { daemon, suffix } = useShell();
  const readAgain = useSameMember(row);
  const run = async (): Promise<ActionOutcome> => {
    await daemon.changeMember(act, (await readAgain()).name);
    if (act === "remove") goTo({ view: "nodes" });
    return "close";
  };
  return (
    <ActionDialog
      title={title}
      command={TWINS.member(act, row.name)(suffix)}
      action={action}
      isDangerous={act !== "promote"}
      run={run}
      onClose={onClose}
    >
      {children}
    </ActionDialog>
  );
};

const RenameDialog = ({ row, onClose }: { readonly row: NodeRow; readonly onClose: () => void }) => {
  const { daemon, suffix } = useShell();
  const [{ name, label }] = useState(row);
  const [origin, setOrigin] = useState(name);
  const readAgain = useSameMember(row);
  const rename = async (): Promise<ActionOutcome> => {
    await readAgain();
    await daemon.renameMember(name, origin.trim());
    return "close";
  };
  return (
    <ActionDialog
      isForm
      title={`Rename ${label}`}
      command={TWINS.rename(name, origin.trim())(suffix)}
      action="Rename"
      run={rename}
      onClose={onClose}
    >
      <TextField
        label="New origin"
        hint="Make sure that this address already reaches the node."
        required
        value={origin}
        onValue={setOrigin}
      />
    </ActionDialog>
  );
};
