import type { ComponentChildren } from "preact";
import { ActionDialog, type ActionDialogProps, type ActionOutcome } from "./action-dialog.js";
import { DialogButton, type DialogButtonProps } from "./dialog-button.js";

export interface ActionButtonProps
  extends Omit<DialogButtonProps, "children">,
    Pick<ActionDialogProps, "title" | "command" | "action" | "isForm" | "isWide"> {
  /** Whether the action deletes data or cannot be undone. */
  readonly isDangerous?: boolean;
  /**
   * Performs the action, and may resolve with result messages to display. If there are no messages, the dialog closes.
   */
  readonly run: () => Promise<readonly string[]> | Promise<void>;
  /** Called after the action has succeeded or failed. */
  readonly onDone?: () => void;
  readonly children: ComponentChildren;
}

/** Renders a button that asks for confirmation, shows the equivalent command, and reports the result. */
export const ActionButton = (props: ActionButtonProps) => {
  const {
    title,
    command,
    action,
    isDangerous = false,
    isForm = false,
    isWide = false,
    run,
    onDone,
    children,
    ...button
  } = props;
  const perform = async (): Promise<ActionOutcome> => {
    const lines = (await run().finally(onDone)) ?? [];
    return lines.length === 0 ? "close" : { result: lines.map((line) => <p key={line}>{line}</p>) };
  };
  return (
    <DialogButton {...button}>
      {(close) => (
        <ActionDialog {...{ title, command, action, isDangerous, isForm, isWide }} run={perform} onClose={close}>
          {children}
        </ActionDialog>
      )}
    </DialogButton>
  );
};
