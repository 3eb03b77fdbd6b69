import { expect, it } from "vitest";
import { eventually } from "../testing/eventually.js";
import { siteIs, startHeadquarters, startShop } from "../testing/sites.js";

it("a hub switches to its new certificate without the other hub's site, which can still fail over to it", async () => {
  const [a, b] = await startHeadquarters();
  const shop = await startShop(a, "shop-1");
  const [hub, other] = (await shop.status()).site?.follows === a.origin ? [a, b] : [b, a];
  await siteIs(other, "shop-1", ({ follows }) => follows === hub.origin);
  await shop.stop();

  await other.json("renew-replication-certificate");
  expect(await other.daemon.logged("certificate_renewed")).toMatchObject({ why: "all-have-it", without: ["shop-1"] });

  await hub.stop();
  await shop.start();
  const order = await shop.put({ title: "order" });
  await eventually(() => other.has(order), Boolean, 60_000);
  // The site sends its order while it is still copying from its new hub.
  const status = await eventually(
    () => shop.status(),
    ({ site }) => site?.follows !== hub.origin,
  );
  expect(status.site?.follows).toBe(other.origin);
});
