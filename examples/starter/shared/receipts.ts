// The tills and headquarters read takings with the same queries.
import type { Uuid } from "concordat/client";
import { addDays, dayOf, during } from "./days.ts";
import type { Attributes, Transaction } from "./kinds.ts";
import type { PaymentMethod } from "./orders.ts";

export type Shop = Pick<Attributes<"shop">, "code" | "timeZone">;

type Orders = Pick<Transaction["kinds"]["order"], "query" | "totals">;

type ReceiptQuery = ReturnType<typeof receiptQueries>[number];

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
export const readReceipts = (orders: Orders, shop: Shop, from: string, until = from): Promise<Receipt[]> =>
  runQueries(orders, shop, receiptQueries(shop, from, until));

/** Returns the receipts whose trading day is later than `day`. */
export const readLaterReceipts = (orders: Orders, shop: Shop, day: string): Promise<Receipt[]> => {
  const queries = receiptQueries(shop, addDays(day, 1), "9000-01-01").filter(({ where, at }) => !(at in where));
  return runQueries(orders, shop, queries);
};

const runQueries = async (orders: Orders, shop: Shop, queries: readonly ReceiptQuery[]): Promise<Receipt[]> => {
  const receipts: Receipt[] = [];
  for (const { where, type, on, at, by, sign } of queries)
    for (const { uuid, attributes: order } of (await orders.query({ where })).entries)
      receipts.push({
        id: receiptIdOf(type, uuid),
        type,
        order: uuid,
        till: order[by] ?? "Unknown",
        day: order[on] ?? dayOf(order[at] ?? order.changedAt, shop.timeZone),
        method: order.method,
        cents: sign * order.cents,
      });
  return receipts;
};

/** Returns a function that gives the number of a day's receipts. Only the orders of version 1.0 have to be read. */
export const countReceipts = async (orders: Orders, shop: Shop, from: string, until: string) => {
  const counts = new Map<string | undefined, number>();
  const add = (day: string | undefined, count: number) => counts.set(day, (counts.get(day) ?? 0) + count);
  for (const { where, on, at } of receiptQueries(shop, from, until))
    if (at in where)
      for (const { attributes: order } of (await orders.query({ where })).entries)
        add(dayOf(order[at] ?? order.changedAt, shop.timeZone), 1);
    else for (const { group, count } of await orders.totals({ where, by: on })) add(group[on], count);
  return (day: string): number => counts.get(day) ?? 0;
};

const receiptQueries = ({ code: area, timeZone }: Shop, from: string, until: string) => {
  const [days, instants] = [{ gte: from, lte: until }, during(from, timeZone, until)];
  const [sale, refund] = RECEIPT_TYPES;
  return [
    { ...sale, where: { area, paidOn: days } },
    { ...refund, where: { area, refundedOn: days } },
    // The pages of version 1.0 store no trading day. Their receipts count on the day of the tablet's clock.
    { ...sale, where: { area, paidAt: instants, paidOn: { present: false } } },
    { ...refund, where: { area, status: "refunded", refundedAt: instants, refundedOn: { present: false } } },
  ] as const;
};
