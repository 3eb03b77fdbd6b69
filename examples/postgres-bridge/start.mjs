// Usage: node start.mjs postgres://USER@HOST/DATABASE [PORT]
// Runs headquarters with the bridge, and two shops. In production, each shop would run on its own machine.
import { readFile } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { lmdbStorage, openReplica, serve } from "concordat";
import pg from "pg";
import { createBridge } from "./bridge.mjs";
import { kinds, sell } from "./shop.mjs";

const [url, port = "8444"] = process.argv.slice(2);
if (!/^postgres(ql)?:\/\//.test(url ?? "")) {
  process.stderr.write("The connection URL is missing. Pass one such as postgres://USER@localhost/DATABASE.\n");
  process.exit(2);
}
const warn = (error) => process.stderr.write(`${error.message || error.code}. The bridge will try again.\n`);

const pool = new pg.Pool({ connectionString: url });
// The example keeps to a schema of its own, so that it cannot touch your tables.
const bridge = createBridge(pool, "bridge_example");
// Without a listener, the loss of an idle connection would end the process.
pool.on("error", warn);
const { rowCount } = await pool.query("select from pg_namespace where nspname = 'bridge_example'");
if (rowCount === 0)
  await pool.query(`create schema bridge_example; set local search_path = bridge_example;
    ${await readFile(new URL("schema.sql", import.meta.url), "utf8")}
    insert into products values ('tea', 'Tea', 280), ('cake', 'Cake', 450);
    insert into deliveries (shop, sku, quantity) select unnest(array['north', 'south']), sku, 1000 from products;`);

const retention = { order: { by: "placedAt", keepMs: 90 * 86_400_000, archive: bridge.archive } };
const hq = await openReplica({ storage: lmdbStorage("data/hq"), kinds, retention });
const { members } = await serve(hq, { directory: "data/hq", origin: `repl://127.0.0.1:${port}` });

const shops = new Map();
for (const name of ["north", "south"]) {
  const shop = await openReplica({ storage: lmdbStorage(`data/${name}`), kinds });
  const link = await serve(shop, { directory: `data/${name}` });
  if (shop.status().partners.length === 0)
    await link.members.join(await members.invite({ name, reads: ["all", name], writes: [name] }));
  if ((await shop.kinds.registration.count()) === 0)
    await shop.kinds.registration.create({ email: `regular@${name}.example`, name: "A regular" });
  shops.set(name, shop);
}
void bridge.run(hq);

const sellSomething = async (shop) => {
  const { entries } = await shop.kinds.product.query();
  const { sku, cents } = entries[Math.floor(Math.random() * entries.length)]?.attributes ?? {};
  if (sku) await sell(shop, [{ sku, cents, quantity: 1 }]);
};
setInterval(() => Promise.all([...shops.values()].map(sellSomething)), 2_000);

const describeAnswers = async ([
  name,
  {
    kinds: { customer, status },
  },
]) => `${name}: ${await customer.count()} customers, ${await status.count({ name: "shipped" })} orders shipped\n`;

let lastReport = "";
for (; ; await sleep(1_000))
  try {
    const { rows } = await pool.query("select * from bridge_example.report order by shop, sku");
    const { problems, remedy } = await bridge.status(hq);
    const report = [
      ...rows.map((row) => `${row.shop}: ${row.stock} ${row.sku} left, ${row.revenue} cents taken\n`),
      ...(await Promise.all([...shops].map(describeAnswers))),
      remedy ? `The bridge stands by. ${remedy}\n` : "",
      ...problems.map((problem) => `${problem.message} ${problem.remedy}\n`),
    ].join("");
    if (report !== lastReport) process.stdout.write(`${report}\n`);
    lastReport = report;
  } catch (error) {
    warn(error);
  }
