// A rejected transaction vanishes from the till's data, although money may have changed hands.
import type { Client, RejectedTransaction, RejectedWrite, RejectionCode, Uuid } from "concordat/client";
import * as v from "valibot";
import { describeWrites, isCount } from "./describe-writes.ts";
import type { Kinds, NewAttributes, Transaction } from "./kinds.ts";
import type { Cashier } from "./orders.ts";
import { plausibleTime, readTill } from "./tablets.ts";

const REASONS: Partial<Record<RejectionCode, string>> = {
  version_mismatch: "The order had changed on the shop's computer, usually because another till had dealt with it.",
  invalid_change: "The till and the shop's computer ran different releases.",
  entry_invalid: "The shop's computer did not accept one of the values.",
  entry_not_found:
    "A product or its stock was missing on the shop's computer. After a restore, it can return from headquarters or from another till.",
  outcome_unknown: "The till could not safely send this again, usually because the shop's computer was restored.",
  write_lost: "The till could not read this, or an earlier change, from its own storage.",
  check_failed: "The shop's computer failed while checking it.",
  not_allowed: "This till was not allowed to do that.",
};

/** The node gives the same code for a deleted order and for an order that it has lost. */
const MISSING_ORDER =
  "The shop's computer did not have the order. Either it was deleted, or the computer was restored and had not received the order again yet.";

type Rejection = Pick<RejectedTransaction, "code" | "reason" | "writes"> & { readonly entry?: Uuid | undefined };

/** Returns whether a transaction was rejected because of a stock count that another count has overtaken. */
export const isRivalCount = ({ code, entry, writes }: Omit<Rejection, "reason">): boolean =>
  (code === "version_mismatch" || code === "unique_violation") &&
  writes.some((write) => write.uuid === entry && isCount(write));

/** Explains a rejection to a cashier or the owner. `reason` is the sentence from server/check-write.ts, if any. */
export const explainRejection = ({ code, entry, reason, writes }: Rejection): string => {
  const concernsOrder = writes.some(({ kind, uuid }) => kind === "order" && uuid === entry);
  if (code === "entry_not_found" && concernsOrder) return MISSING_ORDER;
  if (isRivalCount({ code, entry, writes })) return "Another till has counted this product in the meantime.";
  return reason ?? REASONS[code] ?? `The shop's computer could not store it (${code}).`;
};

/** Begins the `transaction` of a `rejection` entry that a till has written. */
export const REPORTED_BY_TILL = "till ";

/**
 * Tells headquarters about this till's rejected transactions. Call it before a cash-up. The shop's node reports them
 * too, but its report is lost if that computer fails. A till sends its own writes again.
 */
export const reportRejections = (db: Client<Kinds>, cashier: Cashier): Promise<unknown> =>
  db.transact(async (tx) => {
    for (const rejected of db.status().rejected)
      if ((await tx.kinds.rejection.count({ transaction: { startsWith: keyPrefixOf(cashier, rejected) } })) === 0)
        await report(tx, cashier, rejected);
  });

/**
 * Removes a rejected transaction from the till, and tells headquarters what has become of its money.
 *
 * @param handedBack the ID of a duplicate receipt, if the cashier confirms that its money has been handed back.
 */
export const discardRejection = async (
  db: Client<Kinds>,
  cashier: Cashier,
  rejected: RejectedTransaction,
  handedBack?: string,
): Promise<void> => {
  await db.transact((tx) => report(tx, cashier, rejected, { isDiscarded: true, handedBack }));
  await db.discard(rejected.id);
};

const keyPrefixOf = ({ till }: Cashier, { id }: RejectedTransaction): string => `${REPORTED_BY_TILL}${till} ${id} `;

type Outcome = Pick<NewAttributes<"rejection">, "isDiscarded" | "handedBack">;

const report = async (tx: Transaction, cashier: Cashier, rejected: RejectedTransaction, outcome?: Outcome) => {
  const writes = rejected.writes.filter(({ kind }) => kind === "order" || kind === "line");
  if (writes.length === 0) return;
  await tx.kinds.rejection.create({
    area: cashier.shop,
    // A till forgets its report after a week, and the next report needs another key.
    transaction: `${keyPrefixOf(cashier, rejected)}${outcome ? "discarded " : ""}${Date.now()}`,
    till: cashier.till,
    rejectedAt: plausibleTime(await readTill(tx, cashier)),
    subject: describeWrites(writes),
    reason: explainRejection(rejected),
    writes: JSON.stringify(writes),
    ...outcome,
  });
};

const RegisterChange = v.object({ value: v.unknown() });

/** Converts a write from the client protocol, which sends each new value as `{ value }`. */
export const unwrapValues = (write: RejectedWrite): RejectedWrite => {
  const changes = Object.entries(write.changes).map(([name, change]) => [
    name,
    v.is(RegisterChange, change) ? change.value : change,
  ]);
  return { ...write, changes: Object.fromEntries(changes) };
};
