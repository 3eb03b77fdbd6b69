import { rescueOutbox, type WriteId } from "../outbox/recovery.js";
import type { Rows } from "./shared-rows.js";
import { downloadOf, HEAD, type Head, identityOf, newHead, RESCUED } from "./stored-rows.js";

/**
 * Returns the row updates that add the rescued transactions to a store. The result is empty once the store has them.
 */
export type Rescue = (storedRow: (key: string) => unknown) => Rows;

/**
 * Rescues the unsent and rejected transactions of a store that was cleared, because they exist nowhere else. The cache
 * and the confirmed transactions are left behind, because the store may have been cleared to log the user out.
 *
 * @param lost the rows that this tab still has in memory.
 */
export const rescueOf = (lost: Rows, newId: string, nowMicros: number): Rescue => {
  const lostHead = lost.get(HEAD) as Head;
  const { client, next } = lostHead;
  const { last, token } = downloadOf(lostHead) ?? lostHead;
  // In a store that is still empty, the transactions keep their client ID and numbers, so every server knows a repeat.
  const identity = next > last + 1 && { client, last, next: last + 1, token, isCleared: true };
  const firstHead: Head = { ...newHead(newId, nowMicros), areaAttribute: lostHead.areaAttribute, ...identity };

  return (storedRow) => {
    const stored = storedRow(HEAD) as Head | undefined;
    const head = stored ?? firstHead;
    // Several tabs may hold the same transactions.
    const rescued = new Set(storedRow(RESCUED) as readonly WriteId[] | undefined);
    const target = { ...identityOf(head), keepsIdentity: !stored, rescued };
    const { progress, rows } = rescueOutbox(lost, identityOf(lostHead), target);
    if (rows.size === 0 && stored) return rows;
    return rows.set(HEAD, { ...head, next: progress.next }).set(RESCUED, [...rescued]);
  };
};
