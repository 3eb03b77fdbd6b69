import { readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { CLUSTER_RELEASES, EARLY_RELEASES, sampleOf } from "../released/releases.js";
import { CLI } from "../testing/command.js";
import { eventually } from "../testing/eventually.js";
import { converge, type TestNode } from "../testing/node.js";
import { createCaller, createNode, createPair } from "../testing/nodes.js";
import { commandLineOf, unpackProgram } from "../testing/released-program.js";
import { holdsItsPart, shopToken, startShop } from "../testing/sites.js";

const arrives = (uuid: string, at: TestNode): Promise<unknown> => eventually(() => at.has(uuid), Boolean);

describe.each(sampleOf(EARLY_RELEASES))("a node running release %s in a cluster with sites", (release) => {
  const hasMembers = release !== "06b3216";
  let directory: string;
  let program: string;

  beforeAll(async () => {
    directory = await unpackProgram(release);
    program = commandLineOf(directory);
  });

  afterAll(() => rm(directory, { recursive: true }));

  it("an older node does not see the sites as members, but exchanges data with them through a newer node", async () => {
    const [released, hq] = await createPair();
    released.program = program;
    if (!hasMembers) {
      await released.addPartner(hq, { automaticRefresh: true });
      await hq.addPartner(released);
    }
    await Promise.all([released.start(), hq.start()]);
    const shop = await startShop(hq, "shop-1");
    if (hasMembers) {
      const refused = await released.run("join", await shopToken(hq, "shop-2"));
      expect(refused.stderr).toContain("version cannot act as a site");
      const { token } = await hq.json<{ token: string }>("invite");
      expect(await released.run("join", token)).toMatchObject({ exitCode: 0 });
    }
    const order = await shop.put({ title: "order" });
    const given = await shop.put({ title: "given away" });
    await shop.patch(given, { area: "shop-9" });
    await arrives(order, released);
    await released.patch(order, { title: "paid" });
    await released.put({ title: "salaries" });
    await arrives(await released.put({ title: "tea", area: "all" }), shop);

    await released.restart();
    await hq.stop();
    const meanwhile = await shop.put({ title: "while its whole node is gone" });
    await shop.linkIs(hq, "unreachable");
    await hq.start();
    for (const uuid of [given, meanwhile]) await arrives(uuid, released);
    await converge(released, hq);
    await holdsItsPart(shop, released);
    expect((await released.status()).totals.liveEntries).toBe(5);
    // Stopping headquarters can interrupt one of its handshakes. A site would be refused for its certificate instead.
    const { refusedConnections } = await released.linkIs(hq, "in-sync");
    expect(refusedConnections.filter(({ code }) => code !== "connection_lost")).toEqual([]);
    if (hasMembers) expect((await released.run("members", "--json")).stdout).not.toContain("shop-1");
  });

  it.runIf(hasMembers)(
    "an older node can start with membership files that list sites, but does not accept those sites",
    async () => {
      const hq = await createNode();
      await hq.start();
      const shop = await startShop(hq, "shop-1");
      await hq.stop();
      const before = await readFile(join(hq.directory, "data/membership.json"), "utf8");
      // Use in-memory storage, because this test does not cover whether the older release can open this version's
      // database.
      await hq.editConfig((text) => `${text}\n[storage]\ntype = "memory"\n`);
      hq.program = program;
      await hq.start();
      const { token } = await hq.json<{ token: string }>("invite");
      expect(await (await createNode()).run("join", token)).toMatchObject({ exitCode: 0 });
      expect(await readFile(join(hq.directory, "data/membership.json"), "utf8")).not.toBe(before);
      await shop.linkIs(hq, "certificate-refused");
      const meanwhile = await shop.put({ title: "while it waits" });

      await hq.stop();
      await hq.editConfig((text) => text.replace('[storage]\ntype = "memory"\n', ""));
      hq.program = CLI;
      await hq.start();
      await arrives(meanwhile, hq);
    },
  );
});

describe.each(sampleOf(CLUSTER_RELEASES))("a rolling upgrade from %s", (release) => {
  let directory: string;

  beforeAll(async () => {
    directory = await unpackProgram(release);
  });

  afterAll(() => rm(directory, { recursive: true }));

  it.each(["the full node", "the site and the outbound-only node"])(
    "replicates entries and the schema after upgrading only %s",
    async (upgraded) => {
      const [hq, shop, laptop] = [await createNode(), await createCaller("shop"), await createCaller("laptop")];
      for (const node of upgraded === "the full node" ? [shop, laptop] : [hq]) node.program = commandLineOf(directory);
      await hq.start();
      const { token } = await hq.json<{ token: string }>("invite", "--name", "laptop");
      expect(await laptop.run("join", token)).toMatchObject({ exitCode: 0 });
      expect(await shop.run("join", await shopToken(hq, "shop"))).toMatchObject({ exitCode: 0 });
      await Promise.all([shop.start(), laptop.start()]);

      expect(await hq.run("rules", "set", "price", "type=number")).toMatchObject({ exitCode: 0 });
      const salaries = await laptop.put({ title: "salaries" });
      await arrives(await laptop.put({ title: "tea", area: "all" }), shop);
      await arrives(await shop.put({ title: "order" }), laptop);
      await holdsItsPart(shop, hq);
      expect(await shop.has(salaries)).toBe(false);
      for (const node of [shop, laptop]) {
        await expect.poll(async () => (await node.run("rules")).stdout).toContain("type=number");
        await expect(node.put({ price: "cheap" })).rejects.toThrow(/price/);
      }
    },
  );
});
