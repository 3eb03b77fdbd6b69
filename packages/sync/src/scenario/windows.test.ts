// Tests the option `windows`, which limits clients to the recent entries of a kind.

import { memoryClientStorage, openClient } from "@concordat/client";
import { domainRules, type KindReplica, type Kinds, openReplica, systemClock, type Uuid } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { describe, expect, onTestFinished, test } from "vitest";
import { createSync } from "../index.js";
import { withCountedReads } from "../testing/counted-reads.js";
import { CLIENT_VERSIONS, loadClient } from "../testing/released-library.js";
import { KEEP_MS, SHOP_KINDS, type Shop, shopWorld, WINDOWS } from "../testing/shop-world.js";
import { DAY_MS } from "../testing/sync-world.js";

const openShop = async (...given: Parameters<typeof shopWorld>) => {
  const shop = await shopWorld(...given);
  onTestFinished(() => shop.world.close());
  const place = async (ageDays: number, status = "paid"): Promise<Uuid> => {
    const { line, order } = shop.server().kinds;
    const uuid = await order.create({ area: "north", placedAt: new Date(shop.world.nowMs - ageDays * DAY_MS), status });
    await line.create({ order: uuid });
    return uuid;
  };
  return { ...shop, place };
};

type Counted = Record<"order" | "line", { count(): Promise<number> }>;

const countsOf = async ({ kinds }: { kinds: Counted }) => [await kinds.order.count(), await kinds.line.count()];

describe.for(CLIENT_VERSIONS)("the client %s", async (version) => {
  const library = await loadClient(version);

  test("drops an order with its lines, and its queued writes to that order are still accepted", async () => {
    const { openTablet, place, server, world } = await openShop();
    const [recent] = [await place(1), await place(30, "open"), await place(30)];
    const tablet = await openTablet(undefined, undefined, library);
    expect(await countsOf(tablet)).toEqual([2, 2]);

    await tablet.kinds.order.modify(recent, { tip: 300 });
    await tablet.kinds.line.create({ order: recent });
    world.nowMs += KEEP_MS;
    await tablet.sync();
    expect([await countsOf(tablet), await countsOf(server()), tablet.status().rejected]).toEqual([[1, 1], [3, 4], []]);
    expect((await server().kinds.order.get(recent))?.attributes.tip).toBe(300);
  });
});

describe("the check of a deletion", () => {
  test("passes for an order that has left the window, and for an old order that is still open", async () => {
    const { openTablet, place, server, world } = await openShop();
    const orders = [await place(1), await place(30, "open")];
    const tablet = await openTablet();
    for (const uuid of orders) await tablet.kinds.order.delete(uuid);
    world.nowMs += KEEP_MS;
    await tablet.sync();
    expect([await countsOf(server()), tablet.status().rejected]).toEqual([[0, 0], []]);
  });

  test("protects a line that the tablet has never received, even from a retry", async () => {
    const { openTablet, place, server, world } = await openShop();
    const order = await place(1);
    const tablet = await openTablet();
    await tablet.kinds.order.delete(order);
    world.nowMs += KEEP_MS;
    await server().kinds.line.create({ order });
    for (const _attempt of [1, 2]) {
      await tablet.sync();
      expect(tablet.status().rejected).toMatchObject([{ code: "version_mismatch" }]);
      expect([await countsOf(tablet), await countsOf(server())]).toEqual([
        [0, 0],
        [1, 2],
      ]);
      await tablet.retry(tablet.status().rejected[0]?.id as string);
    }
  });
});

test("a condition and a retry keep what the user saw after the entry has left the window", async () => {
  const { openTablet, place, server, world } = await openShop();
  const [order, tablet] = [await place(1), await openTablet()];
  await tablet.transact(async ({ kinds }) => {
    await kinds.order.expect(order, { status: "paid" });
    await kinds.order.modify(order, { status: "refunded" });
  });
  world.nowMs += KEEP_MS;
  await server().kinds.order.modify(order, { status: "disputed" });
  await tablet.sync();
  expect(tablet.status().rejected).toMatchObject([{ code: "version_mismatch" }]);
  await server().kinds.order.modify(order, { status: "paid" });
  await tablet.retry(tablet.status().rejected[0]?.id as string);
  await tablet.sync();
  expect([tablet.status().rejected, (await server().kinds.order.get(order))?.attributes.status]).toEqual([
    [],
    "refunded",
  ]);
});

test("a file is uploaded even if its entry has left the window meanwhile", async () => {
  const { node, openTablet, place, server, world } = await openShop();
  const order = await place(1);
  const tablet = await openTablet(undefined, undefined, undefined, {
    fetch: (url, init) =>
      node.handle(new Request(url, { ...init, headers: { ...init.headers, "x-session": "user 0" } })),
  });
  await tablet.kinds.order.putFile(order, "receipt", new Blob(["paid"], { type: "text/plain" }));
  world.nowMs += KEEP_MS;
  await tablet.sync();
  expect(tablet.status()).toMatchObject({ rejected: [], unsent: 0 });
  expect([await countsOf(tablet), (await server().kinds.order.get(order))?.attributes.receipt?.type]).toEqual([
    [0, 0],
    "text/plain",
  ]);
});

