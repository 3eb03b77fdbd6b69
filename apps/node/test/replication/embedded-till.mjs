// A till that embeds a full node. Version 2 of this application renames one attribute, and adds two required ones.
// `application-upgrade.test.ts` runs it as a separate process.
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { defineKinds, lmdbStorage, openReplica, serve } from "@concordat/concordat";

const [version, name, httpPort, replicationPort, token] = process.argv.slice(2);
const isUpgraded = version === "2";

const title = { type: "string", required: true, ordered: true };
const vat = { type: "number", required: true, default: 0.19 };
const payment = { type: "string", required: true, default: "cash", index: true };
const kinds = defineKinds({
  product: {
    sku: { type: "string", required: true, unique: true },
    price: { type: "integer", required: true },
    stock: { merge: "counter" },
    ...(isUpgraded ? { name: { ...title, stored: "title" }, vat } : { title }),
  },
  order: {
    number: { type: "string", required: true, unique: true },
    product: { reference: "product", required: true },
    quantity: { type: "integer", required: true },
    placedAt: { type: "date", required: true, ordered: true },
    ...(isUpgraded && { payment }),
  },
});

const db = await openReplica({ storage: lmdbStorage(`data/${name}`), kinds });
const origin = `repl://127.0.0.1:${replicationPort}`;
const { members } = await serve(db, { directory: `data/${name}`, memberFile: `members/${name}`, origin });
if (token) await members.join(token);

const sell = ({ sku, ...sale }) =>
  db.transact(async ({ kinds: { order, product } }) => {
    const { uuid } = await product.first({ where: { sku } });
    await product.modify(uuid, { stock: { increment: -sale.quantity } });
    await order.create({ ...sale, product: uuid, placedAt: new Date() });
  });

/** Summarizes the orders with the attributes of version 2. */
const report = async () => {
  const { order } = db.kinds;
  const { entries } = await order.query({ orderBy: "placedAt", reverse: true, limit: 20, include: { product: true } });
  const latest = entries.map(({ attributes: { number, quantity }, included: { product } }) => ({
    number,
    name: product.attributes.name,
    total: Math.round(quantity * product.attributes.price * (1 + product.attributes.vat)),
  }));
  return { version, orders: await order.count(), card: await order.count({ payment: "card" }), latest };
};

const routes = {
  "/products": (attributes) => db.kinds.product.create(attributes),
  "/orders": sell,
  "/invitations": () => members.invite(),
  "/report": report,
};

const server = createServer(async (request, response) => {
  try {
    response.end(JSON.stringify((await routes[request.url](await json(request))) ?? null));
  } catch (error) {
    response.writeHead(409).end(error.code ?? String(error));
  }
});
server.listen(Number(httpPort), "127.0.0.1", () => process.stdout.write("ready\n"));

process.once("SIGTERM", async () => {
  server.close();
  await db.close();
  server.closeAllConnections();
});
