import { readFileSync } from "node:fs";
import { inspect, memoryStorage, openReplica, type Replica, type Uuid } from "@concordat/concordat";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { barriersOnAnyScreen } from "../testing/barriers.js";
import { hasChromium, launchChromium, REGIONS } from "../testing/chromium.js";

describe.runIf(hasChromium).each(REGIONS)("the editable table with $locale", (region) => {
  let browser: Browser;

  beforeAll(async () => {
    browser = await launchChromium();
  });

  afterAll(() => browser.close());

  const open = async (replica: Replica, place: string, width = 1_440): Promise<Page> => {
    const page = await browser.newPage({ ...region, viewport: { width, height: 900 } });
    page.setDefaultTimeout(100_000);
    onTestFinished(async () => {
      await page.close();
      await replica.close();
    });
    await page.goto((await inspect(replica)).url);
    await page.getByRole("navigation", { name: "Entry kinds" }).waitFor();
    await page.evaluate(`location.hash = "${place}"`);
    return page;
  };

  const cell = (page: Page, row: string, name: string) =>
    page.getByRole("row", { name: `Select ${row}` }).locator(`[data-name="${name}"]`);

  it("preserves the text typed into a cell if it is invalid or another user has changed the value", async () => {
    const replica = await openReplica({ storage: memoryStorage() });
    const uuid = await replica.create({ kind: "product", name: "Tea", price: 1 });
    const cup = await replica.create({ kind: "product", name: "Cup" });
    const page = await open(replica, "/data?kind=product");
    await cell(page, "Tea", "price").click();
    await page.keyboard.type("12 or so");
    await page.getByRole("link", { name: "All entries" }).click();
    await page.getByRole("heading", { level: 1, name: "All entries" }).waitFor();
    await page.goBack();
    const field = page.getByRole("textbox", { name: "price" });
    expect(await field.inputValue()).toBe("12 or so");
    await page.getByText("Enter a number such as 12 or 1.5.").waitFor();
    await field.fill("12");
    await replica.modify(uuid, { price: 3 });
    await page.keyboard.press("Enter");
    await page.getByText("changed this value to 3").waitFor();
    expect((await replica.get(uuid))?.attributes.price).toBe(3);
    await field.press("Enter");
    await page.getByText("Changed price of Tea").waitFor();
    expect((await replica.get(uuid))?.attributes.price).toBe(12);
    // An empty cell infers its type from the other values in its column.
    await cell(page, "Cup", "price").click();
    await page.keyboard.type("7.50");
    await page.keyboard.press("Enter");
    await page.getByText("Changed price of Cup").waitFor();
    expect((await replica.get(cup))?.attributes.price).toBe(7.5);
  });

  it("keeps rows in place while the pointer is over the table, and marks deleted rows", async () => {
    const replica = await openReplica({ storage: memoryStorage() });
    const uuids: Uuid[] = [];
    for (const at of [1, 2, 3])
      uuids.push(
        await replica.create({ name: `Tea ${at}` }, { uuid: `${at}0000000-0000-4000-8000-000000000000` as Uuid }),
      );
    const page = await open(replica, "/data");
    const row = page.getByRole("row", { name: "Select Tea 3" });
    await row.hover();
    const placeOf = async () => (await row.boundingBox())?.y;
    const place = await placeOf();
    await replica.delete(uuids[0] as Uuid);
    await replica.create({ name: "Tea 0" }, { uuid: "00000000-0000-4000-8000-000000000001" as Uuid });
    await page.getByText("no longer in this list").waitFor();
    await page.getByRole("row", { name: "Select Tea 0" }).waitFor();
    expect(await placeOf()).toBe(place);
    await page.getByRole("heading", { level: 1 }).hover();
    await page.getByText("no longer in this list").waitFor({ state: "detached" });
    await expect.poll(async () => (await page.getByRole("rowheader").allInnerTexts())[0]).toBe("Tea 0");
  });

  it("keeps the layout stable while other users write, and preserves unsaved input in a deleted row", async () => {
    const replica = await openReplica({ storage: memoryStorage() });
    const uuid = await replica.create({ kind: "tea", name: "Assam", garden: "x", price: 1 });
    const page = await open(replica, "/data?kind=tea");
    const price = cell(page, "Assam", "price");
    const kind = page.getByRole("link", { name: /^tea \d/ });
    const places = () => Promise.all([price.boundingBox(), kind.boundingBox()]);
    await price.waitFor();
    await page.evaluate("document.fonts.ready");
    const [idle] = await places();
    await price.click();
    await page.locator("[data-held]").waitFor();
    const before = await places();
    expect(before[0]?.x).toBeCloseTo(idle?.x ?? 0, -1);
    await replica.modify(uuid, { garden: "a garden with a name that needs far more room" });
    await replica.create({ kind: "cup", name: "Mug" });
    await page.getByText("a garden with").waitFor();
    await page.getByRole("link", { name: /^cup/ }).waitFor();
    await replica.modify(uuid, { price: 12 });
    await price.getByText("12").first().waitFor({ state: "attached" });
    await page.evaluate(
      "new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(() => setTimeout(done))))",
    );
    expect(await places()).toEqual(before);
    await page.keyboard.type("12 or so");
    await page.getByRole("heading", { level: 1 }).click();
    await replica.delete(uuid);
    await page.getByText("no longer in this list").waitFor();
    expect(await page.getByRole("textbox", { name: "price" }).inputValue()).toBe("12 or so");
  });

  it("names the entries of a sale in the history, and calls an undelete a restore", async () => {
    const replica = await openReplica({ storage: memoryStorage(), history: true });
    const tea = await replica.create({ kind: "tea", name: "Assam", sold: 0 });
    await replica.transact(async (tx) => {
      await tx.create({ kind: "order", name: "First" });
      await tx.modify(tea, { sold: 1 });
    });
    await replica.delete(tea);
    const [deletion] = (await replica.history({ limit: 1 })).transactions;
    await replica.revert({ transactions: [deletion?.id ?? ""] });
    const page = await open(replica, "/history");
    const text = () => page.getByRole("table", { name: "Transactions" }).textContent();
    await vi.waitFor(async () => expect(await text()).toMatch(/Restored tea Assam.*Created order First/s));
  });

  it("shows useful columns by default, remembers the user's choice, and keeps headers visible when scrolling", async () => {
    const replica = await openReplica({ storage: memoryStorage() });
    const many = Object.fromEntries(Array.from({ length: 59 }, (_, at) => [`a${at}`, `value ${at}`]));
    for (let at = 0; at < 40; at += 1)
      await replica.create({ kind: "part", name: `Part ${at}`, ...(at === 0 && many), mass: at });
    const page = await open(replica, "/data?kind=part");
    const heading = page.getByRole("columnheader", { name: "mass" });
    await heading.waitFor();
    expect(await page.getByRole("columnheader").count()).toBeLessThan(16);
    await page.getByText("Columns (12 of 61)").click();
    await page.getByRole("checkbox", { name: "mass" }).uncheck();
    await heading.waitFor({ state: "detached" });
    await page.reload();
    await page.getByText("Columns (11 of 61)").waitFor();
    const name = page.getByRole("columnheader", { name: "name" });
    const before = await name.boundingBox();
    await page.evaluate('document.querySelector(".grid").scrollTo(300, 400)');
    expect(await name.boundingBox()).toEqual(before);
  });

  it("prints all columns within the page width, and supports sorting and filtering on a phone", async () => {
    const replica = await openReplica({ storage: memoryStorage() });
    const note = "Leave it at the back door, please. ".repeat(3);
    await replica.create({ kind: "order", name: "First", note, remark: note, sum: 2 });
    await replica.create({ kind: "order", name: "Second", sum: 1 });
    const page = await open(replica, "/data?kind=order", 720);
    await cell(page, "First", "sum").waitFor();
    await page.emulateMedia({ media: "print" });
    expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(720);
    await page.emulateMedia({ media: "screen" });
    await page.setViewportSize({ width: 390, height: 800 });
    await page.getByRole("link", { name: "sum" }).click();
    await expect.poll(() => page.getByRole("rowheader").allInnerTexts()).toEqual(["Second", "First"]);
    await page.getByRole("button", { name: "Filter by note" }).click();
    await page.getByRole("combobox", { name: "Comparison" }).selectOption("has no value");
    await page.getByRole("button", { name: "Apply filter" }).click();
    await expect.poll(() => page.getByRole("rowheader").allInnerTexts()).toEqual(["Second"]);
  });

  it("edits the selected rows together, and undoes the edit in one step", async () => {
    const replica = await openReplica({ storage: memoryStorage(), attributes: { price: { ordered: true } } });
    for (const name of ["Assam", "Keemun", "Yunnan"])
      await replica.create({ kind: "tea", name, price: 1, region: "x" });
    const page = await open(replica, "/data?kind=tea");
    for (const name of ["Assam", "Yunnan"]) await page.getByLabel(`Select ${name}`).check();
    await page.getByRole("button", { name: "Edit", exact: true }).click();
    await page.getByRole("combobox", { name: "Attribute" }).selectOption("price");
    const value = page.getByRole("textbox", { name: "New value" });
    await value.fill("7.50 each");
    await page.getByRole("button", { name: "Replace price in 2 entries" }).click();
    await page.getByText("Failed: Enter a number").waitFor();
    expect(await value.inputValue()).toBe("7.50 each");
    await value.fill("7.50");
    await page.getByRole("button", { name: "Replace price in 2 entries" }).click();
    await page.getByText("Changed price of 2 entries").waitFor();
    expect(await replica.count({ price: 7.5 })).toBe(2);
    const [download] = await Promise.all([
      page.waitForEvent("download"),
      page.getByRole("link", { name: "Export", exact: true }).click(),
    ]);
    expect(
      readFileSync(await download.path(), "utf8")
        .trim()
        .split("\r\n"),
    ).toHaveLength(3);
    await page.getByRole("button", { name: "Undo" }).click();
    await page.getByText("Undone").waitFor();
    expect(await replica.count({ price: 1 })).toBe(3);
  });

  it("passes the accessibility checks for the data pages in light and dark mode, on narrow and wide screens", async () => {
    const replica = await openReplica({
      storage: memoryStorage(),
      attributes: { tags: { merge: "set" }, maker: { reference: true } },
    });
    const maker = await replica.create({ kind: "maker", name: "Ada" });
    const uuid = await replica.create({ kind: "tea", name: "Assam", price: 1, tags: ["new"], maker, isOld: true });
    const page = await open(replica, "/data?kind=tea");
    const places: readonly (readonly [string, () => Promise<void>])[] = [
      ["/data?kind=tea&search=assam&filter=price%20pr", () => cell(page, "Assam", "price").click()],
      ["/data", () => page.getByRole("row").nth(2).waitFor()],
      ["/conflicts", () => page.getByText("There are no conflicts").waitFor()],
      [`/entry/${maker}`, () => page.getByText("maker of tea").waitFor()],
      [`/entry/${uuid}`, () => page.getByRole("button", { name: "Edit" }).click()],
      ["/new?kind=tea", () => page.getByRole("button", { name: "Create", exact: true }).waitFor()],
    ];
    for (const [place, isReady] of places) {
      await page.evaluate(`location.hash = "${place}"`);
      await isReady();
      expect([place, await barriersOnAnyScreen(page)]).toEqual([place, []]);
    }
  });
});