test("the entries on a tablet, and the rows that the server reads for it, do not grow with the history", async () => {
  const kinds = { ...SHOP_KINDS, line: { order: { ...SHOP_KINDS.line.order, required: true } } } as const;
  let [nowMs, rows] = [1_800_000_000_000, 0];
  const storage = withCountedReads(memoryStorage(), (count) => {
    rows += count;
  });
  const clock = { ...systemClock, wallMicros: () => nowMs * 1_000 };
  const rightsOf = () => ({ user: "ann", reads: ["north"], writes: [], kinds: ["order", "line"] as const });
  const costAfter = async (days: number): Promise<number[]> => {
    const db = await openReplica({ storage, kinds, area: "area" });
    await db.transact(async (tx) => {
      for (let count = 0; count < 5 * days; count += 1) {
        nowMs += DAY_MS / 5;
        const order = await tx.kinds.order.create({ area: "north", placedAt: new Date(nowMs - 1), status: "paid" });
        await tx.kinds.line.create({ order });
      }
    });
    const route = createSync(db, { rightsOf, windows: WINDOWS, clock });
    const options = {
      url: "http://localhost/sync",
      user: "ann",
      kinds,
      storage: memoryClientStorage(),
      autoSync: false,
    };
    const tablet = await openClient({ ...options, fetch: (url, init) => route(new Request(url, init)) });
    onTestFinished(() => tablet.close());
    rows = 0;
    await tablet.sync();
    const cost = [rows, ...(await countsOf(tablet))];
    await db.close();
    return cost;
  };
  // A new node also reads in the background, to check the areas of the children.
  await costAfter(1);
  const early = await costAfter(60);
  expect(early).toEqual([expect.any(Number), 15, 15]);
  expect(await costAfter(60)).toEqual(early);
});

test.for([
  ["an unknown kind", { bill: { by: "placedAt", keepMs: 1 } }, /"bill" does not fit.*no such kind/],
  ["an attribute that is no date", { order: { by: "tip", keepMs: 1 } }, /"order" does not fit.*"tip"/],
  [
    "an unknown attribute in always",
    { order: { ...WINDOWS.order, always: { state: "open" } } },
    /does not fit.*"state"/,
  ],
] as const)("a window with %s fails at the start", async ([, windows, error]) => {
  const { server } = await openShop();
  expect(() => createSync(server(), { rightsOf: () => undefined, windows: windows as never })).toThrow(error);
});

test("a window that stops fitting the schema rejects no write, and the sync resumes once the schema fits", async () => {
  const db = await openReplica({ storage: memoryStorage(), rules: "domain" });
  onTestFinished(() => db.close());
  const unordered = { ...SHOP_KINDS.order, placedAt: { type: "date", required: true } } as const;
  const apply = (kinds: Kinds) =>
    domainRules(db).applyKinds(kinds, { check: () => {}, isDryRun: false, prunes: false });
  await apply(SHOP_KINDS);
  const errors = new Set<string>();
  const route = createSync(db as KindReplica<Shop>, {
    rightsOf: () => ({ user: "ann", reads: ["north"], writes: ["north"], kinds: ["order", "line", "note"] }),
    windows: WINDOWS,
    onError: (error) => errors.add(String(error)),
  });
  await apply({ ...SHOP_KINDS, order: unordered });
  const tablet = await openClient({
    url: "http://localhost/sync",
    user: "ann",
    kinds: SHOP_KINDS,
    storage: memoryClientStorage(),
    autoSync: false,
    fetch: (url, init) => route(new Request(url, init)),
  });
  onTestFinished(() => tablet.close());
  const order = await tablet.kinds.order.create({ area: "north", placedAt: new Date() });
  const line = await tablet.kinds.line.create({ order });
  // The route gives up on a write whose check has failed five times, which must not apply here.
  for (let attempt = 0; attempt < 7; attempt += 1) {
    await tablet.kinds.line.modify(line, { quantity: { increment: 1 } });
    await expect(tablet.sync()).rejects.toMatchObject({ code: "server_error" });
  }
  expect([...errors]).toEqual([expect.stringMatching(/"order" does not fit.*"placedAt".*ordered: true/)]);

  await apply(SHOP_KINDS);
  await tablet.sync();
  expect(tablet.status()).toMatchObject({ unsent: 0, rejected: [] });
  expect((await db.get(line))?.attributes.quantity).toBe(7);
});

test.for(
  [
    [],
    { order: "7d" },
    { order: { keepMs: 1 } },
    { order: { by: "placedAt" } },
    { order: { by: "placedAt", keepMs: "7" } },
    { order: { by: "placedAt", keepMs: Number.POSITIVE_INFINITY } },
    { order: { by: "placedAt", keepMs: 1, keep: "7d" } },
    { order: { by: "placedAt", keepMs: 1, always: "open" } },
  ].map((windows) => ({ windows })),
)("the malformed windows $windows are rejected", async ({ windows }) => {
  const { server } = await openShop();
  const create = () => createSync(server(), { rightsOf: () => undefined, windows: windows as never });
  expect(create).toThrow(expect.objectContaining({ code: "invalid_argument" }));
});
