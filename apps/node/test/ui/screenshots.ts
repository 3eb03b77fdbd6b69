import { spawnSync } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, expect, it } from "vitest";
import { launchChromium } from "../testing/chromium.js";
import { converge, TestNode } from "../testing/node.js";
import { type RunningUi, startUi } from "../testing/ui.js";

const PICTURES = fileURLToPath(new URL("../../../../docs/images/", import.meta.url));
const ENTRIES = 20_000;

let browser: Browser;
const nodes: TestNode[] = [];
const served: RunningUi[] = [];

beforeAll(async () => {
  browser = await launchChromium();
});

afterAll(async () => {
  await browser.close();
  await Promise.all(served.map((ui) => ui.stop()));
  await Promise.all(nodes.map((node) => node.destroy()));
});

/** Starts a full mesh of nodes. The first node has the data, and the others are refreshed from it. */
const startCluster = async (count: number, attributes = ""): Promise<TestNode[]> => {
  const created = await Promise.all(Array.from({ length: count }, () => TestNode.create()));
  for (const node of created) await node.editConfig((text) => `${text}\n${attributes}`);
  nodes.push(...created);
  const [first, ...others] = created;
  for (const node of created) {
    for (const partner of created.filter((other) => other !== node)) {
      await node.addPartner(partner, { automaticRefresh: node !== first && partner === first });
    }
  }
  await first?.start();
  await first?.put({ title: "the first" });
  await Promise.all(others.map((node) => node.start()));
  await converge(...created);
  return created;
};

const openPage = async (node: TestNode, colorScheme: "light" | "dark"): Promise<Page> => {
  const ui = await startUi(node, "--no-open");
  served.push(ui);
  const page = await browser.newPage({ colorScheme, viewport: { width: 1240, height: 860 }, deviceScaleFactor: 1.25 });
  await page.goto(ui.url);
  await page.getByRole("heading", { level: 1 }).waitFor();
  return page;
};

const take = async (page: Page, name: string, isLong = true): Promise<void> => {
  const path = join(PICTURES, name);
  await page.screenshot({ path, fullPage: isLong && (await page.getByRole("dialog").count()) === 0 });
  // The page has few colours, so a palette reduces the file to a third of its size.
  const { error } = spawnSync("pngquant", ["--force", "--strip", "--quality=80-98", "--output", path, path]);
  if (error)
    throw new Error("pngquant is required to compress screenshots. Install it with: apt-get install pngquant", {
      cause: error,
    });
};

it("takes screenshots of a healthy node, a node with problems, and a confirmation dialog", async () => {
  const [a, b, c] = (await startCluster(3)) as [TestNode, TestNode, TestNode];
  const page = await openPage(b, "light");
  const lines = Array.from({ length: ENTRIES }, (_, index) =>
    JSON.stringify({ attributes: { title: `entry ${index}` } }),
  );
  const file = join(a.directory, "entries.ndjson");
  await writeFile(file, lines.join("\n"));
  for (const _ of [1, 2]) expect((await a.run("import", file)).exitCode).toBe(0);
  await converge(a, b, c);
  await page.getByRole("heading", { level: 1, name: "In sync with all 2 partners" }).waitFor();
  await take(page, "ui.png");

  const uuid = await a.put({ title: "Berlin office", floor: 3 });
  await converge(a, b, c);
  await b.stop();
  await a.run("entry", "patch", uuid, '{"title": "Berlin, Torstraße 1"}');
  await Promise.all([a.stop(), c.stop()]);
  await b.start();
  await b.run("entry", "patch", uuid, '{"title": "Berlin, closed"}');
  await a.start();
  await converge(a, b);
  await page.emulateMedia({ colorScheme: "dark" });
  await page.getByRole("link", { name: "Conflicts 1" }).waitFor();
  await page.getByRole("heading", { level: 1, name: `Attention: ${c.origin} is unreachable` }).waitFor();
  await take(page, "ui-trouble.png");

  const stranger = await TestNode.create();
  nodes.push(stranger);
  await a.addPartner(stranger);
  await stranger.addPartner(a);
  await a.run("reload");
  await stranger.start();
  for (const title of ["Hamburg", "Köln"]) await stranger.put({ title });
  const question = await openPage(stranger, "light");
  await question.getByRole("button", { name: `Refresh from ${a.origin}` }).click();
  await question.getByRole("button", { name: "Refresh", exact: true }).last().click();
  await question.getByRole("dialog", { name: "2 entries only on this node" }).waitFor();
  await take(question, "ui-refresh.png");
});

