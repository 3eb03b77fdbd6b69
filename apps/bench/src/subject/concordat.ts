export { address, declareKinds, digest, empty, open, setPartners } from "./node.js";
export { readHistories, turnHistoryOn, writeEntries } from "./node-history.js";
export { readFirstOfKind, readOneByOne } from "./node-reads.js";
export { pull, purgeDeletion, refresh, refreshCounted, refreshWatched } from "./node-replication.js";
export { addProduct, addProducts, getProducts, openShop, readPages, sell } from "./node-shop.js";
export {
  addServers,
  commitOneByOne,
  compact,
  diskSpace,
  limitBandwidth,
  residentBytes,
  startupMs,
  trafficBytes,
} from "./node-sizes.js";
export {
  arrivalOf,
  change,
  fill,
  followArrivals,
  writeInTransactions,
  writeOne,
  writeOneByOne,
  writeTogether,
} from "./node-writes.js";
