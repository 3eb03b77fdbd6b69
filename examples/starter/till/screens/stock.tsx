import { useLiveQuery } from "concordat/client/react";
import { ChevronRight, Truck } from "lucide-react";
import { useState } from "react";
import { dayOf } from "../../shared/days.ts";
import { formatTime } from "../../shared/format.ts";
import type { Entry, Transaction } from "../../shared/kinds.ts";
import { adjustStock, readShelf, type Shelf, sendStock } from "../../shared/stock.ts";
import { Action, Actions } from "../../ui/actions.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { Catalogue, ProductIcon } from "../parts/catalogue.tsx";
import { CountDialog } from "../parts/count-dialog.tsx";
import { NumberField } from "../parts/number-field.tsx";
import { useShops, useStock } from "../queries.ts";
import { useSession } from "../session.ts";

export const Stock = () => {
  const [selected, setSelected] = useState<Entry<"product">>();
  return (
    <div className="screen">
      <Catalogue layout="list" where={{}} onScan={setSelected}>
        {(product, stock) => (
          <button type="button" className="row" onClick={() => setSelected(product)}>
            <ProductIcon product={product} />
            <span className="grow">
              <b>{product.attributes.name}</b>
              <small>{stock} in stock</small>
            </span>
            {!product.attributes.isActive && <span className="badge">Withdrawn</span>}
            <ChevronRight />
          </button>
        )}
      </Catalogue>
      <Transfers />
      {selected && <ChangeStock product={selected} onClose={() => setSelected(undefined)} />}
    </div>
  );
};

const ChangeStock = ({ product, onClose }: { product: Entry<"product">; onClose: () => void }) => {
  const { db, shop } = useSession();
  const today = dayOf(new Date(), shop.timeZone);
  const otherShops = useShops().filter(({ code, closedOn = today }) => code !== shop.code && today <= closedOn);
  const [text, setText] = useState("1");
  const [shelf, setShelf] = useState<Shelf>();
  const stockOf = useStock([product.uuid]);

  const withQuantity = (write: (tx: Transaction, quantity: number) => Promise<void>) => async () => {
    if (!/^[1-9]\d{0,5}$/.test(text)) throw new Error("Enter the quantity as a whole number, such as 12.");
    await db.transact((tx) => write(tx, Number(text)));
  };
  const adjust = (sign: 1 | -1) =>
    withQuantity((tx, quantity) => adjustStock(tx, shop.code, product.uuid, sign * quantity));
  const sendTo = (to: string) =>
    withQuantity((tx, quantity) => sendStock(tx, { area: shop.code, to, product: product.uuid, quantity }));

  const beginCount = async () => setShelf((await db.transact((tx) => readShelf(tx, shop.code, product.uuid))).result);

  if (shelf) return <CountDialog name={product.attributes.name} initial={shelf} onClose={onClose} />;
  return (
    <Dialog title={product.attributes.name} onClose={onClose}>
      <div className="row">
        <ProductIcon product={product} />
        <b className="grow">{stockOf(product.uuid)} in stock</b>
        <Actions>
          <Action look="secondary" work={beginCount}>
            Count
          </Action>
        </Actions>
      </div>
      <NumberField inputMode="numeric" value={text} onChange={setText}>
        <b>Quantity</b>
      </NumberField>
      <Actions onDone={onClose}>
        <Action work={adjust(+1)}>Delivery</Action>
        <Action look="danger" work={adjust(-1)}>
          Waste
        </Action>
        {otherShops.map(({ code, name }) => (
          <Action key={code} look="secondary" work={sendTo(code)}>
            Send to {name}
          </Action>
        ))}
      </Actions>
    </Dialog>
  );
};

const Transfers = () => {
  const { db } = useSession();
  const shopNames = new Map(useShops().map(({ code, name }) => [code, name]));
  const follow = () => db.kinds.transfer.live({ orderBy: "sentAt", reverse: true, include: { product: true } });
  const transfers = useLiveQuery(follow, [db])?.entries ?? [];

  return (
    <section className="panel" aria-label="Transfers">
      <h2>Transfers</h2>
      {transfers.length === 0 && (
        <p className="empty">
          <Truck /> Tap a product to enter a count, a delivery, waste or a transfer.
        </p>
      )}
      <ul>
        {transfers.map(({ uuid, attributes: { quantity, to, sentAt, status }, included }) => (
          <li key={uuid} className="row">
            <span className="grow">
              <b>
                {quantity} × {included.product?.attributes.name}
              </b>
              <small>
                {formatTime(sentAt)} · {shopNames.get(to) ?? to}
              </small>
            </span>
            <span className="badge" data-state={status === "booked" ? "done" : "waiting"}>
              {status === "booked" ? "Booked" : "Pending"}
            </span>
          </li>
        ))}
      </ul>
    </section>
  );
};
