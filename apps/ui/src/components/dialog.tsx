import type { ComponentChildren } from "preact";
import { useEffect, useId, useRef } from "preact/hooks";
import { CommandLine } from "./command-line.js";

export interface DialogChoice {
  readonly action: string;
  readonly command: string;
  /** Whether the action deletes data. */
  readonly isDangerous?: boolean;
  readonly onAction: () => void;
}

export interface DialogProps {
  readonly title: string;
  /** The command that is equivalent to the action. */
  readonly command: string | undefined;
  /** The label of the action button. If it is undefined, the dialog only has a Close button. */
  readonly action?: string | undefined;
  readonly isDangerous?: boolean;
  readonly onAction: () => void;
  readonly alternative?: DialogChoice;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
}

/** Renders a confirmation dialog. Escape or the first button cancels it. */
export const Dialog = (props: DialogProps) => {
  const { title, command, action, isDangerous, onAction, alternative, onClose, children } = props;
  const element = useRef<HTMLDialogElement>(null);
  const id = useId();
  useEffect(() => {
    const dialog = element.current;
    const focused = document.activeElement;
    dialog?.showModal();
    return () => {
      dialog?.close();
      if (focused instanceof HTMLElement) focused.focus();
    };
  }, []);
  // Restore focus when the action button, which had it, is removed.
  useEffect(() => {
    if (document.activeElement === document.body)
      element.current?.querySelector<HTMLElement>(".buttons button")?.focus();
  }, [action]);
  return (
    <dialog
      ref={element}
      aria-labelledby={id}
      onCancel={(event) => {
        event.preventDefault();
        onClose();
      }}
    >
      <h2 id={id}>{title}</h2>
      {children}
      {command !== undefined && (
        <>
          <p class="twin">Equivalent command:</p>
          <CommandLine command={command} />
        </>
      )}
      {alternative && <CommandLine command={alternative.command} />}
      <div class="buttons">
        <button type="button" onClick={onClose}>
          {action === undefined ? "Close" : "Cancel"}
        </button>
        {alternative && <ChoiceButton {...alternative} />}
        {action !== undefined && (
          <ChoiceButton action={action} isDangerous={isDangerous ?? false} onAction={onAction} />
        )}
      </div>
    </dialog>
  );
};

const ChoiceButton = ({ action, isDangerous, onAction }: Omit<DialogChoice, "command">) => (
  <button type="button" class={isDangerous ? "dangerous" : "primary"} onClick={onAction}>
    {action}
  </button>
);
