import type { KindWhere } from "concordat/client";
import type { Kinds } from "./kinds.ts";

type Part = "cash" | "card" | "refunds";

/** Selects the orders whose amounts make up the takings since `start`. */
export const ordersSince = (start: Date): Record<Part, KindWhere<Kinds["order"]>> => ({
  cash: { paidAt: { gte: start }, method: "cash" },
  card: { paidAt: { gte: start }, method: "card" },
  refunds: { changedAt: { gte: start }, status: "refunded" },
});

export const netTakings = ({ cash, card, refunds }: Record<Part, number>): number => cash + card - refunds;
