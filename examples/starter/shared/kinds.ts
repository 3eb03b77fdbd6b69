import { type ClientTransaction, defineKinds, type KindAttributes, type KindEntry } from "concordat/client";
import * as v from "valibot";

/** The area (the partition key) that every shop reads, and that only headquarters writes. */
export const SHARED_AREA = "all";

const sharedArea = { type: "string", initial: SHARED_AREA, index: true } as const;

/** The code of the shop that owns an entry. No other shop receives that entry. */
const shopArea = { type: "string", required: true, index: true } as const;

const cents = { type: "integer", required: true, validate: v.pipe(v.number(), v.minValue(0)) } as const;
const quantity = { type: "integer", required: true, validate: v.pipe(v.number(), v.minValue(1)) } as const;

/**
 * The schema of headquarters, the shops and the tills. Make a new attribute optional, or give it a `default`, because a
 * till with the previous page may still send sales without it.
 */
export const kinds = defineKinds({
  shop: {
    area: sharedArea,
    code: { type: "string", required: true, uniqueWith: ["area"] },
    name: { type: "string", required: true },
  },
  product: {
    area: sharedArea,
    name: { type: "string", required: true, ordered: true },
    category: { type: "string", required: true },
    cents,
    icon: { type: "string" },
  },
  stock: {
    area: shopArea,
    product: { reference: "product", required: true },
    // A counter adds up the increments of all tills. With a plain number, one offline sale would overwrite another.
    quantity: { merge: "counter", default: 0 },
  },
  order: {
    area: shopArea,
    status: { type: v.picklist(["open", "paid", "refunded"]), required: true, index: true },
    cashier: { type: "string", required: true },
    cents,
    method: { type: v.picklist(["cash", "card"]) },
    paidAt: { type: "date" },
    // Every change of status sets this date, so an old order stays on the tills after it has been paid or refunded.
    changedAt: { type: "date", required: true, ordered: true },
  },
  line: {
    order: { reference: "order", required: true, belongs: "cascade" },
    product: { reference: "product", required: true },
    // The name and the unit price are copies, so that a change to the catalogue leaves old receipts alone.
    name: { type: "string", required: true },
    cents,
    quantity,
  },
  transfer: {
    area: shopArea,
    to: { type: "string", required: true },
    product: { reference: "product", required: true },
    quantity,
    status: { type: v.picklist(["sent", "booked"]), required: true, index: true },
    sentAt: { type: "date", required: true, ordered: true },
  },
  rejection: {
    area: shopArea,
    transaction: { type: "string", required: true, uniqueWith: ["area"] },
    cashier: { type: "string", required: true },
    reason: { type: "string", required: true },
    writes: { type: "string", required: true },
  },
});

export type Kinds = typeof kinds;
export type Transaction = ClientTransaction<Kinds>;
export type Entry<Kind extends keyof Kinds> = KindEntry<Kinds, Kinds[Kind]>;
export type Attributes<Kind extends keyof Kinds> = KindAttributes<Kinds[Kind]>;
