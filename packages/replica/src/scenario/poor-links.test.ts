import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { goBack, photographDisk } from "../testing/disks.js";
import { statusOf } from "../testing/links.js";
import { admit, follow, give, rightsOf, shownAt } from "../testing/sites.js";
import { closeAll, dial, expectSound, partner, pullOnce, type TestNode, testNode } from "../testing/test-topology.js";

let hub: TestNode;
let site: TestNode;

beforeEach(async () => {
  [hub, site] = [await testNode("hub"), await testNode("s1")];
  admit(hub, [site]);
  for (let count = 0; count < 20; count += 1) await hub.replica.create({ area: "offers" });
  await follow(site, hub);
});

afterEach(async () => {
  await expectSound([hub, site]);
  await closeAll([hub, site]);
});

const WITH_OFFERS = { reads: ["all", "s1", "offers"], writes: ["s1"] };

/** Retries `check` while the links' retry delays pass. */
const withRetries = (check: () => void | Promise<void>): Promise<void> =>
  vi.waitFor(
    () => {
      for (const { clock } of [hub, site]) clock.advance(250);
      return check();
    },
    { interval: 2, timeout: 20_000 },
  );

test("a site that has missed a purged deletion waits for its copy, which shows what the hub has purged", async () => {
  await hub.replica.delete(await hub.replica.create({ area: "all" }));
  for (const { clock } of [hub, site]) clock.advance(30 * 86_400_000);
  await give(site, hub);
  expect(await hub.replica.purge()).toMatchObject({ kind: "purged" });
  await site.replica.create({ area: "s1" });
  expect(await pullOnce(site, hub)).toMatchObject({ kind: "refresh-required" });
  expect(await give(site, hub)).toBe("unwilling");
  expect([await follow(site, hub), await give(site, hub)]).toEqual(["refreshed", "applied"]);
});

test("a site that has a new area sends its writes before its copy, and they count once", async () => {
  const till = await site.replica.create({ area: "s1", hits: 1 });
  admit(hub, [site], () => WITH_OFFERS);
  await site.replica.modify(till, { hits: { increment: 2 } });
  expect(await pullOnce(site, hub)).toMatchObject({ kind: "refresh-required" });
  expect(await give(site, hub)).toBe("applied");
  await site.replica.modify(till, { hits: { increment: 4 } });
  expect(await follow(site, hub)).toBe("refreshed");
  await give(site, hub);
  for (const node of [hub, site]) expect(await shownAt(node, ["s1"])).toEqual({ [till]: { area: "s1", hits: 7 } });
});

test("a site that holds changes from a forked history sends nothing before its copy", async () => {
  const photograph = await photographDisk(hub);
  await hub.replica.create({ area: "s1", title: "rolled back" });
  await follow(site, hub);
  hub = await goBack(hub, photograph);
  hub.clock.advance(1_000);
  admit(hub, [site]);
  await hub.replica.create({ area: "s1", title: "other branch" });
  admit(hub, [site], () => WITH_OFFERS);
  await site.replica.create({ area: "s1" });
  expect(await pullOnce(site, hub)).toMatchObject({ kind: "refresh-required", lags: [expect.anything()] });
  expect(await give(site, hub)).toBe("unwilling");
});

test("a copy that never advances is reported as stalled, and does not hold up a sale", async () => {
  const cut: { afterFrames: number | undefined } = { afterFrames: 2 };
  const sale = await site.replica.create({ area: "s1" });
  hub.replica.setPartners([partner(hub, site, { site: WITH_OFFERS, calls: true })]);
  site.replica.setPartners([partner(site, hub, { connect: async () => dial(site, hub, cut) })]);
  await withRetries(() => expect(statusOf(site)).toMatchObject({ state: "unreachable", reason: "stalled" }));
  expect(statusOf(site).message).toContain("the test cut the network");
  await vi.waitUntil(() => hub.replica.get(sale), { timeout: 20_000 });
  cut.afterFrames = undefined;
  await withRetries(() => expect(statusOf(site).state).toBe("in-sync"));
});

test("a hub reports a site whose transfers never advance as stalled instead of offline", async () => {
  await site.replica.create({ area: "s1" });
  const connect = async () => dial(hub, site, { afterFrames: 2 });
  hub.replica.setPartners([partner(hub, site, { site: rightsOf(site), calls: true, connect })]);
  await withRetries(() => expect(statusOf(hub)).toMatchObject({ state: "unreachable", reason: "stalled" }));
});

test("a site does not count an interrupted transfer as a failure if the transfer has advanced", async () => {
  for (let count = 0; count < 20; count += 1) await hub.replica.create({ area: "all" });
  site.replica.setPartners([partner(site, hub, { connect: async () => dial(site, hub, { afterFrames: 6 }) })]);
  await withRetries(() => expect(statusOf(site).entriesApplied).toBeGreaterThan(10));
  expect(statusOf(site).failuresTotal).toBe(0);
});
