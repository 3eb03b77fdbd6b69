// Runs the bridge on two hubs while a site, two devices and several SQL transactions write. Seeded steps kill
// connections, restore either side, take the bridge over, correct a clock and revert writes. Triggers record every
// write to the order tables, so the test judges what SQL has gone through. A seed fixes the steps, but not their
// interleaving.
import { afterAll, it } from "vitest";
import { installedProgram } from "../testing/installed-program.js";
import { MAPPING, startCluster } from "./ledger/cluster.js";
import { startPgBouncer } from "./ledger/pgbouncer.js";
import { settle } from "./ledger/settlement.js";
import { TradingDay } from "./ledger/trading-day.js";
import { Company, postgresBridge, SEEDS, startOrderServer } from "./order-database.js";

const server = await startOrderServer();
afterAll(() => server?.stop());
const pgbouncer = installedProgram("pgbouncer", "pgbouncer", "the bridge behind PgBouncer");

const STEP_COUNT = 100;

const WEIGHTS = {
  sell: 7,
  sellLongAgo: 1,
  edit: 9,
  editOnDevices: 3,
  pay: 4,
  payAcrossRestore: 1,
  remark: 3,
  cancel: 4,
  revert: 3,
  syncDevice: 4,
  writePrices: 5,
  ship: 2,
  invoice: 3,
  toggleCustomer: 2,
  toggleLink: 2,
  reconnect: 2,
  runBridges: 8,
  killConnections: 2,
  takeOver: 2,
  expire: 2,
  correctClock: 1,
  backUpHub: 2,
  restoreHub: 2,
  dumpPostgres: 1,
  restorePostgres: 1,
} as const;

const STEPS = Object.entries(WEIGHTS).flatMap(([name, weight]) =>
  Array<keyof typeof WEIGHTS>(weight).fill(name as never),
);

it.for(SEEDS)("the bridge keeps its promise in every commit: seed %i", async (seed, { skip }) => {
  if (!server) return skip("PostgreSQL is not installed.");
  const port = pgbouncer && seed % 5 === 1 ? await startPgBouncer(pgbouncer, server) : undefined;
  const company = await Company.start(server, port);
  if (seed % 2 === 1)
    await company.query(`create constraint trigger check_total after insert or update of total on orders
      initially deferred for each row execute function check_total()`);
  const bridge = postgresBridge({ ...MAPPING, pool: company.pool });
  // While the first hub has a retention rule, the second hub's bridge deletes nothing.
  const cluster = await startCluster(seed % 3 === 0 ? undefined : bridge.archive);
  const day = new TradingDay(seed, company, cluster, bridge);
  await bridge.catchUp(cluster.hub);
  await day.backUpHub();
  await day.dumpPostgres();

  const rush = STEP_COUNT - 1 - day.draw(STEP_COUNT / 4);
  for (let step = 0; step < STEP_COUNT; step += 1) {
    await day[day.pick(STEPS)]();
    if (step === rush) await day.payAcrossRestore();
    if (step === rush && seed % 7 === 2) await day.sellMany(12, 45);
    if (step === rush && seed % 11 === 4) await day.sellMany(1, 2_100);
    if (day.draw(3) === 0) day.startBridges();
  }
  await settle(day);
});
