// The tills and headquarters read takings with the same queries.
import type { Uuid } from "concordat/client";
import { addDays } from "./days.ts";
import type { Attributes, Transaction } from "./kinds.ts";
import type { PaymentMethod } from "./orders.ts";

export type Shop = Pick<Attributes<"shop">, "code" | "timeZone">;

type Orders = Pick<Transaction["kinds"]["order"], "query" | "totals">;

/** The attributes of an order that describe its payment and its refund. */
export const RECEIPT_TYPES = [
  { type: "sale", on: "paidOn", at: "paidAt", by: "paymentTill", sign: 1 },
  { type: "refund", on: "refundedOn", at: "refundedAt", by: "refundTill", sign: -1 },
] as const;

export type ReceiptType = (typeof RECEIPT_TYPES)[number]["type"];

/** The payment or the refund of an order. A refund counts on its own day, so it changes no earlier day. */
export interface Receipt {
  readonly id: string;
  readonly type: ReceiptType;
  readonly order: Uuid;
  readonly till: string;
  /** The till's trading day. */
  readonly day: string;
  readonly method: PaymentMethod | undefined;
  /** The amount, which is negative for a refund. */
  readonly cents: number;
}

/** Returns who has made an order's payment or refund. An unpaid order names the cashier who has placed it. */
export const cashierOf = (order: Attributes<"order">, type: ReceiptType): string | undefined =>
  type === "sale" ? (order.paymentCashier ?? order.cashier) : order.refundCashier;

export const receiptIdOf = (type: ReceiptType, order: Uuid): string => `${type} ${order}`;

export const parseReceiptId = (id: string) => {
  const [type, order] = id.split(" ") as [ReceiptType, Uuid];
  return { type, order };
};

/** Returns a shop's receipts from the day `from` to the day `until`, inclusive. */
export const readReceipts = async (orders: Orders, shop: Shop, from: string, until = from): Promise<Receipt[]> => {
  const receipts: Receipt[] = [];
  for (const { where, type, on, by, sign } of receiptQueries(shop, from, until))
    for (const { uuid, attributes: order } of (await orders.query({ where })).entries)
      receipts.push({
        id: receiptIdOf(type, uuid),
        type,
        order: uuid,
        till: order[by] ?? "Unknown",
        day: order[on] ?? from,
        method: order.method,
        cents: sign * order.cents,
      });
  return receipts;
};

/** Returns the receipts whose trading day is later than `day`. */
export const readLaterReceipts = (orders: Orders, shop: Shop, day: string): Promise<Receipt[]> =>
  readReceipts(orders, shop, addDays(day, 1), "9000-01-01");

/** Returns a function that gives the number of a day's receipts. */
export const countReceipts = async (orders: Orders, shop: Shop, from: string, until: string) => {
  const counts = new Map<string | undefined, number>();
  for (const { where, on } of receiptQueries(shop, from, until))
    for (const { group, count } of await orders.totals({ where, by: on }))
      counts.set(group[on], (counts.get(group[on]) ?? 0) + count);
  return (day: string): number => counts.get(day) ?? 0;
};

const receiptQueries = ({ code: area }: Shop, from: string, until: string) => {
  const days = { gte: from, lte: until };
  const [sale, refund] = RECEIPT_TYPES;
  return [
    { ...sale, where: { area, paidOn: days } },
    { ...refund, where: { area, refundedOn: days } },
  ] as const;
};
