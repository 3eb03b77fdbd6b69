import { useLiveQuery } from "concordat/client/react";
import { useState } from "react";
import { countStock, quantityOf, type Shelf, shelfOf } from "../../shared/stock.ts";
import { Action, Actions } from "../../ui/actions.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { useStatus } from "../queries.ts";
import { useSession } from "../session.ts";
import { NumberField } from "./number-field.tsx";

export const CountDialog = ({ name, initial, onClose }: { name: string; initial: Shelf; onClose: () => void }) => {
  const { db } = useSession();
  const { hasSyncFailed } = useStatus();
  const { area, product } = initial.counted.attributes;
  const live = useLiveQuery(() => db.kinds.stock.live({ where: { area, product } }), [db, area, product]);
  // The expected number follows the stock until the cashier types. Later sales are subtracted from the count.
  const [typed, setTyped] = useState<{ text: string; shelf: Shelf }>();
  const text = typed?.text ?? "";
  const shelf = typed?.shelf ?? (live?.entries.length ? shelfOf(live.entries, initial.counted.uuid) : initial);

  const save = async (): Promise<void> => {
    if (!/^\d{1,6}$/.test(text)) throw new Error("Enter the count as a whole number, such as 12.");
    await db.transact((tx) => countStock(tx, shelf, Number(text)));
  };

  return (
    <Dialog title={`Count ${name}`} onClose={onClose}>
      <NumberField inputMode="numeric" value={text} onChange={(text) => setTyped(text ? { text, shelf } : undefined)}>
        <b>On the shelf</b>
        <small>Expected: {quantityOf(shelf)}</small>
      </NumberField>
      <p>Count the shelf now. The sales that this till has not heard of yet are subtracted from your count.</p>
      {hasSyncFailed && <p role="alert">This till is offline. If another till has sold some meanwhile, count later.</p>}
      <Actions onDone={onClose}>
        <Action work={save}>Save the count</Action>
      </Actions>
    </Dialog>
  );
};
