// Each test shows one limit of the promise, next to the nearest history in which the promise holds.
import { outcomeOf } from "@concordat/replica/internal";
import { afterEach, beforeEach, expect, it } from "vitest";
import { setUp } from "./steps/set-up.js";
import { meet } from "./steps/settle.js";
import { FEATURES, planOf } from "./world/plan.js";
import { refresh } from "./world/replication.js";
import { RunContext } from "./world/run-context.js";
import type { Tablet } from "./world/tablet.js";
import type { RequestWatcher } from "./world/tablet-network.js";
import { DAY_MS, HOUR_MS } from "./world/test-clock.js";
import type { Backup } from "./world/test-node.js";
import { World } from "./world/world.js";

const NO_FEATURES = Object.fromEntries(Object.keys(FEATURES).map((name) => [name, false]));
const NO_CHECKS: RequestWatcher = { watch: (_node, _request, send) => send(), checkReply: () => undefined };

let world: World;
let till: Tablet;
let customer: string;

beforeEach(async () => {
  world = new World(new RunContext(planOf(1, NO_FEATURES), undefined), () => NO_CHECKS);
  await setUp(world);
  [till] = world.tablets;
  till.network.resume([]);
  customer = await till.kinds.customer.create({ area: "shop-1", tags: ["regular"] });
  await deliverAll();
});

afterEach(() => world.close());

const deliverAll = async (): Promise<void> => {
  await till.db.sync();
  await meet(world);
};

const readOnHub = async () => (await world.hubs[0].kinds.customer.get(customer))?.attributes;

/** Destroys the till's site. The spare starts from the backup, or else from a copy of its hub's data. */
const replaceHomeNode = async (backup?: Backup): Promise<void> => {
  const spare = world.createSpare(till.server);
  await till.server.close();
  world.passTime(HOUR_MS);
  await spare.open();
  world.replace(till.server, spare);
  if (backup) await spare.restore(backup);
  else await refresh({ consumer: spare, supplier: world.hubs[0] }, { discardLocalChanges: true });
};

it.each([
  { isErased: true, points: 0 },
  { isErased: false, points: 5 },
])("a sale is lost with its node only if the device is erased too: %o", async ({ isErased, points }) => {
  await till.kinds.customer.modify(customer, { points: { increment: 5 } });
  await till.db.sync();
  await till.db.close({ erase: isErased });
  await replaceHomeNode();
  await till.open();
  await deliverAll();
  expect(await readOnHub()).toMatchObject({ points });
});

it.each([
  { hasCaughtUp: false, tags: ["regular", "waiting"] },
  { hasCaughtUp: true, tags: ["regular"] },
])("a removed element returns only if the restored node has not caught up: %o", async ({ hasCaughtUp, tags }) => {
  const backup = await till.server.backUp();
  await till.kinds.customer.modify(customer, { tags: { add: ["waiting"] }, points: { increment: 5 } });
  await deliverAll();
  await world.hubs[0].kinds.customer.modify(customer, { tags: { remove: ["waiting"] } });
  await replaceHomeNode(backup);
  if (hasCaughtUp) await meet(world);
  await deliverAll();
  expect(await readOnHub()).toMatchObject({ tags, points: 5 });
});

it.each([
  { action: "retry", tags: ["regular", "waiting"] },
  { action: "discard", tags: ["regular"] },
] as const)(
  "an item that may have been applied counts once, but a retry repeats its values: %o",
  async ({ action, tags }) => {
    const { rights, server } = till;
    const backup = await server.backUp();
    await till.kinds.customer.modify(customer, { tags: { add: ["waiting"] }, points: { increment: 5 } });
    await deliverAll();
    await world.hubs[0].kinds.customer.modify(customer, { tags: { remove: ["waiting"] } });
    await replaceHomeNode(backup);
    till.rights = { ...rights, writes: [] };
    await deliverAll();
    till.rights = rights;
    await till.db.sync();
    const { rejected } = till.db.status();
    expect(rejected).toMatchObject([{ mayHaveBeenApplied: true }]);
    for (const { id } of rejected) await till.db[action](id);
    await deliverAll();
    expect(await readOnHub()).toMatchObject({ tags, points: 5 });
  },
);

it.each([
  { days: 9, isReplaced: true, codes: ["outcome_unknown"] },
  { days: 9, isReplaced: false, codes: [] },
  { days: 5, isReplaced: true, codes: [] },
])(
  "a lost response revives no entry, even after a purge and a replacement: %o",
  async ({ codes, days, isReplaced }) => {
    customer = await till.kinds.customer.create({ area: "shop-1" });
    till.network.resume(["lose-response"]);
    await expect(till.db.sync()).rejects.toMatchObject({ code: "offline" });
    await meet(world);
    await world.hubs[0].kinds.customer.delete(customer);
    await meet(world);
    world.passTime(days * DAY_MS);
    await meet(world);
    for (const { db } of world.nodes) await outcomeOf(db.purge());
    if (isReplaced) await replaceHomeNode();
    await deliverAll();
    expect(await readOnHub()).toBeUndefined();
    expect(till.db.status().rejected.map(({ code }) => code)).toEqual(codes);
  },
);
