import type { ComponentChildren } from "preact";
import { useContext, useState } from "preact/hooks";
import { CanAct } from "./can-act.js";
import { CommandLine } from "./command-line.js";
import { Dialog } from "./dialog.js";

/** One line of an action's result: plain text, or a command that the user can copy. */
export type ResultLine = string | { readonly command: string };

export interface ActionButtonProps {
  readonly label: string;
  /** The object of the action. Only screen readers announce it, because sighted users can see the table row. */
  readonly about?: string;
  readonly title: string;
  readonly command?: string;
  readonly isDisabled?: boolean;
  /** The text of the button that confirms the action. */
  readonly action: string;
  /** Performs the action and resolves with the result lines to display. If there are no lines, the dialog closes. */
  readonly run: () => Promise<readonly ResultLine[]>;
  readonly onOpen?: () => void;
  readonly onDone: () => void;
  readonly children: ComponentChildren;
}

/** Renders a button that asks for confirmation, shows the equivalent command, and reports the result. */
export const ActionButton = (props: ActionButtonProps) => {
  const { label, about, title, command, isDisabled = false, action, run, onOpen, onDone, children } = props;
  const canAct = useContext(CanAct);
  const [isOpen, setOpen] = useState(false);
  const [told, setTold] = useState<readonly ResultLine[] | undefined>();
  const [failure, setFailure] = useState<string | undefined>();
  const open = (): void => {
    setFailure(undefined);
    setTold(undefined);
    setOpen(true);
    onOpen?.();
  };
  const perform = async (): Promise<void> => {
    setTold(["…"]);
    setFailure(undefined);
    try {
      const lines = await run();
      setTold(lines);
      if (lines.length === 0) setOpen(false);
    } catch (error) {
      // Show the confirmation prompt again, with the user's input preserved.
      setTold(undefined);
      setFailure(`Failed: ${error instanceof Error ? error.message : String(error)}`);
    }
    onDone();
  };
  if (!canAct) return null;
  // If the result contains a command to run next, hide the equivalent command so that the two are not confused.
  const hasCommand = told?.some((line) => typeof line !== "string") === true;
  return (
    <>
      <button type="button" disabled={isDisabled} onClick={open}>
        {label}
        {about !== undefined && <span class="unseen"> {about}</span>}
      </button>
      {isOpen && (
        <Dialog
          title={title}
          command={hasCommand ? undefined : command}
          action={told === undefined ? action : undefined}
          onAction={() => void perform()}
          onClose={() => setOpen(false)}
        >
          {told === undefined && children}
          <div role="status">
            {failure !== undefined && <p class="problem">{failure}</p>}
            {told?.map((line) =>
              typeof line === "string" ? <p key={line}>{line}</p> : <CommandLine key={line.command} {...line} />,
            )}
          </div>
        </Dialog>
      )}
    </>
  );
};
