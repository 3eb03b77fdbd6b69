import type { InvitationJson } from "@concordat/daemon";
import type { Daemon, MemberAct } from "../daemon/daemon.js";
import { TWINS } from "../model/command-twin.js";
import type { MemberRow } from "../model/member-rows.js";
import { ActionButton } from "./action-button.js";
import { InvitationTable } from "./invitation-table.js";
import { RenameButton } from "./rename-button.js";
import { Section } from "./section.js";
import { StackedTable } from "./stacked-table.js";
import { ToneText } from "./tone-mark.js";

interface MemberActions {
  readonly daemon: Daemon;
  readonly suffix: string;
  readonly onDone: () => void;
}

export interface MemberTableProps extends MemberActions {
  readonly rows: readonly MemberRow[];
  /** The names of the nodes that are waiting for approval. */
  readonly waiting: readonly string[];
  /** The names of the members that promoted themselves to administrator because no administrator was left. */
  readonly recoveries: readonly string[];
  readonly invitations: readonly InvitationJson[];
}

export const MemberTable = ({ rows, waiting, recoveries, invitations, ...actions }: MemberTableProps) => (
  <Section title="Members" action={<InviteButton {...actions} />}>
    {waiting.map((name) => (
      <p key={name}>
        {name} is waiting for approval. <ChangeButton act="approve" name={name} {...actions} />
      </p>
    ))}
    {recoveries.map((name) => (
      <p key={name}>
        {name} promoted itself to administrator because no administrator was left.{" "}
        <ChangeButton act="approve" words={RECOVERY_WORDS} name={name} {...actions} />
      </p>
    ))}
    {rows.length === 0 ? (
      <p class="empty">No node has joined with a token yet.</p>
    ) : (
      <StackedTable columns={["Node", "State", "Pulls from"]} hasActions>
        {rows.map((row) => (
          <tr key={row.name}>
            <th scope="row">
              {row.name}
              <span class="under">{row.role}</span>
            </th>
            <td class="wide">
              <ToneText tone={row.tone}>{row.state}</ToneText>
            </td>
            <td class="wide">
              {row.pullsFrom.map((text) => (
                <span class="under" key={text}>
                  {text}
                </span>
              ))}
            </td>
            <td class="actions wide">
              {row.canRename && <RenameButton name={row.name} {...actions} />}{" "}
              {row.canPromote && <ChangeButton act="promote" name={row.name} {...actions} />}{" "}
              {row.canRemove && <ChangeButton act="remove" name={row.name} {...actions} />}
            </td>
          </tr>
        ))}
      </StackedTable>
    )}
    {invitations.length > 0 && <InvitationTable invitations={invitations} {...actions} />}
  </Section>
);

const InviteButton = ({ daemon, suffix, onDone }: MemberActions) => (
  <ActionButton
    label="Invite…"
    title="Invite another node?"
    command={TWINS.invite(suffix)}
    action="Create token"
    run={async () => {
      const { token, expiresAt } = await daemon.invite();
      return [`Run this command on the new machine before ${expiresAt}:`, { command: TWINS.join(token)("") }];
    }}
    onDone={onDone}
  >
    <p>The token lets one node join the cluster within the next hour. Treat it like a password.</p>
  </ActionButton>
);

interface Words {
  readonly label: string;
  readonly text: string;
}

const RECOVERY_WORDS: Words = {
  label: "Approve",
  text: "This node will trust the new administrator's membership changes. Approve only if you know who promoted it and why.",
};

const WORDS: Readonly<Record<MemberAct, Words>> = {
  approve: { label: "Approve", text: "The node will become a member of the cluster and receive its data." },
  promote: { label: "Promote", text: "The node will be able to invite and remove members." },
  remove: {
    label: "Remove",
    text: "Other members will no longer accept connections from the node. It keeps its data, and can rejoin with a new token.",
  },
};

interface ChangeButtonProps extends MemberActions {
  readonly act: MemberAct;
  readonly name: string;
  readonly words?: Words;
}

const ChangeButton = ({ act, words = WORDS[act], name, daemon, suffix, onDone }: ChangeButtonProps) => {
  const { label, text } = words;
  const run = async (): Promise<readonly string[]> => {
    await daemon.changeMember(act, name);
    return [];
  };
  return (
    <ActionButton
      label={label}
      about={name}
      title={`${label} ${name}?`}
      command={TWINS.member(act, name)(suffix)}
      action={label}
      run={run}
      onDone={onDone}
    >
      <p>{text}</p>
    </ActionButton>
  );
};
