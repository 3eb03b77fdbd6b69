import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { importFile } from "@concordat/import/file";
import { defineKinds, type KindReplica, type Uuid } from "@concordat/replica";
import { sampleAttributes, sampleUuid } from "../sample/sample-entries.js";
import {
  createProduct,
  fillShop,
  openRoute,
  openTill,
  readPage,
  SHOP_KINDS,
  type Shop,
  SITE,
} from "../sample/sample-shop.js";
import { ScriptedTill } from "../sample/scripted-till.js";
import { CHAIN_KINDS, orderMaker } from "../sqlite/chain.js";
import { ORDER_KINDS, orderAt, spread } from "../sqlite/orders.js";
import { temporaryDirectory } from "../subject/temporary-directory.js";
import { linkedOrder, linkedSale } from "./linked-site.js";
import { type Node, type Nodes, partnerOptions, pullAll, refresh } from "./nodes.js";
import type { Operation } from "./operation.js";

const BATCH = 400;
const CALLS = 100;
/** An import sends this many rows in three requests. */
const IMPORTED_ROWS = 1_500;

const repeat = async (count: number, work: (at: number) => Promise<unknown>): Promise<void> => {
  for (let at = 0; at < count; at += 1) await work(at);
};

interface Orders {
  readonly node: Node<KindReplica<typeof ORDER_KINDS>>;
  createBatch(): Promise<unknown>;
  modifyBatch(): Promise<unknown>;
  modifyOneByOne(): Promise<unknown>;
}

/** Opens a node with one batch of the orders of `bench sqlite`. */
const openOrders = async (nodes: Nodes): Promise<Orders> => {
  const node = await nodes.open(ORDER_KINDS);
  const uuids: Uuid[] = [];
  let writes = 0;
  const nextChange = (): [Uuid, { total: number }] => {
    writes += 1;
    return [spread(uuids, writes), { total: -writes }];
  };
  const orders: Orders = {
    node,
    createBatch: () =>
      node.db.transact(({ kinds }) =>
        repeat(BATCH, async () => uuids.push(await kinds.order.create(orderAt(uuids.length)))),
      ),
    modifyBatch: () => node.db.transact(({ kinds }) => repeat(BATCH, () => kinds.order.modify(...nextChange()))),
    modifyOneByOne: () => repeat(CALLS, () => node.db.kinds.order.modify(...nextChange())),
  };
  await orders.createBatch();
  return orders;
};

const singleWriteWithHistory: Operation = async (nodes) => {
  const { node, modifyOneByOne } = await openOrders(nodes);
  await node.db.setHistory({ enabled: true });
  return { items: CALLS, run: modifyOneByOne };
};

/** Each write must cost the same as if the other 100 kinds were not declared. */
const createWithManyKinds: Operation = async (nodes) => {
  const others = Object.fromEntries(Array.from({ length: 100 }, (_, at) => [`other${at}`, ORDER_KINDS.order]));
  const node = await nodes.open({ ...others, ...ORDER_KINDS });
  let number = 0;
  const create = (): Promise<unknown> => {
    number += 1;
    return node.db.transact(({ kinds }) => kinds.order.create(orderAt(number)));
  };
  return { items: CALLS, run: () => repeat(CALLS, create) };
};

const SALE_KINDS = defineKinds({
  product: { area: { type: "string" }, title: { type: "string", required: true } },
  stock: { area: { type: "string" }, product: { reference: "product" }, units: { merge: "counter" } },
  order: {
    area: { type: "string", index: true },
    number: { type: "integer", uniqueWith: ["area"] },
    placedAt: { type: "date", ordered: true },
    cents: { type: "integer" },
  },
  line: {
    order: { reference: "order", belongs: "cascade" },
    product: { reference: "product" },
    quantity: { type: "integer" },
  },
});

/** A sale is one transaction that creates an order with two lines, and decrements the stock of both products. */
const saleAtSite: Operation = async (nodes) => {
  const hub = await nodes.open(SALE_KINDS, { area: "area" });
  const shop = await nodes.open(SALE_KINDS, { area: "area" });
  const goods: { readonly product: Uuid; readonly stock: Uuid }[] = [];
  await hub.db.setHistory({ enabled: true });
  await hub.db.transact(({ kinds }) =>
    repeat(20, async (at) => {
      const product = await kinds.product.create({ area: "all", title: `Product ${at}` });
      goods.push({ product, stock: await kinds.stock.create({ area: "north", product, units: 1_000 }) });
    }),
  );
  hub.db.addPartner({ ...partnerOptions(hub, shop), site: { reads: ["all", "north"], writes: ["north"] } });
  await refresh(shop, hub);
  hub.db.setPartners([]);
  let number = 0;
  const sell = (): Promise<unknown> =>
    shop.db.transact(async ({ kinds }) => {
      number += 1;
      const order = await kinds.order.create({ number, placedAt: orderAt(number).placedAt, cents: 960 });
      for (const { product, stock } of [spread(goods, number), spread(goods, number + 1)]) {
        await kinds.line.create({ order, product, quantity: 1 });
        await kinds.stock.modify(stock, { units: { increment: -1 } });
      }
    });
  return { items: CALLS, run: () => repeat(CALLS, sell) };
};

const pull: Operation = async (nodes) => {
  const { node, modifyBatch } = await openOrders(nodes);
  const consumer = await nodes.open(ORDER_KINDS);
  await refresh(consumer, node);
  return { items: BATCH, prepare: modifyBatch, run: () => pullAll(consumer, node, BATCH) };
};

const refreshOrders: Operation = async (nodes) => {
  const { node, createBatch } = await openOrders(nodes);
  await repeat(4, createBatch);
  const consumer = await nodes.open(ORDER_KINDS);
  return { items: 5 * BATCH, run: () => refresh(consumer, node) };
};

