import { encodeValue } from "@concordat/protocol";
import { expect, test } from "vitest";
import type { ReportedCondition, SiteHealth } from "../fleet/site-health.js";
import { ServiceNetwork, type ServiceNode } from "../testing/service-network.js";
import { encodeHealth, HEALTH_BYTES_MAX, healthField } from "./health-field.js";
import { ROUNDS_PER_VISIT } from "./site-rounds.js";

const DAY_MS = 86_400_000;

const condition = (code: string, message = "Something is wrong."): ReportedCondition => ({
  code,
  severity: "degraded",
  message,
  remedies: [{ steps: [{ act: "run", args: ["reload"] }] }],
});

const healthWith = (...conditions: readonly ReportedCondition[]): SiteHealth => ({
  conditions,
  omittedConditions: 0,
  warnings: [],
  diskFreeBytes: 0,
  unsentEntries: 3,
});

/** Creates two hubs, and an idle site that replicates from the first hub. */
const chain = async () => {
  const network = new ServiceNetwork();
  const [a, b, site] = [network.node("a"), network.node("b"), network.caller("shop")];
  await b.service.join((await a.service.invite()).token);
  const { token } = await a.service.invite({ name: "shop", reads: ["shop"], writes: ["shop"] });
  await site.service.join(token);
  site.follows = a.origin;
  await site.service.noteJoined(token);
  await site.service.exchange();
  site.service.hearDigest(a.origin, a.service.digestFor("shop"));
  site.dialled.length = 0;
  return { network, a, b, site };
};

const healthAt = (hub: ServiceNode) => hub.service.member("shop").contact?.health;
const codesAt = (hub: ServiceNode) => healthAt(hub)?.conditions.map(({ code }) => code);

test("an idle site immediately reports that a problem has started or ended, and the reports reach every hub", async () => {
  const { a, b, site } = await chain();
  for (const codes of [["disk-full"], []]) {
    site.health = healthWith(...codes.map((code) => condition(code)));
    await site.service.exchange();
    await site.service.exchange();
    await b.service.exchange();
    for (const hub of [a, b]) expect(codesAt(hub)).toEqual(codes);
  }
  expect(site.dialled).toEqual([a.origin, a.origin]);
  expect(healthAt(b)).toMatchObject({ diskFreeBytes: 0, unsentEntries: 3 });
});

test("a site whose health keeps changing contacts its hub only a few times", async () => {
  const { site } = await chain();
  for (let round = 0; round < 10 * ROUNDS_PER_VISIT; round += 1) {
    site.health = round % 2 === 0 ? healthWith(condition("disk-full")) : healthWith();
    await site.service.exchange();
  }
  expect(site.dialled.length).toBeLessThan(45);
});

test.each([30 * DAY_MS, -30 * DAY_MS])(
  "a site's report is delivered even if the site's clock is off by %i ms",
  async (offMs) => {
    const { network, a, b, site } = await chain();
    for (const clockOffMs of [offMs, 0]) {
      site.clockOffMs = clockOffMs;
      site.health = clockOffMs === 0 ? healthWith() : healthWith(condition("clock-skew"));
      await site.service.exchange();
      await b.service.exchange();
      for (const hub of [a, b]) {
        expect(healthAt(hub)?.clockAheadMs).toBeCloseTo(clockOffMs, -2);
        expect(healthAt(hub)?.atMs).toBeCloseTo(network.nowMs, -2);
      }
    }
  },
);

test("a connection problem is listed only while the site is offline and its report is recent", async () => {
  const { network, a, site } = await chain();
  site.health = healthWith(condition("certificate-refused"), condition("disk-full"));
  site.links = [{ origin: a.origin, state: "certificate-refused", lagSeconds: undefined }];
  await site.service.exchange();
  expect(a.service.member("shop").report?.worst).toBe("certificate-refused");

  a.siteLinks.set("shop", { isOnline: true, isInSync: true, hasWaitingWrites: false });
  network.nowMs += 2_000;
  expect(a.service.member("shop").report).toMatchObject({ worst: "disk-full", links: [] });

  a.siteLinks.clear();
  network.nowMs += DAY_MS;
  expect(codesAt(a)).toEqual(["disk-full"]);
});

