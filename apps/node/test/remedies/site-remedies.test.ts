// Triggers every possible site condition on a shop, reads the remedy at headquarters, and follows the remedy.
import type { MemberJson } from "@concordat/daemon";
import { CONDITION_KINDS, type ConditionJson, type SiteHealthJson } from "@concordat/http-api/json";
import { beforeEach, expect, it } from "vitest";
import { eventually } from "../testing/eventually.js";
import { fetchOnce } from "../testing/http.js";
import { holdsItsPart, siteIs } from "../testing/sites.js";
import { findingsOf, followRemedy } from "./follow-remedy.js";
import {
  advanceChainClock,
  type Chain,
  conditionAt,
  hurry,
  installChainClock,
  type SiteSituation,
  startChain,
  watchMemberships,
} from "./site-situation.js";
import { SITE_SITUATIONS } from "./site-situations.js";

beforeEach(() => {
  installChainClock();
  watchMemberships();
});

type Shown = Pick<SiteHealthJson["conditions"][number], "code" | "message" | "severity"> &
  Pick<ConditionJson, "remedies">;

const shownAtHeadquarters = async (situation: SiteSituation, code: string): Promise<Shown | undefined> => {
  const { headquarters, isFoundAtHeadquarters, shop } = situation;
  hurry(shop);
  const conditions: readonly Shown[] | undefined = isFoundAtHeadquarters
    ? (await headquarters.status()).conditions
    : (await siteIs(headquarters, shop.origin, () => true)).health?.conditions;
  return conditions?.find((one) => one.code === code);
};

/**
 * Advances the clock until headquarters shows the condition. Time has to pass because a site reports a transient
 * condition only after 15 seconds, and sites are considered online for a minute after their hub stops.
 */
const appearsAtHeadquarters = async (situation: SiteSituation, code: string): Promise<Shown> => {
  await eventually(() => conditionAt(situation.shop, code), Boolean);
  let advances = 0;
  const look = async (): Promise<Shown | undefined> => {
    const shown = await shownAtHeadquarters(situation, code);
    if (shown === undefined && advances < 10 && !situation.shop.isProcess) advanceChainClock(10_000);
    advances += 1;
    return shown;
  };
  return (await eventually(look, Boolean)) as Shown;
};

const expectAlarm = async ({ headquarters, shop }: Chain): Promise<void> => {
  expect((await headquarters.status()).conditions).toContainEqual(
    expect.objectContaining({ partner: shop.origin, severity: "degraded" }),
  );
  const { members } = await headquarters.ask<{ members: MemberJson[] }>("GET", "/v1/admin/members");
  expect(members.find(({ isSelf }) => isSelf)?.report?.worst).not.toBe("site-trouble");
  const { body } = await fetchOnce({ socketPath: headquarters.socketPath, path: "/metrics" });
  expect(body).toMatch(/^concordat_site_problems\{.*site="shop-1",code="[a-z-]+"\} [1-9]/m);
};

/** The full nodes report missing backups themselves, so the same report from a site does not raise a second alarm. */
const isAlarming = (code: string): boolean =>
  code !== "backup-missing" && CONDITION_KINDS[code as keyof typeof CONDITION_KINDS].degrades;

/** The suite runs one case of each type, and `npm run campaign conditions` runs them all. */
const SAMPLE = ["disk-full", "clock-skew", "certificate-not-pinned", "read-only"];

const cases = Object.entries(SITE_SITUATIONS)
  .flatMap(([code, plant]) => (typeof plant === "string" ? [] : [[code, plant] as const]))
  .filter(([code]) => process.env.CONCORDAT_SITE_CONDITIONS === "all" || SAMPLE.includes(code));

