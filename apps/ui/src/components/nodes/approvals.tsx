import { TWINS } from "../../model/command-twin.js";
import { labelOf } from "../../model/node-rows.js";
import { ActionButton } from "../action-button.js";
import { Callout } from "../callout.js";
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
  /** The consequence of the approval. */
  readonly children: string;
}

const Approval = ({ name, state, canApprove, children }: ApprovalProps) => {
  const { daemon, suffix } = useShell();
  const label = labelOf(name);
  return (
    <Callout tone="warning">
      <div class="spread">
        <p>
          <b>{label}</b> {state}
        </p>
        {canApprove && (
          <ActionButton
            isSmall
            label="Approve…"
            about={label}
            title={`Approve ${label}?`}
            command={TWINS.member("approve", name)(suffix)}
            action="Approve"
            run={() => daemon.changeMember("approve", name)}
          >
            <p>{children}</p>
          </ActionButton>
        )}
      </div>
    </Callout>
  );
};
