import { openReplica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { timeOf } from "../report/measurement.js";
import { sampleUuid } from "../sample/sample-entries.js";
import {
  createProduct,
  fillShop,
  openTill,
  readPage,
  SHOP_KINDS,
  type Shop,
  type Till,
} from "../sample/sample-shop.js";
import { opened } from "./node.js";
import { machineMs, type Written } from "./node-writes.js";
import { temporaryDirectory } from "./temporary-directory.js";

let shop: Shop;
let till: Till | undefined;
let products = 0;

/** Replaces the database with a shop that has `count` products. */
export const openShop = async (count: number): Promise<void> => {
  await opened().replica.close();
  const storage = lmdbStorage(temporaryDirectory("shop"));
  shop = await openReplica({ storage, kinds: SHOP_KINDS, area: "area", keepReplacedDatabase: false });
  opened().replica = shop;
  products = count;
  if (count > 0) await fillShop(shop, count);
};

/** Creates one more product in its own durable transaction. */
export const addProduct = async (): Promise<Written> => {
  const atMs = machineMs();
  products += 1;
  return { uuid: await createProduct(shop, products - 1), atMs };
};

/** Returns the time in milliseconds for `count` new products that are spread over concurrent writers. */
export const addProducts = (writers: number, count: number): Promise<number> => {
  const write = async (): Promise<void> => {
    for (let done = 0; done < count / writers; done += 1) await addProduct();
  };
  return timeOf(() => Promise.all(Array.from({ length: writers }, write)));
};

/** Returns the time in milliseconds to read the first `count` products by UUID. */
export const getProducts = (count: number): Promise<number> => {
  const uuids = Array.from({ length: count }, (_, at) => sampleUuid(at));
  return timeOf(async () => {
    for (const uuid of uuids) await shop.kinds.product.get(uuid);
  });
};

/** Returns the time in milliseconds to read `count` sorted pages. */
export const readPages = (count: number): Promise<number> =>
  timeOf(async () => {
    for (let at = 0; at < count; at += 1) await readPage(shop, at);
  });

/** Makes one sale on a client of this node. */
export const sell = async (): Promise<Written> => {
  till ??= await openTill(shop);
  const atMs = machineMs();
  return { uuid: await till.sell(), atMs };
};
