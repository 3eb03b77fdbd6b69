// Restores sites and hubs on empty disks, with and without their identities.
import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { followRemedy } from "../remedies/follow-remedy.js";
import { createKey } from "../testing/age-key.js";
import { problemsOf, startApplication, startEmbeddedShop } from "../testing/application-node.js";
import { eventually } from "../testing/eventually.js";
import type { TestNode } from "../testing/node.js";
import { createCaller, createNode } from "../testing/nodes.js";
import { holdsItsPart, shopToken, startShop } from "../testing/sites.js";

const WARNING = "identity was not restored";

const startChain = async () => {
  const hub = await createNode();
  await hub.start();
  return { hub, shop: await startShop(hub, "shop-1") };
};

const loseDisk = async (node: TestNode): Promise<void> => {
  await node.stop();
  rmSync(join(node.directory, "data"), { recursive: true });
};

const arrives = (uuid: string, at: TestNode): Promise<boolean> => eventually(() => at.has(uuid), Boolean, 30_000);

it("a site without its identity says so, and the printed remedy delivers all its sales once", async () => {
  const { hub, shop } = await startChain();
  await hub.pause(shop);
  const sales = [await shop.put({ title: "unsent in the backup" })];
  await shop.json("backup", "copy");
  await loseDisk(shop);
  await hub.resume(shop);
  expect((await shop.run("restore", "copy")).stderr).toContain(WARNING);
  await shop.start();
  sales.push(await shop.put({ title: "meanwhile" }));
  expect(await problemsOf(shop)).toEqual(["identity-missing"]);

  const remedy = (await shop.status()).conditions?.[0]?.remedies ?? [];
  await followRemedy(remedy, 0, { node: shop, others: [hub], words: { "ITS-FORMER-NAME": shop.origin } });
  for (const sale of sales) await arrives(sale, hub);
  await holdsItsPart(shop, hub);
  expect(await problemsOf(shop)).not.toContain("identity-missing");
  expect(await problemsOf(hub)).not.toContain("writes-waiting");
});

it("an embedded site warns at every start until it has joined again", async () => {
  const { node: hub } = await startApplication(await createNode());
  const { directory, getDb, node } = await startEmbeddedShop(hub, "shop-1");
  await node.json("backup", "copy", "-c", "data");
  await getDb.close();
  rmSync(directory, { recursive: true });
  expect((await node.run("restore", "copy", "-c", "data")).stderr).toContain(WARNING);
  const first = await startApplication(node);
  const sale = await first.db.kinds.sale.create({ title: "meanwhile" });
  await first.getDb.close();
  const second = await startApplication(node);
  await hub.json("members", "remove", "shop-1", "-c", "data");
  await second.members.join(await shopToken(hub, "shop-1"));
  await arrives(sale, hub);
  await second.getDb.close();
  const starts = [first, second, await startApplication(node)];
  expect(starts.map(({ warnings }) => warnings.includes("identity_missing"))).toEqual([true, true, false]);
});

it("the only hub says that it lacks its identity, and can take it from an older backup", async () => {
  const { hub, shop } = await startChain();
  await hub.json("backup", "first-day", "--with-identity");
  const price = await hub.put({ title: "only at headquarters" });
  await hub.json("backup", "newest");
  await loseDisk(hub);
  expect((await hub.run("restore", "newest")).stderr).toContain(WARNING);
  await hub.start();
  await hub.restart();
  expect(hub.lastWords).toContain("identity_missing");
  expect(await problemsOf(hub)).toEqual(["identity-missing"]);

  await hub.stop();
  await hub.json("restore", "first-day", "--with-identity");
  expect((await hub.run("restore", "newest")).stderr).not.toContain(WARNING);
  await hub.start();
  await arrives(await shop.put({ title: "afterwards" }), hub);
  expect(await hub.has(price)).toBe(true);
});

it("a single node is not told to join, even after several restores", async () => {
  const node = await createNode();
  await node.start();
  for (const file of ["first", "second"]) {
    await node.put({ title: file });
    await node.json("backup", file);
    await loseDisk(node);
    expect((await node.run("restore", file)).stderr).not.toContain(WARNING);
    await node.start();
    expect(await problemsOf(node)).toEqual([]);
  }
});

it("rebuilds an embedded headquarters from its scheduled, encrypted backup, without a data directory", async () => {
  const node = await createNode();
  const key = createKey(node, "key");
  const backup = { directory: node.directory, withIdentity: true, recipients: [key.recipient] };
  const list = (): string[] => readdirSync(backup.directory).filter((name) => name.endsWith(".age"));
  const { db, directory, getDb } = await startApplication(node, { backup });
  await db.kinds.product.create({ title: "first day" });
  await eventually(list, ({ length }) => length === 1);
  const shop = await startShop(node, "shop-1");
  const newest = await db.kinds.product.create({ title: "newest" });
  // The first backup predates the cluster, so another is due at the next check.
  await getDb.close();
  await startApplication(node, { backup });
  const [, file = ""] = await eventually(list, ({ length }) => length === 2, 30_000);
  await getDb.close();
  rmSync(directory, { recursive: true });

  await node.json("restore", file, "--key-file", key.file, "--with-identity", "-c", "data");
  await startApplication(node);
  expect(await node.has(newest)).toBe(true);
  await arrives(await shop.put({ kind: "sale", title: "afterwards" }), node);
});

it("names the members, areas and tokens that a restore with the identity brings back", async () => {
  const { hub } = await startChain();
  await hub.json("token", "create", "local", "--scope", "read");
  await hub.json("token", "create", "shared", "--scope", "write", "--everywhere");
  await hub.json("backup", "copy", "--with-identity");
  await loseDisk(hub);
  expect((await hub.run("restore", "copy", "--with-identity")).stderr).toContain(
    "  site shop-1: reads all, shop-1; writes shop-1\n  token local: read\n  token shared: write\n",
  );
});

it("reports two sites with one identity, and loses the sales of neither", { timeout: 240_000 }, async () => {
  const { hub, shop } = await startChain();
  const spare = await createCaller("shop-1");
  await spare.writeConfig(await shop.config());
  await shop.json("backup", join(spare.directory, "copy"), "--with-identity");
  await spare.json("restore", "copy", "--with-identity");
  await spare.start();
  const sales = [await shop.put({ title: "former" }), await spare.put({ title: "spare" })];
  await eventually(
    () => problemsOf(hub),
    (codes) => codes.includes("copied-disk"),
  );
  await eventually(
    () => hub.status(),
    ({ partners }) => partners[0]?.state === "supply-only",
    30_000,
  );
  const heldBack = await shop.put({ title: "while the hub pulls from neither" });
  await spare.stop();
  // The hub pulls again in its first round after a minute without a sign of the clone.
  await eventually(() => hub.has(heldBack), Boolean, 120_000);
  await arrives(sales[0] as string, hub);
  await shop.stop();
  await spare.start();
  await arrives(sales[1] as string, hub);
});

it("a restored hub is not ready while the former machine still answers at its origin", async () => {
  const { hub, shop } = await startChain();
  const spare = await createNode();
  await spare.editConfig((text) => text.replace(`"${spare.origin}"`, `"${hub.origin}"`));
  await hub.json("backup", join(spare.directory, "copy"), "--with-identity");
  await spare.json("restore", "copy", "--with-identity");
  await spare.start();
  await eventually(
    () => spare.status(),
    ({ conditions = [] }) =>
      conditions.some(({ code, severity }) => code === "membership-copied" && severity === "unready"),
    30_000,
  );
  await arrives(await shop.put({ title: "afterwards" }), hub);
});
