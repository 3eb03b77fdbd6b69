import { type ReactNode, useState } from "react";
import { Action, Actions } from "./actions.tsx";
import { Dialog } from "./dialog.tsx";

interface ConfirmProps {
  label: string;
  look: "secondary" | "danger" | "quiet";
  work: () => Promise<unknown>;
  onDone: () => void;
  /** Says what the action does. */
  children: ReactNode;
}

/** A button that asks before it does something that cannot be undone. */
export const Confirm = ({ label, look, work, onDone, children }: ConfirmProps) => {
  const [isOpen, setIsOpen] = useState(false);
  return (
    <>
      <button type="button" className={look} onClick={() => setIsOpen(true)}>
        {label}
      </button>
      {isOpen && (
        <Dialog title={`${label}?`} onClose={() => setIsOpen(false)}>
          {children}
          <p>You cannot undo this.</p>
          <Actions onDone={onDone}>
            <Action look="danger" work={() => work().then(() => setIsOpen(false))}>
              Confirm
            </Action>
          </Actions>
        </Dialog>
      )}
    </>
  );
};
