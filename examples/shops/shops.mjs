// Usage: node shops.mjs [PORT]
// Runs a headquarters and two shops. Each shop holds the products and its own orders, and needs no open port.
// All three share one process here. In production, each would run on its own machine and be sent its token.
// @ts-check
import { setTimeout as sleep } from "node:timers/promises";
import { defineKinds, lmdbStorage, openReplica, serve } from "concordat";

const [port = "8444"] = process.argv.slice(2);

const kinds = defineKinds({
  product: { area: { type: "string" }, title: { type: "string", required: true }, price: { type: "integer" } },
  order: { area: { type: "string" }, product: { reference: "product" }, quantity: { type: "integer" } },
  salary: { name: { type: "string" }, amount: { type: "integer" } }, // a salary has no area, so it stays at headquarters
});

const open = (/** @type {string} */ name) => openReplica({ storage: lmdbStorage(`data/${name}`), kinds });
const say = (/** @type {string} */ line) => process.stdout.write(`${line}\n`);
const until = async (/** @type {() => Promise<unknown>} */ isSo) => {
  while (!(await isSo())) await sleep(20);
};

// The member file lies outside the data, so that a node notices if its data is missing.
const filesOf = (/** @type {string} */ name) => ({ directory: `data/${name}`, memberFile: `members/${name}` });

const hq = await open("hq");
const { members } = await serve(hq, { ...filesOf("hq"), origin: `repl://127.0.0.1:${port}` });
const tea = await hq.kinds.product.create({ area: "all", title: "Tea", price: 480 });
await hq.kinds.salary.create({ name: "manager", amount: 420_000 });

const openShop = async (/** @type {string} */ name) => {
  const token = await members.invite({ name, reads: ["all", name], writes: [name] });
  const replica = await open(name);
  const link = await serve(replica, filesOf(name)); // without an origin, the shop only connects outbound
  await link.members.join(token);
  return { replica, link, ...replica.kinds };
};
const north = await openShop("north");
const south = await openShop("south");
say(`North has ${await north.product.count()} product and ${await north.salary.count()} salaries.`);

await north.link.close();
const sold = await north.order.create({ product: tea, quantity: 2 }); // the order is created in the shop's own area
say(`North takes an order while offline, in the area ${(await north.order.get(sold))?.attributes.area}.`);
await serve(north.replica, filesOf("north"));
await until(() => hq.kinds.order.get(sold));
say(
  `North is back online. Headquarters has ${await hq.kinds.order.count()} order, and south has ${await south.order.count()}.`,
);

await north.product.modify(tea, { price: 1 }).catch(({ code }) => say(`North cannot change prices: ${code}`));
await hq.kinds.product.modify(tea, { price: 520 });
await until(async () => (await south.product.get(tea))?.attributes.price === 520);
say("Headquarters changes the price, and tea now costs 520 in the shops.");

await north.order.modify(sold, { area: "south" });
await until(() => south.order.get(sold));
say(
  `North transfers the order. North now has ${await north.order.count()} orders, and south has ${await south.order.count()}.`,
);

for (const replica of [north.replica, south.replica, hq]) await replica.close();
