import { useState } from "react";
import { Action, Actions } from "../../ui/actions.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { useSession } from "../session.ts";

/** Moves the till to a database that the owner has rebuilt. It asks first, because the till may have the last copy. */
export const SwitchDatabase = () => {
  const { db } = useSession();
  const [isOpen, setIsOpen] = useState(false);
  const switchDatabase = async (): Promise<void> => {
    const { unverified } = await db.switchDatabase();
    const last = unverified.at(-1)?.madeAt.toLocaleString();
    // The dialog has closed by now, together with its notice.
    if (last) alert(`Tell the owner that ${unverified.length} of this till's changes up to ${last} may be missing.`);
  };
  return (
    <>
      <button type="button" className="secondary" onClick={() => setIsOpen(true)}>
        Switch
      </button>
      {isOpen && (
        <Dialog title="Switch to the new database?" onClose={() => setIsOpen(false)}>
          <p>Do this only if the owner has replaced the database on purpose.</p>
          <b>This till sends its unsent sales, and deletes its copy of all earlier sales. You cannot undo this.</b>
          <Actions>
            <Action look="danger" work={switchDatabase}>
              Switch database
            </Action>
          </Actions>
        </Dialog>
      )}
    </>
  );
};
