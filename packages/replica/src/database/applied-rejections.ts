import type { Uuid } from "@concordat/crdt";
import { dateAt } from "../api/date-value.js";
import { chooseUnlisted, markAcknowledged, type StoredLoss, withLoss } from "./losses.js";
import type { Receipt } from "./receipt.js";
import type { RuleList } from "./rule-list.js";

/** A site's report truncates long messages. */
const NAMED_MAX = 3;

/**
 * A transaction that one node has applied and another has rejected, because one request has reached both nodes. Its
 * client knows only of the rejection, so a retry can count twice.
 */
export type AppliedRejection = NonNullable<StoredLoss["appliedRejections"]>[number];

/** Compares the receipts of one transaction number, and returns the applied rejection that they prove, if any. */
export const findAppliedRejection = (
  receipts: readonly Receipt[],
  placeholders: readonly Pick<Receipt, "empty" | "nonce">[] = receipts,
): AppliedRejection | undefined => {
  for (const { empty: user, nonce } of placeholders) {
    const applied = receipts.find((one) => one.nonce === nonce && one.empty === undefined);
    if (applied && typeof user === "string") return { user, micros: applied.changeId.ts };
  }
  return undefined;
};

/**
 * Adds an applied rejection to the losses. Any client can cause such findings, so they share one loss until it is
 * acknowledged. The loss takes its ID from the receipt's UUID, so that one acknowledgement serves all nodes.
 */
export const withAppliedRejection = (
  stored: readonly StoredLoss[],
  rules: RuleList,
  receipt: Uuid,
  added: AppliedRejection,
): readonly StoredLoss[] => {
  const [id, losses] = [receipt.slice(-8), markAcknowledged(stored, rules)];
  const open = losses.find(({ appliedRejections, isAcknowledged }) => appliedRejections && !isAcknowledged);
  const known = open?.appliedRejections ?? [];
  if (known.some(({ micros, user }) => micros === added.micros && user === added.user)) return stored;
  const all = [...known, added];
  const dropped = all.length > NAMED_MAX ? chooseUnlisted(all, all) : undefined;
  const appliedRejections = all.filter((one) => one !== dropped);
  const named = appliedRejections.map(
    ({ micros, user }) => `user ${JSON.stringify(user)} at ${dateAt(micros / 1_000).toISOString()}`,
  );
  const message =
    `One node has applied a transaction that another node has rejected (${named.join(", ")}` +
    `${dropped ? ", and more" : ""}). The user knows only of the rejection, and a retry may count twice. ` +
    "Check the user's writes from that time, and make sure that no proxy repeats a POST request on another node.";
  const loss = { ...(open ?? { id, atMicros: added.micros, uuids: [] }), message, appliedRejections };
  return open ? losses.map((one) => (one === open ? loss : one)) : withLoss(losses, loss);
};
