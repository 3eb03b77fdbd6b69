import type { RefreshControl } from "../../daemon/use-refresh.js";
import { TWINS } from "../../model/command-twin.js";
import { formatEntries } from "../../model/quantity.js";
import type { RefreshDecision } from "../../model/refresh-decision.js";
import type { RefreshQuestion } from "../../model/refresh-run.js";
import { Callout } from "../callout.js";
import { Dialog, type DialogChoice } from "../dialog.js";
import { useOwnLabel } from "../shell-context.js";

export interface RefreshDialogProps {
  readonly refresh: RefreshControl;
  readonly suffix: string;
}

/** Asks for confirmation before a refresh, and asks again if the refresh would affect data that only this node has. */
export const RefreshDialog = ({ refresh, suffix }: RefreshDialogProps) => {
  const { run } = refresh;
  const here = useOwnLabel();
  if (run?.kind === "asked") {
    return (
      <Dialog
        key="asked"
        title={`Replace the data on ${here}?`}
        command={TWINS.refresh(run.origin)(suffix)}
        action="Replace data"
        onAction={() => refresh.start(run.origin)}
        onClose={refresh.dismiss}
      >
        <p>
          This is a refresh: <b>{here}</b> will replace its data with a copy from <b>{run.origin}</b>, and keep its own
          changes. It continues to serve reads and writes during the refresh. If any entries would be lost, you will be
          asked before anything changes.
        </p>
      </Dialog>
    );
  }
  if (run?.kind !== "would-discard") return null;
  const choice = (action: string, decision: RefreshDecision, isDangerous: boolean): DialogChoice => ({
    action,
    command: TWINS.refresh(run.origin, decision)(suffix),
    isDangerous,
    onAction: () => refresh.start(run.origin, decision),
  });
  return run.deletions === undefined ? (
    <Dialog
      key="would-discard"
      title={`${formatEntries(run.entries)} only on this node`}
      {...choice("Keep them and merge", "keep-local-changes", false)}
      alternative={choice("Discard them and replace", "discard-local-changes", true)}
      onClose={refresh.dismiss}
    >
      <p>
        <b>{run.origin}</b> has a different database, or cannot accept these entries. Nothing has been changed yet. If
        you discard the entries, they are saved to a file next to this node's database.
      </p>
      <Sample {...run} />
    </Dialog>
  ) : (
    <Dialog
      key="would-undelete"
      title={`${formatEntries(run.entries)} deleted only on this node`}
      {...choice("Delete on the partner too", "keep-deletions", true)}
      alternative={choice("Restore on this node", "undo-deletions", false)}
      onClose={refresh.dismiss}
    >
      <p>
        <b>{run.origin}</b> still has entries that were deleted on this node. Nothing has been changed yet.
      </p>
      <Sample {...run} />
    </Dialog>
  );
};

const Sample = ({ entries, sample, hasChanged }: RefreshQuestion) => (
  <>
    {hasChanged && <Callout tone="warning">This list has changed since you chose. Check it, and choose again.</Callout>}
    <ul class="lines uuids">
      {sample.map((uuid) => (
        <li key={uuid}>{uuid}</li>
      ))}
      {entries > sample.length && <li>and {formatEntries(entries - sample.length)} more</li>}
    </ul>
  </>
);
