import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { Button, type ButtonLook } from "./button.js";

export interface DialogButtonProps extends ButtonLook {
  readonly label: string;
  /**
   * The name of the item that the action applies to. It is exposed only to screen readers, because sighted users can
   * see the table row.
   */
  readonly about?: string | undefined;
  readonly isDisabled?: boolean | undefined;
  readonly onOpen?: (() => void) | undefined;
  /** Renders the dialog. The dialog exists only while it is open, so its fields are reset each time. */
  readonly children: (close: () => void) => ComponentChildren;
}

/** Renders a button that opens a dialog. */
export const DialogButton = ({ label, about, isDisabled = false, onOpen, children, ...look }: DialogButtonProps) => {
  const [isOpen, setOpen] = useState(false);
  const open = (): void => {
    setOpen(true);
    onOpen?.();
  };
  return (
    <>
      <Button {...look} disabled={isDisabled} onClick={open}>
        {label}
        {about !== undefined && <span class="unseen"> {about}</span>}
      </Button>
      {isOpen && children(() => setOpen(false))}
    </>
  );
};
