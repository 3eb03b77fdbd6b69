import type { Operation, ValueChange } from "@concordat/client/protocol";
import type { Uuid } from "@concordat/replica";
import { type Call, PRICE, type Values } from "./cafe.js";

/** A plain copy of the café's stored values, which applies calls in the most obvious way. */
export class Ledger {
  readonly entries = new Map<Uuid, Values>();

  apply({ kind, op, uuid, values }: Call): void {
    if (op === "expect") return;
    if (op === "delete") {
      for (const [key, entry] of this.entries) if (key === uuid || entry.sale === uuid) this.entries.delete(key);
      return;
    }
    // An amendment that deletes a new entry also cancels the later writes to that entry.
    if (op === "modify" && !this.entries.has(uuid)) return;
    const before: Values = this.entries.get(uuid) ?? { kind };
    const changed = Object.entries(values).map(([name, change]) => [name, applyChange(before[name], change)]);
    this.entries.set(uuid, withoutEmpty({ ...before, ...Object.fromEntries(changed) }));
  }

  /**
   * Returns the totals that no transaction may change. Money moves between the card and the paid orders, the till holds
   * the prices of all sales, lines and tips, each guest takes one seat, and each move records a change of the pantry.
   */
  totals(): { readonly cents: number; readonly seats: number; readonly cups: number } {
    const totals = { cents: 0, seats: 0, cups: 0 };
    for (const { cents = 0, cups = 0, guests = [], kind, seats = 0, status } of this.entries.values()) {
      totals.cents += (kind === "account" ? 1 : -1) * Number(cents) + (status === "paid" ? PRICE : 0);
      totals.seats += Number(seats) + (guests as unknown[]).length;
      totals.cups += (kind === "pantry" ? 1 : -1) * Number(cups);
    }
    return totals;
  }
}

/** Removes the values that are equivalent to no value, and represents a file by its name. */
export const withoutEmpty = (values: Values): Values =>
  Object.fromEntries(
    Object.entries(values).flatMap(([name, value]) => {
      const isEmpty = !value || (typeof value === "object" && Object.keys(value).length === 0);
      return isEmpty ? [] : [[name, Object(value).name ?? value]];
    }),
  );

/** Converts an operation of the client protocol to the call that has the same effect. */
export const callOf = ({ changes, isCondition, kind, op, uuid }: Operation): Call => {
  const convert = (change: ValueChange): unknown => (change.merge === "register" ? change.value : change);
  const values = Object.fromEntries(Object.entries(changes).map(([name, change]) => [name, convert(change)]));
  return { op: isCondition ? "expect" : op, kind, uuid, values };
};

const applyChange = (had: unknown, change: unknown): unknown => {
  const { add, increment, remove, set } = Object(change);
  if (increment !== undefined) return Number(had ?? 0) + increment;
  if (set) return { ...Object(had), ...set };
  if (!add && !remove) return change;
  const kept = ((had ?? []) as unknown[]).filter((element) => !remove?.includes(element));
  return [...new Set([...kept, ...(add ?? [])])].sort();
};
