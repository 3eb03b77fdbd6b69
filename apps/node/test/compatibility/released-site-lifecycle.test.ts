import { cp, readdir, readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import type { MembersAnswer } from "@concordat/daemon";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { CLUSTER_RELEASES, sampleOf } from "../released/releases.js";
import { CLI } from "../testing/command.js";
import { eventually } from "../testing/eventually.js";
import type { TestNode } from "../testing/node.js";
import { createCaller, createNode } from "../testing/nodes.js";
import { commandLineOf, unpackProgram } from "../testing/released-program.js";
import { holdsItsPart, shopToken } from "../testing/sites.js";

/**
 * A site running an older release exchanges membership statements every ten seconds, and may need several exchanges.
 */
const MEMBERSHIP_DEADLINE_MS = 90_000;

const arrives = (uuid: string, at: TestNode) => eventually(() => at.has(uuid), Boolean, MEMBERSHIP_DEADLINE_MS);

describe.each(sampleOf(CLUSTER_RELEASES))("the site lifecycle in a cluster with release %s", (release) => {
  let directory: string;

  beforeAll(async () => {
    directory = await unpackProgram(release);
  });

  afterAll(() => rm(directory, { recursive: true }));

  const startChain = async (released: "hub" | "shop") => {
    const chain = { hub: await createNode(), shop: await createCaller("shop") };
    chain[released].program = commandLineOf(directory);
    await chain.hub.start();
    await chain.shop.json("join", await shopToken(chain.hub, "shop"));
    await chain.shop.start();
    return chain;
  };

  /** Stops a node and copies its files. Returns a function that restores the files, to simulate a disk rollback. */
  const snapshot = async (node: TestNode) => {
    const [data, copy] = [join(node.directory, "data"), join(node.directory, "snapshot")];
    await node.stop();
    await cp(data, copy, { recursive: true });
    await node.start();
    return async () => {
      await node.stop();
      await rm(data, { recursive: true });
      await cp(copy, data, { recursive: true });
    };
  };

  it.each([
    { released: "shop", rolledBack: "hub" },
    { released: "hub", rolledBack: "shop" },
  ] as const)("an older $released resends the orders that the $rolledBack lost in a rollback", async (roles) => {
    const chain = await startChain(roles.released);
    const { hub, shop } = chain;
    const before = await shop.put({ title: "before the snapshot" });
    await arrives(before, hub);
    const rollBack = await snapshot(chain[roles.rolledBack]);
    const lost = await shop.put({ title: "after the snapshot" });
    await arrives(lost, hub);

    // The rolled-back node writes before it reconnects to its partner.
    await chain[roles.released].stop();
    await rollBack();
    await chain[roles.rolledBack].start();
    const after = await chain[roles.rolledBack].put({ title: "after the rollback", area: "shop" });
    await chain[roles.released].start();

    for (const uuid of [before, lost, after]) await Promise.all([arrives(uuid, hub), arrives(uuid, shop)]);
    await holdsItsPart(shop, hub);
  });

  it("a restored hub recovers an entry that it and two older sites wrote, without an operator", async () => {
    const hub = await createNode();
    await hub.start();
    const shops = [await createCaller("north"), await createCaller("south")];
    for (const shop of shops) {
      shop.program = commandLineOf(directory);
      const areas = ["--reads", "shared", "--writes", "shared"];
      await shop.json("join", (await hub.json<{ token: string }>("invite", "--name", shop.origin, ...areas)).token);
      await shop.start();
    }
    const backup = join(hub.directory, "hub.backup");
    await hub.json("backup", backup);
    const uuid = await hub.put({ area: "shared" });
    for (const shop of shops) {
      await arrives(uuid, shop);
      await shop.patch(uuid, { [shop.origin]: true });
    }
    const hasAllWrites = async (node: TestNode): Promise<boolean> =>
      (await node.has(uuid)) && Object.keys((await node.entry(uuid)).attributes).length === 3;
    for (const shop of shops) await eventually(() => hasAllWrites(shop), Boolean);

    await hub.stop();
    await hub.json("restore", backup, "--discard-local-changes");
    await hub.start();

    await eventually(() => hasAllWrites(hub), Boolean, MEMBERSHIP_DEADLINE_MS);
    for (const shop of shops) await arrives(await shop.put({ title: "after the restore" }), hub);
    expect(await hub.ask("GET", "/v1/conflicts")).toMatchObject({ conflicts: [] });
  });

  it("a retired site on an older release delivers its writes, erases its files and leaves", async () => {
    const { hub, shop } = await startChain("shop");
    await hub.stop();
    const order = await shop.put({ title: "written offline" });
    await shop.stop();
    await hub.start();

    await hub.json("members", "retire", "shop");
    await shop.start();
    await arrives(order, hub);
    await eventually(
      () => shop.has(order),
      (isHeld) => !isHeld,
      MEMBERSHIP_DEADLINE_MS,
    );
    await expect(shop.put({ title: "too late" })).rejects.toThrow();
    const members = async () => (await hub.json<MembersAnswer>("members")).members;

    // Version 0.4 does not know how to leave, so such a site completes its retirement only once it is upgraded.
    if (release === "700e82c") {
      expect(await members()).toHaveLength(2);
      await shop.stop();
      shop.program = CLI;
      await shop.start();
    }
    await shop.daemon.logged("site_retired");
    expect(await members()).toHaveLength(1);
    const data = join(shop.directory, "data");
    for (const name of (await readdir(data)).filter((one) => one.startsWith("db-")))
      expect((await readFile(join(data, name))).includes("written offline"), name).toBe(false);
  });

  it("an older site reconnects to a full node that was rebuilt from a backup with the same identity", async () => {
    const { hub, shop } = await startChain("shop");
    await hub.json("backup", "hq.backup", "--with-identity");
    const order = await shop.put({ title: "after the backup" });
    await arrives(order, hub);
    await hub.stop();
    await rm(join(hub.directory, "data"), { recursive: true });

    await hub.json("restore", "hq.backup", "--with-identity");
    await hub.start();
    await arrives(order, hub);
    await holdsItsPart(shop, hub);
  });

  it("a site counts its unsent writes while its older full node is offline", async () => {
    const { hub, shop } = await startChain("hub");
    await hub.stop();
    for (const order of [1, 2]) await shop.put({ order });
    expect(await shop.ask("GET", "/v1/unsent")).toMatchObject({ isSent: false, entries: 2 });

    await hub.start();
    expect(await shop.json("unsent", "--wait", "1m")).toEqual({ isSent: true, entries: 0 });
  });
});