test("site health reports are never sent to sites", async () => {
  const { network, site } = await chain();
  const received: unknown[] = [];
  network.onMessage = (message, to) => {
    if (message.kind === "reports" && to === site) received.push(...message.reports.map(({ health }) => health));
  };
  site.health = healthWith(condition("disk-full"));
  await site.service.exchange();
  expect(new Set(received)).toEqual(new Set([undefined]));
});

test("a site receives not_administrator when it tries to change the areas of an unknown member", async () => {
  const { site } = await chain();
  await expect(site.service.setAreas("other-shop", { reads: ["all"] })).rejects.toMatchObject({
    code: "not_administrator",
  });
});

test("an oversized health report keeps its most severe conditions, and counts the omitted ones", () => {
  const conditions = Array.from({ length: 100 }, (_, index) => condition(`c${index}`, "😀".repeat(1_000)));
  const warnings = [{ event: "partner_failed", ageMs: 1, count: 1, message: "x".repeat(10_000) }];
  const bytes = encodeHealth({ ...healthWith(...conditions), warnings });
  expect(bytes.length).toBeLessThanOrEqual(HEALTH_BYTES_MAX);
  const read = healthField.read(bytes);
  expect(read?.conditions[0]?.code).toBe("c0");
  expect((read?.conditions.length ?? 0) + (read?.omittedConditions ?? 0)).toBe(100);
});

test("control characters in a report are replaced, and a report that cannot be read is ignored", () => {
  const read = healthField.read(encodeHealth(healthWith(condition('a"}\n', "one\u001b[2J\ntwo\u202e"))));
  expect(read?.conditions).toMatchObject([{ code: "a___", message: "one [2J two " }]);
  for (const value of [new Uint8Array(HEALTH_BYTES_MAX + 1), Uint8Array.of(0xc1), encodeValue([1]), "text"])
    expect(healthField.read(value)).toBeUndefined();
});

const pause = (site: ServiceNode, hub: ServiceNode): void => {
  site.isLinked = false;
  site.links = [{ origin: hub.origin, state: "paused", lagSeconds: undefined }];
  site.health = healthWith(condition("paused"));
};

test("a site with an unchanged failure reports every few minutes, and reports a change at once", async () => {
  const { a, site } = await chain();
  pause(site, a);
  for (let round = 0; round < 4 * ROUNDS_PER_VISIT; round += 1) {
    if (round === 3 * ROUNDS_PER_VISIT) site.dialled.length = 0;
    await site.service.exchange({ mayBackOff: true });
  }
  expect(site.dialled).toContain(a.origin);
  expect(site.dialled.length).toBeLessThan(7);
  site.health = healthWith(condition("disk-full"));
  await site.service.exchange({ mayBackOff: true });
  expect(codesAt(a)).toEqual(["disk-full"]);
});

test("every hub counts the reports of a paused site as contact", async () => {
  const { a, b, network, site } = await chain();
  pause(site, a);
  network.nowMs += DAY_MS;
  await site.service.exchange();
  await b.service.exchange();
  for (const hub of [a, b])
    expect(hub.service.member("shop").contact).toMatchObject({
      isStalled: true,
      lastSeenAtMs: expect.closeTo(network.nowMs, -2),
    });
  network.nowMs += DAY_MS;
  expect(a.service.member("shop").contact?.isStalled).toBeUndefined();
});

test("every hub lists a cloned disk as a condition of the site, until the clone is gone", async () => {
  const { a, b, network, site } = await chain();
  const clone = network.caller("shop");
  Object.assign(clone, { kept: site.kept, certificate: site.certificate, follows: a.origin }).start();
  site.isLinked = false;
  site.health = healthWith();
  for (const node of [clone, site, b]) await node.service.exchange();
  for (const hub of [a, b]) expect(hub.service.member("shop").report?.worst).toBe("copied-disk");
  network.nowMs += DAY_MS;
  await site.service.exchange();
  expect(codesAt(a)).toEqual([]);
});
