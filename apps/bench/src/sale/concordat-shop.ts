import { join } from "node:path";
import { type KindReplica, type Kinds, systemClock, systemRandom } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { createSync } from "@concordat/sync";
import { type Node, Nodes, pullAll, refresh } from "../counts/nodes.js";
import { sampleUuid } from "../sample/sample-entries.js";
import { PRODUCTS_OF_SITE, type Shop, TILL } from "../sample/sample-shop.js";
import { type SaleWrites, ScriptedTill } from "../sample/scripted-till.js";
import { setWork } from "../turns/current-work.js";
import { expectResult, numbered, type Work } from "../turns/work.js";
import { floorOfAppend, floorOfRows, floorOfStore } from "./floor.js";
import {
  categoryOf,
  EARLIER_AREA,
  EARLIER_SALES,
  PAGE_SIZE,
  PRODUCTS,
  type ShopSetup,
  scattered,
} from "./shop-data.js";
import { loadSchema, type ShopSchema } from "./shop-schemas.js";

/* A shop in Concordat. Each work needs its own process, so that no work warms up another. */

export { prepare, run, settle } from "../turns/current-work.js";

/** An order and its three lines. */
const ENTRIES_PER_SALE = 4;

const nodes = new Nodes({ clock: systemClock, random: systemRandom }, lmdbStorage);

let directory: string;
let setup: ShopSetup;
let schema: ShopSchema;

const openNode = (name = "shop"): Promise<Node<KindReplica<Kinds>>> =>
  nodes.open(schema.kinds, { area: "area", storage: lmdbStorage(join(directory, name)) });

const openPlainShop = async (): Promise<Shop> => (await openNode()).db as unknown as Shop;

/** Returns the work of calling `write` with the numbers from 1 upwards, at most `size` times in one transaction. */
const inTransactions = (
  db: KindReplica<Kinds> | Shop,
  size: number,
  write: (writes: SaleWrites, number: number) => Promise<unknown>,
): Work => {
  let last = 0;
  return {
    run: async (count) => {
      for (const end = last + count; last < end;)
        await db.transact(async (transaction: unknown) => {
          for (const stop = Math.min(end, last + size); last < stop;) {
            last += 1;
            await write(transaction as SaleWrites, last);
          }
        });
    },
  };
};

const sell = (writes: SaleWrites, number: number): Promise<unknown> => schema.sell(writes, number, "north");

const throughRoute = async (salesPerRequest: number): Promise<Work> => {
  const rights = { user: TILL.user, ...schema.rights, ...(setup.hasAllows && { allows: schema.allows }) };
  // The route warns that the plain catalogue's `sku` is unique across areas, which is intended.
  const route = createSync((await openNode()).db, { rightsOf: () => rights, onWarning: () => undefined });
  const till = new ScriptedTill(sell);
  await till.send(route, 0);
  return {
    prepare: (count) => till.queue(count),
    run: async (count) => {
      for (let left = count; left > 0; left -= salesPerRequest) await till.send(route, Math.min(left, salesPerRequest));
    },
  };
};

/** Pulls all sales of a window at once, so a window must be a single turn. */
const inPulls = async (): Promise<Work> => {
  const [supplier, consumer] = [await openNode(), await openNode("consumer")];
  await refresh(consumer, supplier);
  return {
    prepare: inTransactions(supplier.db, 1, sell).run,
    run: (count) => pullAll(consumer, supplier, ENTRIES_PER_SALE * count + Math.min(3 * count, PRODUCTS_OF_SITE)),
  };
};

/** Follows the cursor of each category, so that a page lists no product that a recent page has listed. */
const inPages = async (): Promise<Work> => {
  const { product } = (await openPlainShop()).kinds;
  const cursors = new Map<string, string | undefined>();
  return numbered(async (number) => {
    const category = categoryOf(number);
    const after = cursors.get(category);
    const { entries, next } = await product.query({ where: { category }, orderBy: "cents", limit: PAGE_SIZE, after });
    cursors.set(category, next);
    const isWhole = entries.every(
      ({ uuid, attributes: { area, category, cents, sku, stock, title } }) =>
        uuid && area && sku && title && category && cents && stock !== undefined,
    );
    expectResult(isWhole && entries.length === PAGE_SIZE, "page");
  });
};

const WORKS = {
  append: async () => floorOfAppend(directory),
  oneRow: () => floorOfStore(lmdbStorage(join(directory, "shop"))),
  saleRows: () => floorOfRows(lmdbStorage(join(directory, "shop"))),
  sale: async () => inTransactions((await openNode()).db, 1, sell),
  batch: async () => inTransactions((await openNode()).db, 25, sell),
  route: () => throughRoute(1),
  backlog: () => throughRoute(100),
  pull: inPulls,
  refresh: async () => {
    const [supplier, consumer] = [await openNode(), await openNode("consumer")];
    return numbered(() => refresh(consumer, supplier));
  },
  create: async () =>
    inTransactions(await openPlainShop(), 1_000, ({ kinds }, number) =>
      kinds.order.create({ area: "north", number, placedAt: new Date(number * 1_000), cents: 960 }),
    ),
  modify: async () => {
    const uuids = Array.from({ length: PRODUCTS }, (_, at) => sampleUuid(at));
    return inTransactions(await openPlainShop(), 1_000, ({ kinds }, number) =>
      kinds.product.modify(uuids[scattered(number)] as (typeof uuids)[0], { cents: number, title: `Tea ${number}` }),
    );
  },
  page: inPages,
  lookup: async () => {
    const { product } = (await openPlainShop()).kinds;
    return numbered(async (number) =>
      expectResult(await product.first({ where: { sku: `sku-${scattered(number)}` } }), "lookup"),
    );
  },
} satisfies Record<string, () => Promise<Work>>;

export type WorkName = keyof typeof WORKS;

const select = async (given: string, chosen: ShopSetup): Promise<void> => {
  [directory, setup, schema] = [given, chosen, await loadSchema(chosen)];
};

/** Creates a database with the products and the earlier sales. */
export const fill = async (given: string, chosen: ShopSetup): Promise<void> => {
  await select(given, chosen);
  const { db } = await openNode();
  await inTransactions(db, 1_000, (writes, number) => schema.createProduct(writes, number - 1)).run(schema.products);
  await inTransactions(db, 100, (writes, number) => schema.sell(writes, -number, EARLIER_AREA)).run(EARLIER_SALES);
  if (setup.hasHistory) await db.setHistory({ enabled: true });
  await nodes.close();
};

/** Opens the database that another process has filled. */
export const open = async (name: WorkName, given: string, chosen: ShopSetup): Promise<void> => {
  await select(given, chosen);
  setWork(await WORKS[name]());
};
