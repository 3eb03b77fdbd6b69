import { channelPair } from "@concordat/protocol";
import type { RefreshOptions, RefreshOutcome, SiteOptions, Uuid } from "@concordat/replica";
import { outcomeOf } from "@concordat/replica/internal";
import { expect, onTestFinished } from "vitest";
import { DAY_MS, Device, SyncWorld, type TestNode, type WorldOptions } from "./sync-world.js";

export const NORTH: SiteOptions = { reads: ["all", "north"], writes: ["north"], gives: [] };

interface MovingOptions {
  readonly replica?: WorldOptions["replica"];
}

/** Starts a hub with the site of the area `north`. The site may not move entries itself. */
export const movingWorld = async ({ replica }: MovingOptions = {}) => {
  const world = new SyncWorld({ replica: { area: "area", ...replica } });
  onTestFinished(async () => {
    const reports = await Promise.all(world.nodes.map(({ db }) => db.verify()));
    await world.close();
    expect(reports.flatMap(({ problems }) => problems)).toEqual([]);
  });
  const hub = await world.addNode();
  await hub.db.kinds.project.create({ area: "all", name: "Maintenance" });
  const site = await world.addNode({ site: NORTH });
  const exchange = async (node = hub): Promise<void> => {
    world.nowMs += 1_000;
    for (const _ of [1, 2]) await world.pull(node, site).then(() => world.pull(site, node));
  };
  /** Lets the site take a new copy, and send what that copy lacks. */
  const follow = (node = hub): Promise<void> => copyWithoutPull(site, node).then(() => exchange(node));
  return {
    world,
    hub,
    site,
    exchange,
    follow,
    /** Adds a second hub, which hears of no later write. */
    addHub: async (): Promise<TestNode> => {
      const node = await world.addNode();
      node.admit(site);
      return node;
    },
    /** Moves a task to `south`. The site learns of the move from a pull or from a new copy. */
    moveAway: async (uuid: Uuid, news: "pull" | "copy" = "pull"): Promise<void> => {
      await exchange();
      await hub.db.kinds.task.modify(uuid, { area: "south" });
      await (news === "pull" ? world.pull(site, hub) : copyWithoutPull(site, hub));
    },
    purgeAfter: async (days: number): Promise<void> => {
      world.nowMs += days * DAY_MS;
      await hub.db.announce();
      await exchange();
      for (const { db } of [hub, site]) await outcomeOf(db.purge());
    },
    setRights: (rights: SiteOptions): void => hub.db.setPartners(hub.sites.map((one) => ({ ...one, site: rights }))),
    openTablet: async () => {
      world.grant("ann", ["north"]);
      const db = await new Device(world, "ann", site).openTab();
      await db.sync();
      return db;
    },
  };
};

/** Like `SyncWorld.copy`, but the link's own connection never opens, so that no pull precedes the copy. */
export const copyWithoutPull = async (
  site: TestNode,
  hub: TestNode,
  options?: RefreshOptions,
): Promise<RefreshOutcome> => {
  let calls = 0;
  const connect = async (signal: AbortSignal) => {
    calls += 1;
    if (calls === 1)
      return new Promise<never>((_, reject) => signal.addEventListener("abort", () => reject(signal.reason)));
    const [near, far] = channelPair({ partners: [hub.origin, site.origin] });
    void hub.db.accept(far);
    return near;
  };
  const remove = site.db.addPartner({ origin: hub.origin, type: "pull", automaticRefresh: false, connect });
  await expect.poll(() => calls, { interval: 1 }).toBe(1);
  return outcomeOf(site.db.refresh({ from: hub.origin, ...options })).finally(remove);
};

/** Returns whether a node's database contains `text`, even in a hidden entry. */
export const stores = async ({ db }: TestNode, text: string): Promise<boolean> => {
  const pieces: Uint8Array[] = [];
  for await (const bytes of db.backup()) pieces.push(bytes.slice());
  return Buffer.concat(pieces).includes(text);
};
