import { ServerTable } from "@concordat/crdt";
import { expect, onTestFinished, test, vi } from "vitest";
import { reboot } from "../testing/disks.js";
import { addGoneServers } from "../testing/many-servers.js";
import { admit, follow, give, rightsOf } from "../testing/sites.js";
import { closeAll, partner, type TestNode, testNode } from "../testing/test-topology.js";

test.each([1, 100])("a site's write does not visit its former writers (%i sites)", async (count) => {
  const options = { area: "area", writerBudget: false } as const;
  const hub = await testNode("hub", options);
  // A small version vector is sent whole with each request.
  await addGoneServers(hub, 300);
  const sites: TestNode[] = [];
  for (let at = 0; at < count; at += 1) sites.push(await testNode(`s${at}`, options));
  onTestFinished(() => closeAll([hub, ...sites]));
  onTestFinished(() => void vi.restoreAllMocks());
  const [shop, ...others] = sites as [TestNode, ...TestNode[]];
  admit(hub, sites);
  for (const site of sites) await follow(site, hub);
  const sell = async (): Promise<void> => {
    await shop.replica.create({ area: shop.name });
    expect(await shop.replica.waitUntilSent()).toEqual({ kind: "sent" });
  };

  /** Counts how often the two nodes read a writer's UUID in ten writes. */
  const visitsAfter = async (boots: number) => {
    for (let boot = 0; boot < boots; boot += 1) {
      await reboot(shop);
      await shop.replica.create({ area: shop.name });
    }
    admit(hub, others);
    const unlink = hub.replica.addPartner(partner(hub, shop, { site: rightsOf(shop) }));
    shop.replica.setPartners([partner(shop, hub)]);
    await sell();
    // The other sites' rows are now newer than the shop's, and differ from the rows that the shop has.
    for (const site of others) {
      site.clock.advance(1_000);
      await site.replica.create({ area: site.name });
      await give(site, hub);
    }
    for (let sale = 0; sale < 3; sale += 1) await sell();
    const lookups = vi.spyOn(ServerTable.prototype, "at");
    for (let sale = 0; sale < 10; sale += 1) await sell();
    const visits = lookups.mock.calls.length;
    vi.restoreAllMocks();
    unlink();
    return visits;
  };

  const [young, old] = [await visitsAfter(20), await visitsAfter(40)];
  expect(old).toBeLessThan(young * 1.1);
});
