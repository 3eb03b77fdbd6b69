import type { EntryState } from "@concordat/crdt";
import { isHistoryRecord } from "./history-record.js";

/*
 * A receipt records that an offline client's transaction has been applied. Like a history record, it is a tombstone
 * that the transaction both creates and deletes. It therefore replicates with the transaction's writes, no node of any
 * version lists or exports it, and the purge removes it.
 */

/** The only attribute of a receipt. It holds the random number that the client gave to the transaction. */
export const RECEIPT = "x.concordat/receipt";

/**
 * Returns whether `state` is a history record or a receipt. No reader can have seen either, as they were never live.
 */
export const isBookkeeping = (state: EntryState): boolean =>
  state.kind === "tombstone" && (state.attributes.has(RECEIPT) || isHistoryRecord(state));
