import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import type { Page } from "playwright-core";
import { expect, it, onTestFinished } from "vitest";
import { launchChromium } from "../testing/chromium.js";
import type { TestNode } from "../testing/node.js";
import { showSection } from "../testing/page.js";
import { startUi } from "../testing/ui.js";
import { type DemoCluster, disagreeOnPrice, startDemoCluster } from "./demo-cluster.js";

const PICTURES = fileURLToPath(new URL("../../../../docs/images/", import.meta.url));

const SHOPS = ["basel", "bern", "chur", "lugano", "luzern", "zug"];
const PEOPLE = ["Ada", "Blaise", "Carl", "Daphne", "Emmy", "Fritz", "Grace", "Hedy", "Ida", "Joan", "Kurt", "Lise"];
const STATES = ["paid", "packed", "sent"];

/** How long the shops take orders before the first screenshot, so that the chart has something to show. */
const TRADING_SECONDS = 90;

const openPage = async (node: TestNode): Promise<Page> => {
  const [ui, browser] = await Promise.all([startUi(node, "--no-open"), launchChromium()]);
  onTestFinished(async () => {
    await browser.close();
    await ui.stop();
  });
  const page = await browser.newPage({ viewport: { width: 1280, height: 760 }, deviceScaleFactor: 1.25 });
  page.setDefaultTimeout(120_000);
  await page.goto(ui.url);
  return page;
};

const take = async (page: Page, name: string, colorScheme: "light" | "dark" = "light"): Promise<void> => {
  const path = join(PICTURES, `${name}.png`);
  await page.emulateMedia({ colorScheme });
  await page.mouse.move(0, 0);
  await page.screenshot({ path });
  // The page has few colours, so a palette reduces the file to a third of its size.
  const { error } = spawnSync("pngquant", ["--force", "--strip", "--quality=80-98", "--output", path, path]);
  if (error)
    throw new Error("pngquant is required to compress screenshots. Install it with: apt-get install pngquant", {
      cause: error,
    });
};

/** Makes the shops create a varying number of orders each second. Returns the orders, newest first. */
const trade = async ({ shops, products }: DemoCluster): Promise<readonly string[]> => {
  const orders: string[] = [];
  for (let second = 0; second < TRADING_SECONDS; second++) {
    const paced = sleep(1_000);
    for (let count = Math.round(3.5 + 2 * Math.sin(second / 7)); count > 0; count--) {
      const at = orders.length;
      const order = {
        kind: "order",
        number: 1_002 + at,
        customer: PEOPLE[(at * 7) % PEOPLE.length],
        product: products[(at * 5) % products.length],
        state: STATES[(at % 7) % STATES.length],
      };
      orders.unshift(await (shops[at % shops.length] as TestNode).put(order));
    }
    await paced;
  }
  return orders;
};

it("takes the screenshots for the guide", async () => {
  const cluster = await startDemoCluster(SHOPS);
  const { hq, standby, shops, products } = cluster;
  const page = await openPage(hq);
  const show = (route: string) => page.evaluate(`location.hash = ${JSON.stringify(route)}`);
  const shows = (text: string | RegExp) => page.getByRole("main").getByText(text).first().waitFor();
  const stopShop = (name: string) => shops.find(({ origin }) => origin === name)?.stop();

  const orders = await trade(cluster);
  await shows(/^In sync with (all|both)/);
  await take(page, "ui");
  await stopShop("zug");

  await show("/data?kind=order&sort=-number");
  await shows(`${1_001 + orders.length}`);
  await standby.patch(orders[2] as string, { state: "cancelled" });
  await standby.patch(orders[6] as string, { state: "returned" });
  await page
    .getByText(/^changed /)
    .nth(1)
    .waitFor();
  await take(page, "ui-data");

  await disagreeOnPrice(cluster);
  await showSection(page, "Conflicts 1");
  await shows("14.9");
  await take(page, "ui-conflicts");
  await show(`/entry/${products[0]}`);
  await page.getByRole("region", { name: "History" }).getByRole("table").waitFor();
  await take(page, "ui-entry", "dark");

  await show("/import?kind=product");
  const buffer = Buffer.from("name,price\nDarjeeling,11.9\nEarl Grey,12.4\nJasmine,13.5\nMatcha,17.9\n");
  await page.getByLabel("File to import").setInputFiles({ name: "prices.csv", mimeType: "text/csv", buffer });
  await page.getByRole("checkbox", { name: /^price / }).check();
  const confirm = page.getByRole("button", { name: /^Replace values/ });
  await confirm.waitFor();
  await take(page, "ui-import");
  await confirm.click();
  await shows("Imported prices.csv");
  await showSection(page, "History");
  await shows("prices.csv");
  await take(page, "ui-history");

  await showSection(page, "Settings");
  await shows("Refers to product");
  await take(page, "ui-schema");

  await hq.json("members", "set", "zug", "--expect-every", "1m");
  await stopShop("chur");
  await showSection(page, "Nodes");
  await shows("Overdue");
  await expect.poll(() => page.getByText(/^seen /).count(), { timeout: 60_000 }).toBe(2);
  await take(page, "ui-nodes");
  await page.getByRole("button", { name: "Invite a node…" }).click();
  await page.getByRole("textbox", { name: "Name" }).fill("thun");
  await take(page, "ui-invite");
  await page.keyboard.press("Escape");

  await showSection(page, "Overview");
  await shows("Problems");
  await shows("On this node");
  await take(page, "ui-trouble", "dark");
});
