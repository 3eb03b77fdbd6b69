import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { failureText } from "../daemon/daemon-problem.js";
import { Callout } from "./callout.js";
import { Dialog, type DialogProps } from "./dialog.js";
import { useShell } from "./shell-context.js";

/** What happens after an action: the dialog closes, stays open for another attempt, or shows a result. */
export type ActionOutcome = "close" | "stay" | { readonly title?: string; readonly result: ComponentChildren };

export interface ActionDialogProps
  extends Pick<DialogProps, "title" | "command" | "isDangerous" | "isForm" | "isWide"> {
  /** The label of the button that runs the action, or `undefined` while there is nothing to run. */
  readonly action: string | undefined;
  /** Performs the action. If it rejects, the dialog shows the error and keeps the user's input. */
  readonly run: () => Promise<ActionOutcome>;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
}

/** Renders a dialog that runs one action on the node, and reports its result or its failure. */
export const ActionDialog = ({ title, command, action, run, onClose, children, ...look }: ActionDialogProps) => {
  const { poll } = useShell();
  const [isBusy, setBusy] = useState(false);
  const [failure, setFailure] = useState<string | undefined>();
  const [done, setDone] = useState<Exclude<ActionOutcome, string> | undefined>();
  const perform = async (): Promise<void> => {
    setBusy(true);
    setFailure(undefined);
    try {
      const outcome = await run();
      if (outcome === "close") onClose();
      else if (outcome !== "stay") setDone(outcome);
    } catch (error) {
      setFailure(failureText("Failed:", error));
    }
    setBusy(false);
    poll();
  };
  return (
    <Dialog
      {...look}
      title={done?.title ?? title}
      command={done ? undefined : command}
      action={done ? undefined : action}
      isBusy={isBusy}
      onAction={() => void perform()}
      onClose={onClose}
    >
      {done === undefined && children}
      <div class="outcome-lines" role="status">
        {failure !== undefined && <Callout tone="trouble">{failure}</Callout>}
        {done?.result}
      </div>
    </Dialog>
  );
};
