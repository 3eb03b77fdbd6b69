import type { ComponentChildren } from "preact";
import { useEffect, useId, useRef } from "preact/hooks";
import { Button } from "./button.js";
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
  readonly command?: string | undefined;
  /** The label of the action button. If it is undefined, the dialog only has a Close button. */
  readonly action?: string | undefined;
  readonly isDangerous?: boolean;
  /** Whether the content is a form. The browser then validates its fields, and Enter in a field runs the action. */
  readonly isForm?: boolean;
  /** Whether the action is running. The action button keeps focus, but does nothing. */
  readonly isBusy?: boolean;
  /** Widens the dialog for a table or a preview. */
  readonly isWide?: boolean;
  readonly onAction: () => void;
  readonly alternative?: DialogChoice;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
}

/** Renders a confirmation dialog. Escape or the first button cancels it. */
export const Dialog = (props: DialogProps) => {
  const { title, command, action, isDangerous, isForm, isBusy, isWide, onAction, alternative, onClose, children } =
    props;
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
  // Restore focus if the action button is removed while it is focused.
  useEffect(() => {
    if (document.activeElement === document.body)
      element.current?.querySelector<HTMLElement>(".buttons button")?.focus();
  }, [action]);
  const act = (): void => {
    if (!isBusy && action !== undefined) onAction();
  };
  const content = (
    <>
      <h2 id={id}>{title}</h2>
      {children}
      {command !== undefined && (
        <div class="twins">
          <p class="twin">Equivalent command</p>
          <CommandLine command={command} />
          {alternative && <CommandLine command={alternative.command} />}
        </div>
      )}
      <div class="buttons">
        <Button onClick={onClose}>{action === undefined ? "Close" : "Cancel"}</Button>
        {alternative && (
          <Button variant={alternative.isDangerous ? "dangerous" : "primary"} onClick={alternative.onAction}>
            {alternative.action}
          </Button>
        )}
        {action !== undefined && (
          <Button
            variant={isDangerous ? "dangerous" : "primary"}
            aria-disabled={isBusy}
            {...(isForm ? { type: "submit" } : { onClick: act })}
          >
            {action}
          </Button>
        )}
      </div>
    </>
  );
  return (
    <dialog
      ref={element}
      class={isWide ? "wide" : undefined}
      aria-labelledby={id}
      onCancel={(event) => {
        event.preventDefault();
        onClose();
      }}
    >
      {isForm ? (
        <form
          class="dialog-form"
          onSubmit={(event) => {
            event.preventDefault();
            act();
          }}
        >
          {content}
        </form>
      ) : (
        content
      )}
    </dialog>
  );
};
