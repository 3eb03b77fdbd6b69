// Follows "Roll back the whole cluster" in the backup guide, with two hubs and three shops. One shop is offline during
// the bad writes and the rollback, and has unsent sales.
import { mkdir, readdir, readFile, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { advanceClock } from "../testing/clock-shift.js";
import { eventually } from "../testing/eventually.js";
import { converge, type TestNode } from "../testing/node.js";
import { createNode } from "../testing/nodes.js";
import { holdsItsPart, joinShop, startHeadquarters, startShop } from "../testing/sites.js";

const GUIDE = await readFile(new URL("../../../../docs/guides/disaster-recovery.md", import.meta.url), "utf8");

/** Runs a command from the guide. `names` replaces the example names in the command. */
const follow = async (node: TestNode, line: string, names: Readonly<Record<string, string>> = {}) => {
  expect(GUIDE).toContain(line);
  const [command = "", file] = line.split(" > ");
  const words = (command.match(/'[^']*'|\S+/g) ?? []).slice(1).map((word) => names[word] ?? word.replaceAll("'", ""));
  const result = await node.run(...words);
  expect(result.exitCode, `${line}: ${result.stderr}`).toBe(0);
  if (file !== undefined) await writeFile(join(node.directory, file), result.stdout);
  return result;
};

const setDatabaseAside = async ({ directory }: TestNode): Promise<void> => {
  await mkdir(join(directory, "before-rollback"));
  for (const name of await readdir(join(directory, "data")))
    if (/^(CURRENT|db-)/.test(name))
      await rename(join(directory, "data", name), join(directory, "before-rollback", name));
};

it("following the guide rolls back a cluster with sites without losing the sites' sales", async () => {
  const hubs = await startHeadquarters();
  const [a, b] = hubs;
  const shops = [await startShop(a, "shop-1"), await startShop(b, "shop-2"), await startShop(a, "shop-3")] as const;
  const [first, , offline] = shops;
  const tea = await a.put({ kind: "product", area: "all", price: 4 });
  const shelf = await first.put({ kind: "shelf", stock: 10 });
  await eventually(() => a.has(shelf), Boolean);
  const backup = join(a.directory, "nightly.concordat");
  await a.json("backup", backup);

  // The bad writes affect a shared area and one shop's area, and replicate to every shop.
  await a.patch(tea, { price: 0 });
  await a.remove(shelf);
  const junk = await a.put({ kind: "product", area: "all", price: -1 });
  await converge(a, b);
  for (const shop of shops) await holdsItsPart(shop, a);
  const sales = [await first.put({ kind: "order" })];
  await eventually(() => a.has(sales[0] as string), Boolean);
  await offline.pause(a);
  sales.push(await offline.put({ kind: "order" }));
  await offline.stop();

  for (const hub of hubs) await follow(hub, "concordat pause --all");
  for (const hub of hubs) {
    const line = "concordat restore /var/backups/nightly.concordat --discard-local-changes --reject-replays";
    const { stderr } = await follow(hub, line, { "/var/backups/nightly.concordat": backup });
    expect(stderr).toContain("3 sites, which will send back the changes");
  }
  await follow(a, "concordat resume repl://b.example:8444", { "repl://b.example:8444": b.origin });
  await follow(b, "concordat resume repl://b.example:8444", { "repl://b.example:8444": a.origin });
  sales.push(await first.put({ kind: "order" }));

  for (const shop of shops) {
    if (shop === offline) {
      // The offline shop reconnects long after the other shops, and must not reintroduce the bad writes.
      await shop.start();
      await shop.resume(a);
      await eventually(
        () => shop.status(),
        ({ partners }) => partners.some(({ state }) => state === "unwilling"),
      );
      expect(await shop.run("unsent")).toMatchObject({ exitCode: 6 });
    }
    await shop.stop();
    await follow(shop, `concordat export --filter 'kind eq "order"' > sales.ndjson`);
    await setDatabaseAside(shop);
    for (const hub of hubs) await follow(hub, "concordat resume shop-7", { "shop-7": shop.origin });
    await shop.start();
    await eventually(() => shop.has(tea), Boolean);
    await follow(shop, "concordat import sales.ndjson --apply-edits --dry-run");
    await follow(shop, "concordat import sales.ndjson --apply-edits --yes");
    await follow(shop, "concordat unsent --wait 2m");
  }

  await converge(a, b);
  for (const shop of shops) await holdsItsPart(shop, a);
  expect((await a.entry(tea)).attributes.price).toBe(4);
  expect([await a.has(shelf), await a.has(junk)]).toEqual([true, false]);
  for (const sale of sales) expect(await a.has(sale)).toBe(true);
  for (const hub of hubs)
    await eventually(
      () => hub.status(),
      ({ health }) => health === "ok",
    );
});

it("restore warns that deleted entries may reappear, but only if the backup is older than the purge interval", async () => {
  const hq = await createNode();
  await hq.start();
  await hq.json("backup", "old.concordat");
  expect((await hq.run("restore", "old.concordat")).stderr).not.toContain("Warning");
  await joinShop(hq, "shop-1");
  await hq.stop();
  expect((await hq.run("restore", "old.concordat")).stderr).not.toContain("can return");
  advanceClock(8 * 86_400_000);
  const { exitCode, stderr } = await hq.run("restore", "old.concordat");
  expect(exitCode).toBe(0);
  expect(stderr).toMatch(/1 site, which will send back.*\n.*the backup is 8 d old.* can return/);
});