/** The node already has entries, so the import first compares the file with them. */
const importRows: Operation = async (nodes) => {
  const node = await nodes.open({});
  await node.db.transact((tx) => repeat(BATCH, (at) => tx.create(sampleAttributes(at), { uuid: sampleUuid(at) })));
  const file = join(temporaryDirectory("counts"), "people.ndjson");
  let rows = BATCH;
  const nextLine = (): string => {
    rows += 1;
    return `${JSON.stringify({ uuid: sampleUuid(rows), attributes: sampleAttributes(rows) })}\n`;
  };
  return {
    items: IMPORTED_ROWS,
    prepare: () => writeFile(file, Array.from({ length: IMPORTED_ROWS }, nextLine).join("")),
    run: () => importFile(node.db, file),
  };
};

type ChainOrders = KindReplica<typeof CHAIN_KINDS>["kinds"]["order"];

/** Repeats a read of the orders of `bench sqlite --only reports`, which are spread over four shops here. */
const reading =
  (read: (orders: ChainOrders, target: { uuid: Uuid; number: string; shop: string }) => Promise<unknown>): Operation =>
  async (nodes) => {
    const node = await nodes.open(CHAIN_KINDS);
    const product = await node.db.kinds.product.create({ title: "Tea" });
    const makeOrder = orderMaker();
    const targets: Parameters<typeof read>[1][] = [];
    await node.db.transact(({ kinds }) =>
      repeat(BATCH, async (at) => {
        const order = { ...makeOrder(at), shop: `shop-${at % 4}`, product };
        targets.push({ ...order, uuid: await kinds.order.create({ ...order, placedAt: new Date(order.placedAt) }) });
      }),
    );
    return { items: CALLS, run: () => repeat(CALLS, (at) => read(node.db.kinds.order, spread(targets, at))) };
  };

/** Opens a hub with the products of `bench --only W21`. */
const openShop = async (nodes: Nodes): Promise<Node<Shop>> => {
  const hub = await nodes.open(SHOP_KINDS, { area: "area" });
  await fillShop(hub.db, BATCH);
  return hub;
};

/** Repeats a call on a shop. */
const inShop =
  (call: (shop: Shop, at: number) => Promise<unknown>): Operation =>
  async (nodes) => {
    const hub = await openShop(nodes);
    return { items: CALLS, run: () => repeat(CALLS, (at) => call(hub.db, at)) };
  };

const pullIncrements: Operation = async (nodes) => {
  const hub = await openShop(nodes);
  const consumer = await nodes.open(SHOP_KINDS, { area: "area" });
  await refresh(consumer, hub);
  const prepare = (): Promise<unknown> =>
    hub.db.transact(({ kinds }) =>
      repeat(BATCH, (at) => kinds.product.modify(sampleUuid(at), { stock: { increment: -1 } })),
    );
  return { items: BATCH, prepare, run: () => pullAll(consumer, hub, BATCH) };
};

/** Sends sales to the sync route of a full node, without a client's work. */
const salesThroughRoute =
  (salesPerRequest: number): Operation =>
  async (nodes) => {
    const hub = await openShop(nodes);
    const till = new ScriptedTill();
    const run = (): Promise<void> => {
      const route = openRoute(hub.db);
      return repeat(CALLS / salesPerRequest, () => till.send(route, salesPerRequest));
    };
    return { items: CALLS, prepare: () => till.queue(CALLS), run };
  };

/** Each sale starts on a client, which sends it to a site. The hub then pulls all of them. */
const wholeSale: Operation = async (nodes) => {
  const hub = await openShop(nodes);
  const site = await nodes.open(SHOP_KINDS, { area: "area" });
  await hub.db.setHistory({ enabled: true });
  hub.db.addPartner({ ...partnerOptions(hub, site), site: SITE });
  await refresh(site, hub);
  hub.db.setPartners([]);
  const run = async (): Promise<void> => {
    const till = await openTill(site.db, nodes.ports);
    await repeat(CALLS, till.sell);
    await till.close();
    hub.db.addPartner({ ...partnerOptions(hub, site), site: SITE });
    await hub.db.waitFor(site.db.token());
  };
  return { items: CALLS, run };
};

/** The everyday operations, by name. A pull and a refresh include the work of both nodes. */
export const OPERATIONS: Readonly<Record<string, Operation>> = {
  create: async (nodes) => ({ items: BATCH, run: (await openOrders(nodes)).createBatch }),
  modify: async (nodes) => ({ items: BATCH, run: (await openOrders(nodes)).modifyBatch }),
  single: async (nodes) => ({ items: CALLS, run: (await openOrders(nodes)).modifyOneByOne }),
  history: singleWriteWithHistory,
  schema: createWithManyKinds,
  sale: saleAtSite,
  pull,
  refresh: refreshOrders,
  import: importRows,
  get: reading((orders, { uuid }) => orders.get(uuid)),
  unique: reading((orders, { number }) => orders.first({ where: { number } })),
  page: reading((orders, { shop }) =>
    orders.query({ where: { shop, status: "paid" }, orderBy: "placedAt", reverse: true, limit: 20 }),
  ),
  sum: reading((orders) => orders.sum("cents", { by: "shop" })),
  "product-create": inShop((shop, at) => createProduct(shop, BATCH + at)),
  "product-get": inShop(({ kinds }, at) => kinds.product.get(sampleUuid(at))),
  "product-page": inShop(readPage),
  increments: pullIncrements,
  "route-sale": salesThroughRoute(1),
  "route-backlog": salesThroughRoute(CALLS),
  "whole-sale": wholeSale,
  "linked-order": linkedOrder,
  "linked-sale": linkedSale,
};
