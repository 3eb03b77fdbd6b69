/* A hub does not restamp the changes that a site may have. See packages/replica/src/lineage/README.md. */

import { expect, onTestFinished, test } from "vitest";
import { admit, follow, give } from "../testing/sites.js";
import { closeAll, expectSound, restart, type TestNode, testNode } from "../testing/test-topology.js";

const HOUR_MICROS = 3_600_000_000;

const openHub = async (): Promise<Record<"hub" | "north" | "south", TestNode>> => {
  const nodes = [await testNode("hub"), await testNode("north"), await testNode("south")] as const;
  const [hub, north, south] = nodes;
  onTestFinished(async () => {
    await expectSound(nodes);
    await closeAll(nodes);
  });
  await hub.replica.create({ area: "all", name: "Tea" });
  admit(hub, [north, south]);
  for (const site of [north, south]) await follow(site, hub);
  for (const { clock } of nodes) clock.micros += 3 * HOUR_MICROS;
  return { hub, north, south };
};

/** Lets the hub learn the site's clock. The pull itself fails while the clocks or the timestamps disagree. */
const contact = (site: TestNode, hub: TestNode): Promise<unknown> => follow(site, hub).catch(() => undefined);

test.each(["running", "stopped"])(
  "a site's edit arrives after the clock of a %s hub has stepped back",
  async (state) => {
    const { hub, north, south } = await openHub();
    const order = await hub.replica.create({ area: "north", status: "open" });
    await follow(north, hub);
    await north.replica.modify(order, { status: "paid" });
    const servers = [hub.replica.serverUuid, north.replica.serverUuid];
    hub.clock.micros -= HOUR_MICROS;
    if (state === "stopped") await restart(hub);
    admit(hub, [north, south]);
    await contact(north, hub);
    expect(hub.replica.status().stampedAhead?.message).toContain("the site repl://north");

    hub.clock.micros += HOUR_MICROS;
    await follow(north, hub);
    await give(north, hub);
    expect((await hub.replica.get(order))?.attributes.status).toBe("paid");
    expect([hub.replica.serverUuid, north.replica.serverUuid]).toEqual(servers);
  },
);

/** Opens a hub that has created an entry while its clock was ahead. The clock of `north` is still ahead. */
const openHubWithSiteAhead = async () => {
  const { hub, north, south } = await openHub();
  hub.clock.micros += HOUR_MICROS;
  const coffee = await hub.replica.create({ area: "all", name: "Coffee" });
  hub.clock.micros -= HOUR_MICROS;
  north.clock.micros += 2 * HOUR_MICROS;
  return { hub, north, south, coffee };
};

test.each(["corrected", "removed"])(
  "a hub names the site whose clock blocks restamping, until it is %s",
  async (remedy) => {
    const { hub, north, south, coffee } = await openHubWithSiteAhead();
    await give(north, hub).catch(() => undefined);
    await contact(south, hub);
    expect(hub.replica.status().stampedAhead).toMatchObject({
      mendedBy: "clocks",
      remedy: expect.stringContaining("correct the clock on the site repl://north."),
    });

    north.clock.micros -= 2 * HOUR_MICROS;
    if (remedy === "removed") admit(hub, [south]);
    else await contact(north, hub);
    await follow(south, hub);
    expect(hub.replica.status().stampedAhead).toBeUndefined();
    expect(await south.replica.get(coffee)).toBeDefined();
  },
);

test("a hub names the site that has accepted its future timestamps, and the remedy works", async () => {
  const { hub, north, south, coffee } = await openHubWithSiteAhead();
  await follow(north, hub);
  north.clock.micros -= 2 * HOUR_MICROS;
  for (const site of [north, south]) await contact(site, hub);
  expect(hub.replica.status().stampedAhead).toMatchObject({
    message: expect.stringContaining("the site repl://north,"),
    remedy: expect.stringContaining('max_clock_skew = "1d"'),
  });

  south.replica.adjust({ clockSkewMaxMs: 86_400_000 });
  await follow(south, hub);
  expect(await south.replica.get(coffee)).toBeDefined();
});
