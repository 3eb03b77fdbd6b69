import { useState } from "react";
import { useStatus } from "../queries.ts";
import { signIn, useSession } from "../session.ts";
import { Action, Actions } from "./actions.tsx";
import { Dialog } from "./dialog.tsx";

export const CashierButton = () => {
  const session = useSession();
  const { unsent, rejected } = useStatus();
  const [isOpen, setIsOpen] = useState(false);
  const { name } = session.cashier;

  return (
    <>
      <button type="button" className="round avatar" aria-label={`Cashier ${name}`} onClick={() => setIsOpen(true)}>
        {name[0]}
      </button>
      {isOpen && (
        <Dialog title={`Signed in as ${name}`} onClose={() => setIsOpen(false)}>
          <p>
            {unsent + rejected.length === 0
              ? "All your sales have been sent."
              : "Some of your sales are only on this till. They will wait here until you sign in again."}
          </p>
          <Actions>
            <Action work={() => signIn(session)}>Change cashier</Action>
          </Actions>
        </Dialog>
      )}
    </>
  );
};
