// Follows the procedures of docs/guides/disaster-recovery.md that end in an import, with real sites.
import { readdir, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { eventually } from "../testing/eventually.js";
import { ImportingNode } from "../testing/importing-node.js";
import type { TestNode } from "../testing/node.js";
import { createNode } from "../testing/nodes.js";
import { holdsItsPart, shopToken, startShop } from "../testing/sites.js";

const SCHEMA = "product.stock merge=counter";
const SALE = { stock: { increment: -1 } };

/** Leaves a stopped node with only its configuration, as on a new machine. Returns a node that has the old disk. */
const replaceDisk = async (node: TestNode): Promise<TestNode> => {
  const old = await createNode();
  await rm(join(old.directory, "data"), { recursive: true, force: true });
  await rename(join(node.directory, "data"), join(old.directory, "data"));
  await rm(join(node.directory, "server.toml.member"), { force: true });
  return old;
};

const rejoin = async (shop: TestNode, hub: TestNode, ...flags: string[]): Promise<void> => {
  const { exitCode, stderr } = await shop.run("join", await shopToken(hub, shop.origin), ...flags);
  expect(exitCode, stderr).toBe(0);
  await holdsItsPart(shop, hub);
};

it("headquarters is rebuilt from the exports of its sites, and a late site adds its unsent writes", async () => {
  const { node: lost } = await ImportingNode.start(SCHEMA);
  await lost.put({ kind: "notice", area: "all", name: "Open" });
  const [north, south] = [await startShop(lost, "north"), await startShop(lost, "south")];
  await north.put({ kind: "product", name: "Mate", stock: 5 });
  const tea = await south.put({ kind: "product", name: "Tea", stock: 10 });
  await eventually(() => lost.has(tea), Boolean);
  await holdsItsPart(north, lost);
  await lost.stop();

  await replaceDisk(lost);
  await lost.start();
  await lost.json("schema", "set", ...SCHEMA.split(" "));
  const rebuilt = new ImportingNode(lost);
  for (const shop of [north, south]) await rebuilt.import(await shop.export());
  await south.patch(tea, SALE);
  await south.put({ kind: "product", name: "Cocoa", stock: 1 });
  await south.stop();
  const { stdout: unsent } = await south.run("export", "--unsent");
  expect(await rebuilt.refusal(unsent)).toContain("stock has 9 in the file, but 10 in the database");
  await rebuilt.import(unsent, "--apply-edits");

  await rejoin(north, rebuilt.node, "--discard-local-changes");
  expect(await rebuilt.content()).toMatchObject([
    { name: "Cocoa", area: "south", stock: 1 },
    { name: "Mate", area: "north", stock: 5 },
    { name: "Open", area: "all" },
    { name: "Tea", area: "south", stock: 9 },
  ]);
});

it("the discarded entries of an old disk merge with a rebuilt cluster, in which a site has resent its sale", async () => {
  const { node: hq } = await ImportingNode.start(SCHEMA);
  const tea = await hq.put({ kind: "product", area: "north", name: "Tea", price: 480, stock: 10 });
  const offer = await hq.put({ kind: "product", area: "offers", name: "Mug", price: 900, stock: 3 });
  const north = await startShop(hq, "north");
  await hq.json("backup", "nightly.concordat");
  await north.patch(tea, SALE);
  await hq.patch(offer, { price: 850, ...SALE });
  await holdsItsPart(north, hq);
  await hq.stop();

  const old = await replaceDisk(hq);
  await hq.json("restore", "nightly.concordat");
  await hq.start();
  await rejoin(north, hq);
  await hq.patch(offer, { name: "Red mug", ...SALE });

  await old.json("restore", join(hq.directory, "nightly.concordat"), "--discard-local-changes");
  const data = join(old.directory, "data");
  const discarded = (await readdir(data)).find((name) => name.startsWith("discarded-")) ?? "";
  for (const _ of ["first", "again"]) await hq.json("import", join(data, discarded));
  await holdsItsPart(north, hq);
  expect(await new ImportingNode(hq).content()).toMatchObject([
    { name: "Red mug", price: 850, stock: 1 },
    { name: "Tea", stock: 9 },
  ]);
});
