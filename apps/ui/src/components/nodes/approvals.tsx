import type { MembersAnswer } from "@concordat/daemon";
import { useState } from "preact/hooks";
import { TWINS } from "../../model/command-twin.js";
import { labelOf } from "../../model/node-rows.js";
import { ActionDialog, type ActionOutcome } from "../action-dialog.js";
import { Callout } from "../callout.js";
import { DialogButton } from "../dialog-button.js";
import { useShell } from "../shell-context.js";

/** Lists the nodes that are waiting for this node's approval. */
export const Approvals = () => {
  const { overview, can } = useShell();
  const { waiting = [], recoveries = [] } = overview.members ?? {};
  return (
    <>
      {waiting.map((name) => (
        <Approval key={name} name={name} state="is waiting for approval." canApprove={can.manageMembers}>
          The node will become a member of the cluster and receive its data.
        </Approval>
      ))}
      {/* Every member decides for itself whether to accept a recovery, even if it is not an administrator. */}
      {recoveries.map((name) => (
        <Approval
          key={name}
          name={name}
          state="promoted itself to administrator because no administrator was left."
          canApprove={can.operate}
        >
          This node will trust the new administrator's membership changes. Approve only if you know who promoted it and
          why.
        </Approval>
      ))}
    </>
  );
};

interface ApprovalProps {
  readonly name: string;
  readonly state: string;
  readonly canApprove: boolean;
  /** The text that explains what the approval will do. */
  readonly children: string;
}

const Approval = ({ name, state, canApprove, children }: ApprovalProps) => (
  <Callout tone="warning">
    <div class="spread">
      <p>
        <b>{labelOf(name)}</b> {state}
      </p>
      {canApprove && (
        <DialogButton isSmall label="Approve…" about={labelOf(name)}>
          {(close) => (
            <ApproveDialog name={name} onClose={close}>
              {children}
            </ApproveDialog>
          )}
        </DialogButton>
      )}
    </div>
  </Callout>
);

interface ApproveDialogProps extends Pick<ApprovalProps, "name" | "children"> {
  readonly onClose: () => void;
}

const ApproveDialog = ({ name, onClose, children }: ApproveDialogProps) => {
  const { daemon, overview, suffix } = useShell();
  const [seen] = useState(applicantOf(overview.members, name));
  const label = labelOf(name);
  const approve = async (): Promise<ActionOutcome> => {
    const now = applicantOf((await daemon.overview()).members, name);
    if (now === undefined) throw new Error(`Nothing was approved, because ${label} is no longer waiting.`);
    if (now !== seen)
      throw new Error(
        `Nothing was approved, because another machine is now waiting under the name ${label}. If you expect that machine, close this dialog and approve it.`,
      );
    await daemon.changeMember("approve", name);
    return "close";
  };
  return (
    <ActionDialog
      title={`Approve ${label}?`}
      command={TWINS.member("approve", name)(suffix)}
      action="Approve"
      run={approve}
      onClose={onClose}
    >
      <p>{children}</p>
    </ActionDialog>
  );
};

/**
 * Identifies the machine that would be admitted by approving `name`, or returns `undefined` if no machine is waiting.
 */
const applicantOf = (answer: MembersAnswer | undefined, name: string): string | undefined => {
  if (answer?.recoveries.includes(name))
    return `recovery of ${answer.members.find(({ origin }) => origin === name)?.id ?? name}`;
  return answer?.waiting.includes(name) ? (answer.waitingIds?.[name] ?? name) : undefined;
};