it.for(cases)(
  "headquarters reports a problem at a site, and the suggested remedy fixes it: %s",
  async ([code, plant], { skip }) => {
    const situation = await plant();
    if (situation === undefined) return skip("This problem cannot be set up on this machine.");
    const { headquarters, hub, isFoundAtHeadquarters, others = [], shop, way = 0 } = situation;
    const { remedies = [], severity } = await appearsAtHeadquarters(situation, code);
    if (!isFoundAtHeadquarters) {
      expect((await headquarters.run("members", "show", shop.origin)).stdout).toContain(`\n  ${code}\n`);
      expect(severity !== "note", "whether it needs attention").toBe(isAlarming(code));
      if (severity !== "note") await expectAlarm(situation);
    }

    expect(remedies[way]?.steps.length).toBeGreaterThan(0);
    await situation.beforeRemedy?.();
    await followRemedy(remedies, way, {
      ...situation,
      node: headquarters,
      others: [shop, hub, headquarters, ...others],
    });
    await situation.afterRemedy?.();
    await eventually(
      () => conditionAt(shop, code),
      (condition) => condition === undefined,
    );
    await eventually(
      () => shownAtHeadquarters(situation, code),
      (shown) => shown === undefined,
    );
    if (!isFoundAtHeadquarters) {
      await eventually(
        () => shop.status(),
        ({ partners }) => partners.some(({ state }) => state === "in-sync"),
      );
      const sale = await shop.put({ title: "afterwards" });
      await eventually(() => hub.has(sale), Boolean);
      await holdsItsPart(shop, hub);
    }
    await situation.release?.();
  },
);

it.each(["remove", "retire"])(
  "after `members %s`, following the printed remedy lets the shop rejoin and write again",
  async (act) => {
    const { hub, shop } = await startChain();
    await hub.json("members", act, shop.origin);
    await eventually(() => conditionAt(shop, "membership-ended"), Boolean);
    const findings = (await findingsOf(shop)).filter(({ code }) => code !== "disk-low");
    expect(findings.map(({ code }) => code)).toEqual(["membership-ended"]);
    await expect(shop.put({ title: "too late" })).rejects.toThrow(/status 403: .*no longer a member of its cluster/);

    await followRemedy(findings[0]?.remedies ?? [], 0, { node: shop, others: [hub], words: { AREAS: shop.origin } });
    const sale = await shop.put({ title: "afterwards" });
    await eventually(() => hub.has(sale), Boolean);
  },
);

it("a problem at a site makes status exit with 6 on the hub, but the hub's probes and upgrade check still pass", async () => {
  const chain = await startChain();
  const { hub, shop } = chain;
  await hub.json("backup", "before-upgrade.concordat");
  await shop.editConfig((text) => `${text}\n[attributes.receipt]\nunique = true\n`);
  await shop.restart();
  await appearsAtHeadquarters(chain, "site-schema-differs");
  // A problem at one shop must not make the load balancer drop the hub.
  for (const path of ["/livez", "/readyz"])
    expect((await fetchOnce({ socketPath: hub.socketPath, path })).status, path).toBe(200);
  expect(await hub.run("status")).toMatchObject({ exitCode: 6 });
  expect(await hub.run("doctor")).toMatchObject({ exitCode: 6 });
  expect(await hub.run("doctor", "--upgrade")).toMatchObject({
    exitCode: 0,
    stdout: expect.stringMatching(/^Ready to upgrade.*site-trouble/s),
  });
});

it("site_partner_metrics omits per-site partner metrics, and keeps the metrics for full nodes and the fleet", async () => {
  const { headquarters, hub } = await startChain({ hasTwoHubs: true });
  const metrics = async () => (await fetchOnce({ socketPath: hub.socketPath, path: "/metrics" })).body;
  expect(await metrics()).toContain('concordat_partner_healthy{partner="shop-1"}');
  await hub.editConfig((text) => `${text}\n[api]\nsite_partner_metrics = false\n`);
  await hub.reload();
  expect(await metrics()).not.toMatch(/^concordat_partner_.*shop-1/m);
  expect(await metrics()).toContain(`concordat_partner_healthy{partner="${headquarters.origin}"}`);
  expect(await metrics()).toMatch(/^concordat_site_disk_free_bytes\{.*shop-1/m);
});
