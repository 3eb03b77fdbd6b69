import { defineKinds } from "@concordat/replica";
import type { SyncOptions } from "@concordat/sync";

export const PAGED_KINDS = defineKinds({
  product: {
    area: { type: "string", index: true },
    sku: { type: "string", unique: true },
    name: { type: "string" },
    category: { type: "string", index: true },
    price: { type: "integer", ordered: true },
    sold: { merge: "counter" },
    image: { type: "file" },
  },
});

export const PAGED_SYNC_OPTIONS: SyncOptions<typeof PAGED_KINDS> = {
  rightsOf: () => ({ user: "ann", reads: ["north"], writes: ["north"], kinds: ["product"] }),
};

export const PAGED_CLIENT_OPTIONS = { url: "http://localhost/sync", user: "ann", kinds: PAGED_KINDS, autoSync: false };

/** So many products fill several pages of the entries and of each index. */
export const PAGED_PRODUCT_COUNT = 1_500;

const NAMES = ["Green tea", "Müller's coffee", "Cafe\u0301 crème", "Cocoa 400 g", "抹茶"];

/** Returns the attributes of the product with this number. */
export const describeProduct = (number: number) => ({
  area: "north",
  sku: `P${number}`,
  name: `${NAMES[number % NAMES.length]} ${number}`,
  category: `shelf ${number % 7}`,
  price: 100 + number,
});
