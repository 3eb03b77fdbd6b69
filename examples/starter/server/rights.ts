// What a cashier may do. The shop's node enforces these rules, because anybody can change the code of a page.
import { isDeepStrictEqual } from "node:util";
import type { Uuid } from "concordat";
import type { Rights, SyncChange, SyncReader } from "concordat/http";
import { type Attributes, type Kinds, SHARED_AREA } from "../shared/kinds.ts";
import { totalOf } from "../shared/orders.ts";

type Change<Kind> = Extract<SyncChange<Kinds>, { kind: Kind }>;
type Reader = SyncReader<Kinds>;

/** The till shows the reason to the cashier. */
type Verdict = true | { reason: string };

export const cashierRights = (shop: string): Omit<Rights<Kinds>, "user"> => ({
  reads: [shop],
  writes: [shop],
  kinds: ["order", "line", "stock", "transfer"],
  grants: [{ reads: [SHARED_AREA], kinds: ["shop", "product"] }],
  allows: (change, reader) => {
    switch (change.kind) {
      case "order":
        return checkOrder(change, reader);
      case "line":
        return checkLine(change, reader);
      case "transfer":
        return checkTransfer(change, reader);
      case "stock":
        return change.after !== undefined || { reason: "Stock cannot be deleted." };
      default:
        return { reason: `Cashiers may not change a ${change.kind}.` };
    }
  },
});

/** An order goes from open to paid to refunded. Only an open order can be edited or deleted. */
const checkOrder = async ({ before, after }: Change<"order">, reader: Reader): Promise<Verdict> => {
  if (before && before.attributes.status !== "open")
    return isRefund(before.attributes, after?.attributes) || { reason: "A paid order cannot be changed." };
  if (!after || after.attributes.status === "open") return true;
  if (after.attributes.status === "refunded") return { reason: "Only a paid order can be refunded." };

  const { entries } = await reader.kinds.line.query({ where: { order: after.uuid } });
  const total = totalOf(entries.map((line) => line.attributes));
  return after.attributes.cents === total || { reason: "The total does not match the order's lines." };
};

const isRefund = (before: Attributes<"order">, after: Attributes<"order"> | undefined): boolean =>
  before.status === "paid" && isDeepStrictEqual(after, { ...before, status: "refunded", changedAt: after?.changedAt });

/** Checks the line's order both before and after the write, so that no line can leave or join a paid order. */
const checkLine = async ({ before, after }: Change<"line">, reader: Reader): Promise<Verdict> => {
  for (const line of [before, after])
    if (line && (await isClosed(line.attributes.order, reader))) return { reason: "A paid order cannot be changed." };
  return true;
};

const isClosed = async (uuid: Uuid, reader: Reader): Promise<boolean> => {
  // The order is missing if it is being deleted with its lines, which checkOrder has allowed.
  const order = await reader.kinds.order.get(uuid);
  return order !== undefined && order.attributes.status !== "open";
};

const checkTransfer = async ({ before, after }: Change<"transfer">, reader: Reader): Promise<Verdict> => {
  if (before || after?.attributes.status !== "sent") return { reason: "Only headquarters can change a transfer." };
  const { to } = after.attributes;
  return (await reader.kinds.shop.count({ code: to })) > 0 || { reason: `There is no shop "${to}".` };
};
