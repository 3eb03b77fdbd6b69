import { inspect, memoryStorage, openReplica } from "@concordat/concordat";
import type { Browser, Locator } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { hasChromium, launchChromium } from "../testing/chromium.js";

/** Returns whether an element is on top near all of its corners, so that nothing clips or covers it. */
const isUncovered = (locator: Locator): Promise<boolean> =>
  locator.evaluate((element) => {
    const { left, right, top, bottom } = element.getBoundingClientRect();
    return [left + 4, right - 4].every((x) =>
      [top + 4, bottom - 4].every((y) => element.contains(element.ownerDocument.elementFromPoint(x, y))),
    );
  });

describe.runIf(hasChromium)("the messages of a cell editor", () => {
  let browser: Browser;

  beforeAll(async () => {
    browser = await launchChromium();
  });

  afterAll(() => browser.close());

  it.each([
    { table: "a short table", rows: 0, keys: 3, width: 1_280 },
    { table: "a long table, with a map that is taller than the window", rows: 30, keys: 25, width: 800 },
    { table: "a table on a phone", rows: 8, keys: 3, width: 390 },
  ])("are visible in the last row of $table", async ({ rows, keys, width }) => {
    const replica = await openReplica({
      storage: memoryStorage(),
      attributes: { labels: { merge: "map" }, supplier: { reference: true } },
    });
    const page = await browser.newPage({ viewport: { width, height: 700 } });
    page.setDefaultTimeout(100_000);
    onTestFinished(async () => {
      await page.close();
      await replica.close();
    });
    const supplier = await replica.create({ kind: "supplier", name: "Garden 1" });
    await replica.create({ kind: "supplier", name: "Garden 2" });
    for (let at = 0; at < rows; at += 1) await replica.create({ kind: "product", name: `Cup ${at}` });
    const labels = Object.fromEntries(Array.from({ length: keys }, (_, at) => [`k${at}`, "Tea"]));
    const uuid = await replica.create({ kind: "product", name: "Tea", labels, price: 1, supplier, weight: 1 });
    await page.goto((await inspect(replica)).url);
    await page.getByRole("navigation", { name: "Entry kinds" }).waitFor();
    await page.evaluate('location.hash = "/data?kind=product&sort=name"');
    const edit = (name: string) => page.locator(`[data-uuid="${uuid}"][data-name="${name}"]`).press("Enter");
    const message = page.getByRole("grid").getByRole("alert");
    const expectMessage = async (text: string): Promise<void> => {
      await message.getByText(text).waitFor();
      await expect.poll(() => isUncovered(message)).toBe(true);
      expect(await isUncovered(page.locator(":focus"))).toBe(true);
      await page.keyboard.press("Escape");
    };

    // A saved change brings up the undo bar, which floats above the bottom of the window.
    await edit("price");
    await page.getByRole("textbox", { name: "price" }).fill("2");
    await page.keyboard.press("Enter");
    await page.getByText("Changed price of Tea").waitFor();

    await edit("labels");
    await page.getByRole("textbox", { name: "Value of k2 in labels" }).fill("Mine");
    await replica.modify(uuid, { labels: { ...labels, k2: "Theirs" } });
    await page.keyboard.press("Enter");
    await message.getByText("Someone else has just changed").waitFor();
    expect(await message.textContent()).toContain("Theirs");
    await expectMessage("Press Enter to overwrite");

    await edit("weight");
    await page.getByRole("textbox", { name: "weight" }).fill("heavy");
    await page.keyboard.press("Enter");
    await expectMessage("Enter a number");

    await edit("supplier");
    await page.getByRole("grid").getByRole("combobox").fill("Garden");
    await page.getByRole("option", { name: "Garden 2" }).waitFor();
    await page.keyboard.press("Tab");
    await expectMessage("Choose an entry");
  });
});
