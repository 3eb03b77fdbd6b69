import { type ClientOptions, type ClientTransaction, memoryClientStorage, openClient } from "@concordat/client";
import { defineKinds, type KindReplica, type KindTransaction, type SiteOptions, type Uuid } from "@concordat/replica";
import { createSync } from "@concordat/sync";
import { sampleUuid } from "./sample-entries.js";

/** The schema of a small shop. A product has a counter, a set, a reference, a unique value and a compound index. */
export const SHOP_KINDS = defineKinds({
  supplier: { area: { type: "string", index: true }, name: { type: "string", required: true } },
  product: {
    area: { type: "string", index: true },
    sku: { type: "string", required: true, unique: true },
    title: { type: "string", required: true },
    category: { type: "string", indexWith: ["cents"] },
    cents: { type: "integer", required: true },
    supplier: { reference: "supplier" },
    tags: { type: "string", merge: "set" },
    stock: { merge: "counter" },
  },
  order: {
    area: { type: "string", index: true },
    number: { type: "integer", uniqueWith: ["area"] },
    placedAt: { type: "date", required: true, ordered: true },
    cents: { type: "integer" },
  },
  line: {
    area: { type: "string", index: true },
    order: { reference: "order", belongs: "cascade", required: true },
    product: { reference: "product", required: true },
    quantity: { type: "integer" },
  },
});

export type Shop = KindReplica<typeof SHOP_KINDS>;

/** The site holds only the first products, like one shop of a chain. */
export const SITE: SiteOptions = { reads: ["north"], writes: ["north"] };
export const PRODUCTS_OF_SITE = 100;

const SUPPLIER = sampleUuid(-1);
const CATEGORIES = 10;
const TRANSACTION = 1_000;
const LINES = 3;

/** Creates the product with the number `at`. Its UUID is `sampleUuid(at)`. */
export const createProduct = (
  { kinds }: Pick<KindTransaction<typeof SHOP_KINDS>, "kinds">,
  at: number,
): Promise<Uuid> =>
  kinds.product.create(
    {
      area: at < PRODUCTS_OF_SITE ? "north" : "south",
      sku: `sku-${at}`,
      title: `Loose leaf tea, number ${at}`,
      category: `category-${at % CATEGORIES}`,
      cents: 100 + ((at * 37) % 5_000),
      supplier: SUPPLIER,
      tags: ["organic", `shelf-${at % 40}`],
      stock: 1_000,
    },
    { uuid: sampleUuid(at) },
  );

/** Creates the supplier and the first `count` products. */
export const fillShop = async (shop: Shop, count: number): Promise<void> => {
  await shop.kinds.supplier.create({ area: "north", name: "Leaf and Bud" }, { uuid: SUPPLIER });
  for (let start = 0; start < count; start += TRANSACTION)
    await shop.transact(async (transaction) => {
      for (let at = start; at < Math.min(start + TRANSACTION, count); at += 1) await createProduct(transaction, at);
    });
};

/** Reads the 20 cheapest products of one category. */
export const readPage = ({ kinds }: Shop, at: number): Promise<unknown> =>
  kinds.product.query({ where: { category: `category-${at % CATEGORIES}` }, orderBy: "cents", limit: 20 });

const PRODUCTS = Array.from({ length: PRODUCTS_OF_SITE }, (_, at) => sampleUuid(at));

export const productsOfSale = (number: number): Uuid[] =>
  Array.from({ length: LINES }, (_, line) => PRODUCTS[(number * LINES + line) % PRODUCTS_OF_SITE] as Uuid);

/** Creates the three products that one shop of a chain sells. */
export const createSaleProducts = ({ kinds }: Shop, area: string): Promise<Uuid[]> =>
  Promise.all(
    ["Tea", "Coffee", "Cake"].map((title) =>
      kinds.product.create({ area, sku: `${area} ${title}`, title, cents: 320 }),
    ),
  );

/** Creates an order with three lines, decrements their stock, and returns the order's UUID. */
export const writeSale = async (
  { kinds }: KindTransaction<typeof SHOP_KINDS> | ClientTransaction<typeof SHOP_KINDS>,
  number: number,
  area = "north",
  products: readonly Uuid[] = productsOfSale(number),
): Promise<Uuid> => {
  const order = await kinds.order.create({ area, number, placedAt: new Date(number * 1_000), cents: 960 });
  for (const product of products) {
    await kinds.line.create({ order, product, quantity: 1 });
    await kinds.product.modify(product, { stock: { increment: -1 } });
  }
  return order;
};

export const TILL = { url: "http://localhost/sync", user: "till" };

export type Route = ReturnType<typeof createSync>;

export const openRoute = (shop: Shop): Route =>
  createSync(shop, {
    rightsOf: () => ({ user: TILL.user, ...SITE, kinds: ["product", "order", "line"] }),
    // The route warns that the catalogue's `sku` is unique across areas, which is intended.
    onWarning: () => undefined,
  });

/** A client that syncs with a node in the same process. */
export interface Till {
  /** Makes one sale, and resolves when the node has confirmed it. */
  sell(): Promise<Uuid>;
  close(): Promise<void>;
}

export const openTill = async (shop: Shop, ports?: ClientOptions<typeof SHOP_KINDS>["ports"]): Promise<Till> => {
  const route = openRoute(shop);
  const client = await openClient({
    ...TILL,
    kinds: SHOP_KINDS,
    storage: memoryClientStorage(),
    autoSync: false,
    ports,
    fetch: (url, init) => route(new Request(url, init)),
  });
  await client.sync();
  let number = 0;
  const sell = async (): Promise<Uuid> => {
    number += 1;
    let uuid = "" as Uuid;
    await client.transact(async (transaction) => {
      uuid = await writeSale(transaction, number);
    });
    await client.sync();
    const [rejected] = client.status().rejected;
    if (rejected) throw new Error(`The sale was rejected: ${rejected.message}`);
    return uuid;
  };
  return { sell, close: () => client.close() };
};
