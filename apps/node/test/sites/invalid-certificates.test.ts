import { expect, it } from "vitest";
import { agedCertificate, LIFETIME_MS } from "../remedies/site-certificate-situations.js";
import { MovableClock } from "../testing/clock-shift.js";
import { eventually } from "../testing/eventually.js";
import { createNode } from "../testing/nodes.js";
import { joinShop, siteIs } from "../testing/sites.js";

const DAY_MS = 86_400_000;
const AGES_MS = { expired: LIFETIME_MS + DAY_MS, "not yet valid": -DAY_MS, valid: 0 };

it.each([
  ["expired", "valid"],
  ["not yet valid", "valid"],
  ["valid", "expired"],
  ["expired", "expired"],
] as const)("a sale arrives if the shop's certificate is %s and the hub's is %s", async (ofShop, ofHub) => {
  const hub = await createNode();
  await hub.start();
  const shop = await joinShop(hub, "north");
  await hub.stop();
  if (ofHub !== "valid") await agedCertificate(AGES_MS[ofHub])(hub);
  if (ofShop !== "valid") await agedCertificate(AGES_MS[ofShop])(shop);
  await hub.start();
  await shop.start();
  const sale = await shop.put({ item: "first sale of the season" });
  await eventually(() => hub.has(sale), Boolean);
});

it("a shop keeps its certificate if only its own clock says that the certificate has expired", async () => {
  const hub = await createNode();
  await hub.start();
  const shop = await joinShop(hub, "north");
  const certificate = await shop.certificate();
  const clock = new MovableClock((2 * LIFETIME_MS) / 1_000);
  shop.clock = clock;
  await shop.start();
  await shop.daemon.logged("certificate_renewal_begun");
  expect((await clock.run(() => shop.run("status"))).stdout).toContain("as soon as a partner accepts it");
  await shop.stop();
  clock.secondsAhead = 0;
  await shop.start();
  await siteIs(hub, "north", ({ isOnline }) => isOnline);
  expect(await shop.certificate()).toBe(certificate);
});
