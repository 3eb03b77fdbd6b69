// Usage: node till-version-1.mjs NAME PAGE-PORT REPLICATION-PORT [TOKEN]
// A point-of-sale till. Each till stores all of the shop's data, and keeps selling while it is offline.
// @ts-check
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { defineKinds, lmdbStorage, openReplica, serve } from "concordat";

const [name = "a", pagePort = "8080", replicationPort = "8444", token] = process.argv.slice(2);

const kinds = defineKinds({
  product: {
    sku: { type: "string", required: true, unique: true },
    title: { type: "string", required: true, ordered: true },
    price: { type: "integer", required: true }, // in cents
    stock: { merge: "counter" },
  },
  order: {
    number: { type: "string", required: true, unique: true },
    product: { reference: "product", required: true },
    quantity: { type: "integer", required: true },
    placedAt: { type: "date", required: true, ordered: true },
  },
});

const shop = await openReplica({ storage: lmdbStorage(`data/${name}`), kinds });
const origin = `repl://127.0.0.1:${replicationPort}`;
const { members } = await serve(shop, { directory: `data/${name}`, memberFile: `members/${name}`, origin });
if (token) await members.join(token);

const sell = (/** @type {{ number: string, sku: string, quantity: number }} */ { number, sku, quantity }) =>
  shop.transact(async ({ kinds: { order, product } }) => {
    const found = await product.first({ where: { sku } });
    if (!found || (found.attributes.stock ?? 0) < quantity) throw new Error(`${sku} is sold out`);
    await product.modify(found.uuid, { stock: { increment: -quantity } });
    await order.create({ number, product: found.uuid, quantity, placedAt: new Date() });
  });

const latest = async () => {
  const { order } = shop.kinds;
  const { entries } = await order.query({ orderBy: "placedAt", reverse: true, limit: 20, include: { product: true } });
  return entries.map(({ attributes: { number, quantity }, included: { product } }) => ({
    number,
    what: product?.attributes.title,
    total: quantity * (product?.attributes.price ?? 0),
  }));
};

/** @type {Record<string, (given: any) => Promise<unknown>>} */
const calls = {
  "POST /products": (given) => shop.kinds.product.create(given),
  "POST /orders": sell,
  "POST /invitations": () => members.invite(),
  "GET /": async () => ({ version: 1, orders: await shop.kinds.order.count(), latest: await latest() }),
};

const server = createServer(async (request, response) => {
  try {
    const given = request.method === "POST" ? await json(request) : undefined;
    response.end(JSON.stringify((await calls[`${request.method} ${request.url}`]?.(given)) ?? null));
  } catch (error) {
    response.writeHead(409).end(String(error));
  }
});
server.listen(Number(pagePort), "127.0.0.1", () => process.stdout.write(`http://127.0.0.1:${pagePort}\n`));

process.once("SIGTERM", async () => {
  server.close();
  await shop.close(); // uncommitted writes are rejected, and the client retries them
  server.closeAllConnections();
});
