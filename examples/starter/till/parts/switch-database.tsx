import { useState } from "react";
import { Action, Actions } from "../../ui/actions.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { useSession } from "../session.ts";

/** Moves the till to a database that the owner has rebuilt. It asks first, because the till may have the last copy. */
export const SwitchDatabase = () => {
  const { db } = useSession();
  const [isOpen, setIsOpen] = useState(false);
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
            <Action look="danger" work={() => db.switchDatabase()}>
              Switch database
            </Action>
          </Actions>
        </Dialog>
      )}
    </>
  );
};
