// The schema that all nodes share, and what a till does with it.
import { defineKinds } from "concordat";

const area = { type: "string", index: true, fixed: true };
const sku = { type: "string", required: true, index: true };
const integer = { type: "integer", required: true };

export const kinds = defineKinds({
  // PostgreSQL owns these four kinds.
  product: { area, sku, title: { type: "string" }, cents: integer },
  // The office can redirect a delivery to another shop. Moving entries between sites is experimental.
  delivery: { area: { ...area, fixed: false }, sku, quantity: integer },
  customer: { area, email: { type: "string", index: true }, name: { type: "string" } },
  status: { order: { reference: "order", belongs: "cascade" }, name: { type: "string" } },
  // Each shop owns its entries of these kinds.
  registration: { area, email: { type: "string", required: true }, name: { type: "string" } },
  order: { area, placedAt: { type: "date", required: true, ordered: true } },
  line: { order: { reference: "order", belongs: "cascade" }, sku, quantity: integer, cents: integer },
  // A shop cannot add up its lines instead, because retention deletes old orders.
  tally: { area, sku: { type: "string", uniqueWith: ["area"] }, sold: { merge: "counter", default: 0 } },
});

const countSold = async (tx, sku, increment) => {
  const tally = await tx.kinds.tally.save({ sku });
  await tx.kinds.tally.modify(tally, { sold: { increment } });
};

/** Records an order with lines of the form `{ sku, quantity, cents }`, and returns the order's UUID. */
export const sell = async (shop, lines, placedAt = new Date()) => {
  const { result } = await shop.transact(async (tx) => {
    const order = await tx.kinds.order.create({ placedAt });
    for (const line of lines) {
      await tx.kinds.line.create({ order, ...line });
      await countSold(tx, line.sku, line.quantity);
    }
    return order;
  });
  return result;
};

/** Deletes an order with its lines, and returns the goods to the stock. */
export const cancel = (shop, order) =>
  shop.transact(async (tx) => {
    const { entries } = await tx.kinds.line.query({ where: { order } });
    for (const { attributes } of entries) await countSold(tx, attributes.sku, -attributes.quantity);
    await tx.kinds.order.delete(order);
  });

/** Returns a shop's stock of one product. */
export const readStock = async (shop, sku) => {
  const { delivery, tally } = shop.kinds;
  return (await delivery.sum("quantity", { where: { sku } })) - (await tally.sum("sold", { where: { sku } }));
};
