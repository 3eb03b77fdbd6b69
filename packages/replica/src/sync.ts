// What the server of offline clients needs beyond the public API. This entry point is internal, and is for
// @concordat/sync.

/** @internal */
export type { FeedCursor } from "./read/feed-cursor.js";
/** @internal */
export { tokenOfChange } from "./read/ruv-token.js";
/** @internal */
export { feedCursorOf, isSite, kindsInForce } from "./sync-calls.js";
/** @internal */
export {
  clientCountOf,
  coversChange,
  deletedValuesOf,
  effectsOf,
  type Receipt,
  readReceipts,
  writeReceipt,
} from "./transaction/client-writes.js";
