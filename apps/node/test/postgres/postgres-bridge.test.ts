// Runs the bridge with an order database, a hub and two sites. Seeded steps write valid and invalid rows on both sides,
// kill the bridge, partition the shops, restore the hub and migrate the prices. Afterwards, SQL and the shops must
// agree with a ledger.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import * as fc from "fast-check";
import { afterAll, describe, expect, it, onTestFinished } from "vitest";
import { freePort } from "../testing/free-port.js";
import { ROOT } from "../testing/repository-files.js";
import { BridgeWorld, SHOPS, SKUS } from "./bridge-world.js";
import { SEEDS, startOrderServer } from "./order-database.js";

const server = await startOrderServer();
afterAll(() => server?.stop());
const url = server?.url ?? "";

const STEPS = {
  sell: 8,
  sellLongAgo: 2,
  sellWithTypo: 3,
  correctTypo: 2,
  replaceLine: 2,
  recall: 2,
  setInvalidPrice: 2,
  cancel: 2,
  deliver: 3,
  correctDelivery: 2,
  setPrice: 3,
  removeProduct: 1,
  commitLate: 2,
  toggleLink: 3,
  replicate: 4,
  runBridge: 3,
  killBridge: 6,
  expire: 1,
  backUp: 2,
  restore: 2,
  swapTable: 1,
  recreateTable: 1,
  loadWithoutTriggers: 1,
  changeType: 1,
  applyRemedies: 2,
  passSchedule: 3,
} as const;

const anyStep = fc.record({
  name: fc.constantFrom(
    ...Object.entries(STEPS).flatMap(([name, weight]) => Array<keyof typeof STEPS>(weight).fill(name as never)),
  ),
  shop: fc.constantFrom(...SHOPS),
  sku: fc.constantFrom(...SKUS),
  amount: fc.integer({ min: 1, max: 30 }),
});

describe.skipIf(!server)("the PostgreSQL bridge", () => {
  it.for(SEEDS)(
    "agrees with the ledger after rejections, kills, partitions, restores and migrations: seed %i",
    async (seed) => {
      const world = await BridgeWorld.start(server);
      for (const step of await fc.sample(fc.noBias(anyStep), { seed, numRuns: 100 })) await world[step.name](step);
      await world.passSchedule();
      await world.applyRemedies();
      const decision = seed % 2 === 0 ? "keep-winner" : "keep-loser";
      await world.settle(decision);
      await world.correctEverything();
      await world.settle(decision);
      await world.expectNoEcho();
    },
  );

  it("counts a delivery once if the hub has lost it, and it has been moved to another shop since", async () => {
    const world = await BridgeWorld.start(server);
    const step = { shop: "north", sku: "tea", amount: 2 } as const;
    await world.deliver(step);
    await world.settle("keep-winner");
    await world.toggleLink(step);
    await world.restore();
    await world.correctDelivery({ ...step, shop: "south" });
    await world.runBridge();
    await world.settle("keep-winner");
  });

  it("keeps what only SQL has after a restore, and notices a deletion that was purged", async () => {
    const world = await BridgeWorld.start(server);
    const step = { shop: "north", sku: "tea", amount: 2 } as const;
    await world.sell(step);
    await world.settle("keep-winner");
    await world.toggleLink(step);
    await world.restore();
    await world.runBridge();
    expect(await world.query("select from orders")).toHaveLength(1);

    await world.settle("keep-winner");
    await world.cancel(step);
    await world.replicate();
    await world.purge();
    await world.runBridge();
    expect(await world.query("select from orders")).toHaveLength(1);
    await world.query("select bridge_decide(uuid, 'follow') from bridge_rejected where error like 'Purged:%'");
    await world.runBridge();
    expect(await world.query("select from orders union all select from order_lines")).toEqual([]);
  });

  it("joins a line with an order that arrives later, and leaves other owners' attributes alone", async () => {
    const world = await BridgeWorld.start(server);
    const { hub } = world;
    const order = "0190f6e4-7d2a-4c3e-9f00-000000000001";
    await hub.create({ kind: "line", order, area: "north", sku: "te\0a", quantity: 2, cents: 5 });
    await world.runBridge();
    expect(await world.query("select from report")).toEqual([]);
    await hub.kinds.order.create({ area: "north", placedAt: new Date() }, { uuid: order });
    await world.runBridge();
    expect(await world.query("select revenue from report")).toEqual([{ revenue: "10" }]);

    await world.setPrice({ sku: "tea", amount: 3 });
    await world.runBridge();
    const [{ uuid }] = (await hub.kinds.product.query()).entries;
    await hub.modify(uuid, { shelf: "B2", cents: 1 });
    await world.runBridge();
    expect((await hub.get(uuid)).attributes).toMatchObject({ shelf: "B2", cents: 3 });
    await world.query("truncate products cascade");
    await world.runBridge();
    expect(await hub.get(uuid)).toBeUndefined();
  });

  it("does about ten times the work for ten times the rows, and no more for one change", async () => {
    const world = await BridgeWorld.start(server, []);
    const small = [await world.countWork(200), await world.countWork(1)];
    const large = [await world.countWork(2_000), await world.countWork(1)];
    expect(large[0]).toBeLessThan(11 * Number(small[0]));
    expect(large[1]).toBe(small[1]);
  });

  it("the example starts with a connection URL, and continues after SIGKILL and after losing its connections", async () => {
    const [cwd, port] = [await mkdtemp(join(tmpdir(), "concordat-bridge-")), String(await freePort())];
    onTestFinished(() => rm(cwd, { recursive: true }));
    const script = fileURLToPath(new URL("examples/postgres-bridge/start.mjs", ROOT));
    for (const cents of [1_001, 1_002]) {
      const child = spawn(process.execPath, [script, url, port], { cwd, stdio: ["ignore", "pipe", "inherit"] });
      const exited = once(child, "exit");
      try {
        await Promise.race([once(child.stdout, "data"), exited]);
        await server?.query(
          `select pg_terminate_backend(pid) from pg_stat_activity where usename = user and datname = current_database() and pid <> pg_backend_pid()`,
        );
        await server?.query(`update bridge_example.products set cents = ${cents}`);
        const sales = `select distinct shop from bridge_example.orders join bridge_example.order_lines on orders.uuid = order_uuid where cents = ${cents}`;
        await expect.poll(() => server?.query(sales)).toHaveLength(2);
        let report = "";
        child.stdout.on("data", (chunk) => {
          report += chunk;
        });
        await server?.query("update bridge_example.orders set status = 'shipped' where shop = 'north'");
        await expect.poll(() => report).toMatch(/north: 2 customers, [1-9]\d* orders shipped\nsouth: 2 customers, 0 /);
      } finally {
        child.kill("SIGKILL");
        await exited;
      }
    }
  });
});
