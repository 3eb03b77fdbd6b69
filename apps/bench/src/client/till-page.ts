import { defineKinds } from "@concordat/replica";

const area = { type: "string", required: true, index: true } as const;
const product = { reference: "product", required: true } as const;
const [text, integer] = [{ type: "string" }, { type: "integer" }] as const;

export const kinds = defineKinds({
  product: { area, name: text, category: text, cents: integer },
  stock: { area, product, quantity: { merge: "counter", default: 0 } },
  order: { area, status: text, cashier: text, cents: integer, paidAt: { type: "date" } },
  line: { area, order: { reference: "order", belongs: "cascade" }, product, name: text, cents: integer },
});

/**
 * The script of a till without a user interface. Its screen has live queries for 100 products and for their stock. With
 * `followsAllStock`, it follows the stock of every product instead. A sale has three lines, and writes seven entries.
 * The page's query string names the till's area.
 */
export const TILL_SCRIPT = `
  const area = location.search.slice(1);
  const { openClient, subscribe } = await import("/client.js?" + area);
  let db;
  const follow = (results) => new Promise((resolve, reject) => subscribe(results, resolve, reject));

  export const open = async () => {
    db = await openClient({ url: "/sync?" + area, user: area, kinds: ${JSON.stringify(kinds)}, autoSync: false });
  };

  export const showScreen = async (followsAllStock) => {
    await open();
    const { entries } = await follow(db.kinds.product.live({ orderBy: ["category", "name"], limit: 100 }));
    if (entries.length !== 100) throw new Error("The till lacks its products.");
    const where = followsAllStock ? {} : { product: { in: entries.map(({ uuid }) => uuid) } };
    await follow(db.kinds.stock.liveTotals({ of: "quantity", by: "product", where }));
  };

  const sell = (products) =>
    db.transact(async ({ kinds }) => {
      const order = await kinds.order.create({ area, status: "paid", cashier: "Ann", cents: 1440, paidAt: new Date() });
      for (const product of products) {
        const { cents, name } = (await kinds.product.get(product)).attributes;
        await kinds.line.create({ area, order, product, name, cents });
        const stock = await kinds.stock.first({ where: { product } });
        if (stock) await kinds.stock.modify(stock.uuid, { quantity: { increment: -1 } });
        else await kinds.stock.create({ area, product, quantity: -1 });
      }
    });

  /** Sells the baskets, and waits until the node has confirmed them. */
  export const pay = async (baskets) => {
    for (const basket of baskets) await sell(basket);
    await db.sync();
    if (db.status().rejected.length > 0) throw new Error(db.status().rejected[0].message);
  };

  export const payEach = async (baskets) => {
    for (const basket of baskets) await pay([basket]);
  };`;
