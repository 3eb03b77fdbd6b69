import type { EntryState } from "@concordat/crdt";
import { AFTER_GAP, EMPTY, RECEIPT, RETRIED, type Receipt } from "../database/receipt.js";
import { visibleValue } from "../merge-type/visible-value.js";

/** Returns the receipts among the creations of one UUID. */
export const receiptsAmong = (creations: readonly EntryState[]): Receipt[] =>
  creations.flatMap(({ attributes, createdAt }) => {
    const nonce = visibleValue(attributes.get(RECEIPT) ?? {}, undefined);
    if (typeof nonce !== "number") return [];
    const receipt = { nonce, changeId: createdAt, isAfterGap: attributes.has(AFTER_GAP) };
    const retried = attributes.get(RETRIED);
    if (retried) return { ...receipt, retried: visibleValue(retried, undefined) };
    const marker = attributes.get(EMPTY);
    const user = marker && visibleValue(marker, undefined);
    return marker ? { ...receipt, empty: typeof user === "string" ? user : true } : receipt;
  });
