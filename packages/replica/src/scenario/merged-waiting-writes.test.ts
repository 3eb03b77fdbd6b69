import { expect, test } from "vitest";
import { goBack, photographDiskAlone } from "../testing/disks.js";
import { admit, follow, give } from "../testing/sites.js";
import { closeAll, heal, pullOnce, type TestNode, testNode, topology } from "../testing/test-topology.js";

test("a waiting write reaches the other hub if it is merged after its site has lost it", async () => {
  const [other, hub, lost] = (await topology(["other", "hub", "lost"])) as [TestNode, TestNode, TestNode];
  let site = await testNode("north");
  const product = await other.replica.create({ area: "all" });
  await heal([other, hub, lost]);
  for (const node of [other, hub, lost]) admit(node, [site]);
  await follow(site, hub);
  await give(site, hub);
  const disk = await photographDiskAlone(site);

  // The site may only read the product, so the lost hub's write has to wait.
  await pullOnce(lost, hub);
  await lost.replica.modify(product, { title: "Tea" });
  await follow(site, lost);
  await site.replica.create({ area: "north" });
  await follow(site, hub);
  await give(site, hub);
  expect((await hub.replica.conflicts()).conflicts).toMatchObject([{ kind: "waiting" }]);

  site = await goBack(site, disk);
  for (const node of [other, hub]) admit(node, [site], () => ({ reads: ["all", "north"], writes: ["all", "north"] }));
  await follow(site, hub);
  await heal([other, hub]);
  await site.replica.modify(product, { cents: 280 });
  await give(site, hub);
  await follow(site, other);
  await give(site, other);

  await pullOnce(other, hub);
  for (const { replica } of [hub, other])
    expect((await replica.get(product))?.attributes).toEqual({ area: "all", title: "Tea", cents: 280 });
  await closeAll([other, hub, lost, site]);
});
