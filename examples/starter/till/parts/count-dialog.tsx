import { useState } from "react";
import { countStock, quantityOf, type Shelf } from "../../shared/stock.ts";
import { Action, Actions } from "../../ui/actions.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { useStatus } from "../queries.ts";
import { useSession } from "../session.ts";

export const CountDialog = ({ name, shelf, onClose }: { name: string; shelf: Shelf; onClose: () => void }) => {
  const { db } = useSession();
  const { hasSyncFailed } = useStatus();
  const [text, setText] = useState("");

  const save = async (): Promise<void> => {
    if (!/^\d{1,6}$/.test(text)) throw new Error("Enter the count as a whole number, such as 12.");
    await db.transact((tx) => countStock(tx, shelf, Number(text)));
  };

  return (
    <Dialog title={`Count ${name}`} onClose={onClose}>
      <label className="row">
        <span className="grow">
          <b>On the shelf</b>
          <small>Expected: {quantityOf(shelf)}</small>
        </span>
        <input inputMode="numeric" size={7} value={text} onChange={(event) => setText(event.target.value)} />
      </label>
      <p>Count the shelf now. The sales that this till has not heard of yet are subtracted from your count.</p>
      {hasSyncFailed && <p role="alert">This till is offline. If another till has sold some meanwhile, count later.</p>}
      <Actions onDone={onClose}>
        <Action work={save}>Save the count</Action>
      </Actions>
    </Dialog>
  );
};
