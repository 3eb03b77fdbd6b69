import { useLiveQuery } from "concordat/client/react";
import { Truck } from "lucide-react";
import { useState } from "react";
import { formatTime } from "../../shared/format.ts";
import type { Entry } from "../../shared/kinds.ts";
import { sendStock } from "../../shared/stock.ts";
import { Action, Actions } from "../../ui/actions.tsx";
import { Catalogue, ProductIcon } from "../parts/catalogue.tsx";
import { Dialog } from "../parts/dialog.tsx";
import { Stepper } from "../parts/stepper.tsx";
import { useShops } from "../queries.ts";
import { useSession } from "../session.ts";

export const Stock = () => {
  const [selected, setSelected] = useState<Entry<"product">>();
  return (
    <div className="screen">
      <Catalogue layout="list" onScan={setSelected}>
        {(product, stock) => (
          <button type="button" className="row" onClick={() => setSelected(product)}>
            <ProductIcon product={product} />
            <span className="grow">
              <b>{product.attributes.name}</b>
              <small>{stock} in stock</small>
            </span>
            <span className="badge">
              <Truck /> Transfer
            </span>
          </button>
        )}
      </Catalogue>
      <Transfers />
      {selected && <NewTransfer product={selected} onClose={() => setSelected(undefined)} />}
    </div>
  );
};

const NewTransfer = ({ product, onClose }: { product: Entry<"product">; onClose: () => void }) => {
  const { db, cashier } = useSession();
  const otherShops = useShops().filter(({ code }) => code !== cashier.shop);
  const [quantity, setQuantity] = useState(1);
  const { name } = product.attributes;
  const sendTo = (to: string) =>
    db.transact((tx) => sendStock(tx, { area: cashier.shop, to, product: product.uuid, quantity }));

  return (
    <Dialog title="Transfer stock" onClose={onClose}>
      <div className="row">
        <ProductIcon product={product} />
        <b className="grow">{name}</b>
        <Stepper name={name} value={quantity} onChange={(value) => setQuantity(Math.max(1, value))} />
      </div>
      <Actions onDone={onClose}>
        {otherShops.map((shop) => (
          <Action key={shop.code} work={() => sendTo(shop.code)}>
            Send to {shop.name}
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
          <Truck /> Tap a product to send it to another shop.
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