const SHOP = `
[attributes.kind]
index = true
ordered = true
[attributes.number]
ordered = true
[attributes.name]
[attributes.customer]
reference = true
[attributes.products]
merge = "set"
reference = true
[attributes.placedAt]
ordered = true
[attributes.state]
`;

const GOODS = ["Assam", "Darjeeling", "Earl Grey", "Espresso", "Gunpowder", "Jasmine", "Lapsang", "Matcha", "Oolong"];
const PEOPLE = ["Ada", "Blaise", "Carl", "Daphne", "Emmy", "Fritz", "Grace", "Hedy", "Ida", "Joan", "Kurt", "Lise"];

/** Creates the entries of a small shop. Returns the UUIDs of its orders, newest first. */
const openShop = async (node: TestNode): Promise<readonly string[]> => {
  const putAll = (all: readonly object[]): Promise<string[]> => Promise.all(all.map((one) => node.put(one)));
  const products = await putAll(
    GOODS.map((name, at) => ({ kind: "product", name, price: 390 + 45 * at, tags: ["tea"] })),
  );
  const customers = await putAll(PEOPLE.map((name) => ({ kind: "customer", name, email: `${name}@example.com` })));
  const states = ["paid", "packed", "sent"];
  const placed = Date.UTC(2026, 10, 27, 9);
  return putAll(
    Array.from({ length: 240 }, (_, at) => ({
      kind: "order",
      number: 2_240 - at,
      customer: customers[(at * 7) % customers.length],
      products: [products[(at * 5) % products.length], products[(at * 11 + 3) % products.length]],
      placedAt: new Date(placed - at * 5_400_000).toISOString(),
      state: states[Math.min(2, Math.floor(at / 5))],
    })),
  );
};

it("takes screenshots of a recently changed table and of an entry with a conflict", async () => {
  const [a, b] = (await startCluster(2, SHOP)) as [TestNode, TestNode];
  const orders = await openShop(a);
  await converge(a, b);
  const page = await openPage(a, "light");
  await page.getByRole("link", { name: "Data" }).click();
  await page.getByRole("link", { name: /^order/ }).click();
  await page.getByRole("link", { name: "number" }).click();
  await page.getByRole("link", { name: "number" }).click();
  await page.getByRole("row").nth(1).getByText("2240").waitFor();
  await b.patch(orders[2] as string, { state: "packed" });
  await b.patch(orders[6] as string, { state: "sent" });
  await page.getByText("changed").nth(1).waitFor();
  const state = page.getByRole("row", { name: "2236" }).locator('[data-name="state"]');
  await state.click();
  await take(page, "ui-data.png", false);
  await page.keyboard.press("Escape");

  const order = orders[3] as string;
  await a.pause(b);
  await a.patch(order, { state: "packed" });
  await b.patch(order, { state: "cancelled" });
  await a.resume(b);
  await page.emulateMedia({ colorScheme: "dark" });
  await page.getByRole("row", { name: "2237" }).getByRole("rowheader").getByRole("link").click();
  await page.getByRole("article", { name: "overwrite conflict on state" }).waitFor();
  await page
    .getByRole("link", { name: "Joan" })
    .or(page.getByRole("link", { name: "Blaise" }))
    .first()
    .waitFor();
  await page.getByRole("link", { name: "Conflicts 1" }).waitFor();
  await take(page, "ui-entry.png");
});
