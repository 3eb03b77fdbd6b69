import { memoryStorage, openReplica, type ReplicaOptions } from "@concordat/concordat";
import type { Page } from "playwright-core";
import { describe, expect, it, onTestFinished } from "vitest";
import { barriersOnAnyScreen } from "../testing/barriers.js";
import { hasChromium } from "../testing/chromium.js";
import { pageOpener, tabAndEnter } from "../testing/data-pages.js";

/** Opens a replica with 300 products that cost from 1 to 300, and one that has no price. Nothing is indexed. */
const openProducts = async (options: Partial<ReplicaOptions> = {}) => {
  const replica = await openReplica({ storage: memoryStorage(), ...options });
  onTestFinished(() => replica.close());
  await replica.transact(async (transaction) => {
    for (let at = 0; at < 300; at += 1)
      await transaction.create({ kind: "product", name: `Tea ${at}`, price: ((at * 37) % 300) + 1 });
    await transaction.create({ kind: "product", name: "Sample" });
  });
  return replica;
};

const firstPrices = async (page: Page) => (await page.locator('td[data-label="price"]').allInnerTexts()).slice(0, 3);

describe.runIf(hasChromium)("lists that span multiple pages", () => {
  const open = pageOpener();

  it("sorts by a column that has no index, and keeps the entries without a value at the end", async () => {
    const page = await open(await openProducts(), "/data?kind=product");
    const heading = page.getByRole("columnheader", { name: "price" }).getByRole("link");
    await heading.click();
    await expect.poll(() => firstPrices(page)).toEqual(["1", "2", "3"]);
    await heading.click();
    await expect.poll(() => firstPrices(page)).toEqual(["300", "299", "298"]);
    for (const first of [250, 200, 150, 100, 50, ""]) {
      await page.getByRole("link", { name: "Next page" }).click();
      await expect.poll(() => page.getByRole("row").nth(1).getByRole("gridcell").nth(1).textContent()).toBe(`${first}`);
    }
    expect(await page.getByRole("rowheader").allInnerTexts()).toEqual(["Sample"]);
  });

  it("sorts by an attribute that the kind does not declare", async () => {
    // A declared kind rejects an undeclared attribute, so the prices must be older than the declaration.
    const storage = memoryStorage();
    await (await openProducts({ storage })).close();
    const replica = await openReplica({ storage, kinds: { product: { name: { type: "string" } } } });
    onTestFinished(() => replica.close());
    const page = await open(replica, "/data?kind=product&sort=-price");
    await expect.poll(() => firstPrices(page)).toEqual(["300", "299", "298"]);
  });

  it("sorts names in the alphabetical order of the user's language", async () => {
    const replica = await openProducts();
    await replica.create({ kind: "product", name: "Éclair" });
    const page = await open(replica, "/data?kind=product&sort=name");
    await expect.poll(() => page.getByRole("rowheader").first().allInnerTexts()).toEqual(["Éclair"]);
  });

  it("right-aligns numbers, with the same number of decimals", async () => {
    const replica = await openProducts();
    await replica.create({ kind: "product", name: "Crumbs", price: 0.25 });
    const page = await open(replica, "/data?kind=product&sort=price");
    await expect.poll(() => firstPrices(page)).toEqual(["0.25", "1.00", "2.00"]);
    const boxes = await Promise.all(
      [0, 49].map((at) => page.locator('td[data-label="price"] bdi').nth(at).boundingBox()),
    );
    const [first = 0, last = 1] = boxes.map((box) => (box?.x ?? 0) + (box?.width ?? 0));
    expect(first).toBeCloseTo(last, 0);
  });

  it("filters with a comparison operator, and edits and deletes all matching entries using the keyboard", async () => {
    const replica = await openProducts();
    const page = await open(replica, "/data?kind=product");
    await tabAndEnter(page.getByRole("button", { name: "Filter by price" }));
    await page.keyboard.type("80");
    await page.keyboard.press("Shift+Tab");
    await page.keyboard.type("is g");
    expect(await barriersOnAnyScreen(page)).toEqual([]);
    await tabAndEnter(page.getByRole("button", { name: "Apply filter" }));
    await page.getByRole("list", { name: "Active filters" }).getByText("price is greater than 80").waitFor();
    await page.getByText("50 of 220 matches").waitFor();

    await page.getByLabel("Select all rows").press("Space");
    await tabAndEnter(page.getByRole("button", { name: "Select all 220 matches" }), "Shift+Tab");
    await page.getByText("All 220 matches selected").waitFor();
    await tabAndEnter(page.getByRole("button", { name: "Edit", exact: true }));
    for (const key of ["p", "Tab", "9", "9"]) await page.keyboard.press(key);
    await page.getByRole("button", { name: "Replace price in 220 entries" }).waitFor();
    expect(await barriersOnAnyScreen(page)).toEqual([]);
    await page.keyboard.press("Enter");
    await page.getByText("Changed price of 219 entries").waitFor();
    const prices = async () => (await replica.list()).entries.map(({ attributes }) => attributes.price);
    expect((await prices()).filter((price) => price === 99)).toHaveLength(220);

    await replica.create({ kind: "product", name: "Added after the selection", price: 500 });
    await tabAndEnter(page.getByRole("button", { name: "Delete" }));
    await tabAndEnter(page.getByRole("button", { name: "Delete 220 entries" }));
    await page.getByText("Deleted 220 entries").waitFor();
    expect(await replica.count()).toBe(82);
    for (const undone of ["Deleted 220", "Changed price"]) {
      await page.keyboard.press("Control+Z");
      await page.getByText(`Undone: ${undone}`).waitFor();
    }
    expect(new Set(await prices()).size).toBe(302);
  });
});
