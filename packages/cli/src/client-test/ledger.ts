import type { RejectionCode } from "@concordat/client/protocol";
import { Mistake } from "./mistake.js";
import type { Answer, ListedEntry } from "./program.js";

export const HOUR_MS = 3_600_000;

/** How long a client must keep a confirmed transaction. */
const KEEP_MS = 6 * 24 * HOUR_MS;

/** Each increment of a counter is another power of this base, so its digits show how often each has counted. */
export const BASE = 4;

/** One transaction in the ledger. It creates a sale, increments a product's counter, and may do one more thing. */
export interface Sale {
  readonly label: string;
  readonly uuid: string;
  readonly product: string;
  readonly amount: number;
  /** Whether the transaction uses a value or an entry that an earlier transaction may have written. */
  readonly mayDepend: boolean;
  /** The node's time when the client first stored a confirmation. */
  confirmedMs?: number;
  /** The code with which the client has seen the node reject the transaction. */
  rejection?: RejectionCode;
  /** Whether a reported gap explains that the node lacks the transaction. */
  isInGap?: boolean;
  /** Whether the client lists the transaction because it had expired when a node lacked it. */
  isListedAsLost?: boolean;
}

/** Returns how often a transaction has taken effect in these entries. */
export const countEffects = ({ amount, product }: Sale, entries: readonly ListedEntry[]): number =>
  Math.floor(Number(entries.find(({ uuid }) => uuid === product)?.attributes.sold ?? 0) / amount) % BASE;

/** What the runner knows after a complete sync. */
interface Audit extends Answer<"rejected"> {
  readonly onNode: readonly ListedEntry[];
  readonly nowMs: number;
  /** Whether the node has reported a gap of this device since the previous audit. */
  readonly hasGap: boolean;
}

/**
 * Checks that each of a device's transactions counts once, is listed as rejected, or has expired and is in a gap.
 *
 * @throws Mistake
 */
export const auditSales = (sales: readonly Sale[], { hasGap, nowMs, onNode, rejected }: Audit): void => {
  for (const [at, sale] of sales.entries()) {
    const { confirmedMs, label, mayDepend, rejection } = sale;
    const count = countEffects(sale, onNode);
    const listed = rejected.find(({ uuid }) => uuid === sale.uuid);
    if (count > 1) throw new Mistake(`The node has applied ${label} ${count} times. Queue each transaction once.`);
    if (rejection && !listed)
      throw new Mistake(`The node rejected ${label} with ${rejection}, but the client does not list it as rejected.`);
    const hasExpired = confirmedMs !== undefined && nowMs - confirmedMs >= KEEP_MS;
    // A client may list an expired transaction that the node lacks. A later restore can bring that transaction back.
    sale.isListedAsLost ||= listed !== undefined && hasExpired && (count === 0 || hasGap);
    if (
      listed &&
      !rejection &&
      !sale.isListedAsLost &&
      !(mayDepend && sales.slice(0, at).some((earlier) => earlier.rejection))
    )
      throw new Mistake(`The client lists ${label} as rejected, but the node has rejected nothing that it depends on.`);
    if (listed && (count > 0 || confirmedMs !== undefined) && !listed.mayHaveBeenApplied)
      throw new Mistake(`A node has applied ${label}, but the client lists it without "mayHaveBeenApplied".`);
    if (listed || count === 1 || sale.isInGap) continue;
    if (confirmedMs === undefined)
      throw new Mistake(
        `The client reported a complete sync, but the node lacks ${label}. ` +
          "Store each transaction durably, and repeat the loop until the queue is empty.",
      );
    if (!hasExpired)
      throw new Mistake(
        `The client did not resend ${label} after a restore, although it was confirmed less than six days ago. ` +
          'Keep confirmed transactions for six days, offer them through "floor", and resend them before a sync ends.',
      );
    if (!hasGap)
      throw new Mistake(
        `A restore has lost ${label}, and the node could not report the gap. ` +
          'Check "floor", "floorToken" and "forgottenTokens", and repeat the loop while a response has "more".',
      );
    sale.isInGap = true;
  }
};

/** @throws Mistake unless the client shows exactly the node's entries. */
export const expectSameEntries = (onClient: readonly ListedEntry[], onNode: readonly ListedEntry[]): void => {
  const describeAll = (entries: readonly ListedEntry[]): Map<string, string> =>
    new Map(
      entries.map(({ attributes, kind, uuid }) => [
        uuid,
        `${kind} ${JSON.stringify(attributes, Object.keys(attributes).sort())}`,
      ]),
    );
  const [shown, stored] = [describeAll(onClient), describeAll(onNode)];
  const uuid = [...stored.keys(), ...shown.keys()].find((one) => shown.get(one) !== stored.get(one));
  if (uuid !== undefined)
    throw new Mistake(
      `After a complete sync, the client shows ${shown.get(uuid) ?? "no entry"} for ${uuid}, but the node has ` +
        `${stored.get(uuid) ?? "no entry that the user may read"}. Check how the client stores "parts" and "dropped".`,
    );
  if (shown.size < onClient.length) throw new Mistake('The client shows an entry twice. Apply each part\'s "removed".');
};
