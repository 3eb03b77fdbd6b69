// Usage: node tablets.mjs [HTTP PORT] [REPLICATION PORT]
// Runs a headquarters and one shop. The shop's tablets sync with the shop's own node, so they keep working together
// while headquarters is down. Both nodes share one process here. In production, each would run on its own machine.
import { readFile } from "node:fs/promises";
import { createInterface } from "node:readline";
import { serve as serveHttp } from "@hono/node-server";
import { defineKinds, lmdbStorage, openReplica, serve } from "concordat";
import { createSync } from "concordat/http";

const [httpPort = "8080", replicationPort = "8444"] = process.argv.slice(2);
const say = (line) => process.stdout.write(`${line}\n`);

const area = { type: "string", index: true };
const kinds = defineKinds({
  stock: { area, title: { type: "string", required: true }, left: { merge: "counter", default: 0 } },
  sale: { area, stock: { reference: "stock", required: true } },
});

const startNode = async (name, origin) => {
  const directory = `data/tablets-${name}`;
  const db = await openReplica({ storage: lmdbStorage(directory), kinds });
  const { members } = await serve(db, { directory, memberFile: `members/tablets-${name}`, origin });
  return { db, members };
};

const reportSales = async ({ kinds: { sale } }) => {
  for await (const { entries } of sale.live({ include: { stock: true } })) {
    const stock = entries[0]?.included.stock;
    if (stock) say(`Headquarters sees ${entries.length} sold, ${stock.attributes.left} left.`);
  }
};

const startHeadquarters = async () => {
  const node = await startNode("hq", `repl://127.0.0.1:${replicationPort}`);
  void reportSales(node.db);
  return node;
};

let hq = await startHeadquarters();
const shop = await startNode("north");
if ((await hq.db.kinds.stock.count()) === 0) {
  await hq.db.kinds.stock.create({ area: "north", title: "Tea", left: 100 });
  await shop.members.join(await hq.members.invite({ name: "north", reads: ["north"], writes: ["north"] }));
}

const shutdown = new AbortController();
const sync = createSync(shop.db, {
  // A real shop would check a session here, without asking headquarters.
  rightsOf: () => ({ user: "staff", reads: ["north"], writes: ["north"], kinds: ["stock", "sale"] }),
  // A sale that was made offline is kept even if its product has been deleted meanwhile.
  deletedReferences: "accept",
  signal: shutdown.signal,
});

const files = new Map([
  ["/", ["text/html", await readFile(new URL("tablets.html", import.meta.url))]],
  ["/client.js", ["text/javascript", await readFile(new URL(import.meta.resolve("concordat/client")))]],
  ["/kinds.js", ["text/javascript", `export const kinds = ${JSON.stringify(kinds)};`]],
]);

const respond = (request) => {
  const { pathname } = new URL(request.url);
  if (pathname === "/sync") return sync(request);
  const [type, content] = files.get(pathname) ?? [];
  return new Response(content, type ? { headers: { "content-type": type } } : { status: 404 });
};

const server = serveHttp({ fetch: respond, hostname: "127.0.0.1", port: Number(httpPort) }, ({ port }) =>
  say(`Open http://localhost:${port} in two browsers. Press Enter to stop or start headquarters, or Ctrl-D to quit.`),
);

for await (const _line of createInterface({ input: process.stdin })) {
  await hq?.db.close();
  hq = hq ? undefined : await startHeadquarters();
  say(hq ? "Headquarters is up." : "Headquarters is down.");
}

shutdown.abort();
await new Promise((resolve) => server.close(resolve));
await shop.db.close();
await hq?.db.close();
