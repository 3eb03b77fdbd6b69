import type { Rows } from "./shared-rows.js";
import {
  downloadOf,
  HEAD,
  type Head,
  newHead,
  OUTBOX,
  type QueuedTransaction,
  REJECTED,
  RESCUED,
  storedRejection,
  UPLOAD,
} from "./stored-rows.js";

/**
 * Returns the row updates that add the rescued transactions to a store. The result is empty once the store has them.
 */
export type Rescue = (stored: Rows) => Rows;

/**
 * Rescues the unsent and rejected transactions of a store that was cleared, because they exist nowhere else. The cache
 * and the confirmed transactions are left behind, because the store may have been cleared to log the user out.
 *
 * @param lost the rows that this tab still has in memory.
 */
export const rescueOf = (lost: Rows, newId: string): Rescue => {
  const lostHead = lost.get(HEAD) as Head;
  const { client, next } = lostHead;
  const { last, token } = downloadOf(lostHead) ?? lostHead;
  const unsent = Array.from(
    { length: next - last - 1 },
    (_, at) => lost.get(OUTBOX + (last + 1 + at)) as QueuedTransaction,
  );
  // The bytes of an upload are probably gone too, but the user must learn of the loss.
  const unnumbered = [...lost].filter(([key]) => key.startsWith(REJECTED) || key.startsWith(UPLOAD));
  // In a store that is still empty, the transactions keep their client ID and numbers, so every server knows a repeat.
  const identity = unsent.length > 0 && { client, last, next: last + 1, token, isCleared: true };
  const firstHead: Head = { ...newHead(newId), areaAttribute: lostHead.areaAttribute, ...identity };

  return (stored) => {
    const head = { ...((stored.get(HEAD) as Head | undefined) ?? firstHead) };
    // Several tabs may hold the same transactions.
    const rescued = new Set(stored.get(RESCUED) as readonly (string | number)[] | undefined);
    const rows = new Map(unnumbered.filter(([key]) => !rescued.has(key)));
    for (const key of rows.keys()) rescued.add(key);
    const append = (one: QueuedTransaction): void => {
      rows.set(OUTBOX + head.next, { ...one, number: head.next });
      head.next += 1;
    };
    for (const one of unsent) {
      if (rescued.has(one.nonce)) continue;
      rescued.add(one.nonce);
      if (!stored.has(HEAD)) append(one);
      else if (one.attempts === 0) append({ former: { client, number: one.number }, ...one });
      else if (one.operations.length > 0)
        rows.set(REJECTED + one.nonce, storedRejection(one, { code: "outcome_unknown" }));
    }
    return rows.size === 0 && stored.has(HEAD) ? rows : rows.set(HEAD, head).set(RESCUED, [...rescued]);
  };
};
