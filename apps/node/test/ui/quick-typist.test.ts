import { connect, inspect, memoryStorage, openReplica, type Replica, type Uuid } from "@concordat/concordat";
import type { Browser, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { hasChromium, launchChromium } from "../testing/chromium.js";

/** A script that simulates a busy page. No animation frames or timers fire until `catchUp()` is called. */
const FALL_BEHIND = `{
  const { requestAnimationFrame: frame, setTimeout: timer } = window;
  let catchUp;
  const caughtUp = new Promise((resolve) => { catchUp = resolve; });
  window.requestAnimationFrame = (run) => frame((at) => caughtUp.then(() => run(at)));
  window.setTimeout = (run, ms) => timer(() => caughtUp.then(run), ms);
  window.catchUp = () => {
    Object.assign(window, { requestAnimationFrame: frame, setTimeout: timer });
    catchUp();
  };
}`;

describe.runIf(hasChromium)("typing faster than the web UI renders", () => {
  const attributes = { maker: { reference: true }, tags: { merge: "set" }, price: { index: true } } as const;
  let browser: Browser;
  let page: Page;
  let shop: Replica;
  let [ada, assam, keemun]: Uuid[] = [];

  beforeAll(async () => {
    browser = await launchChromium();
  });

  afterAll(() => browser.close());

  beforeEach(async () => {
    shop = await openReplica({ storage: memoryStorage(), attributes });
    ada = await shop.create({ kind: "maker", name: "Ada" });
    const maker = await shop.create({ kind: "maker", name: "Bo" });
    assam = await shop.create({ kind: "tea", name: "Assam", price: 1, maker, tags: ["black"] });
    keemun = await shop.create({ kind: "tea", name: "Keemun", price: 2, maker, tags: ["black"] });
    page = await browser.newPage();
    page.setDefaultTimeout(100_000);
    await page.goto((await inspect(shop)).url);
    await page.getByRole("grid").waitFor();
    await page.evaluate('location.hash = "/data?kind=tea&sort=name"');
    await page.locator('th[aria-sort="ascending"]').waitFor();
  });

  afterEach(async () => {
    await page.close();
    await shop.close();
  });

  /** Presses the keys before the page can render anything or receive any response. */
  const hurry = async (...keys: readonly string[]): Promise<void> => {
    let answer = (): void => {};
    const isTyped = new Promise<void>((resolve) => {
      answer = resolve;
    });
    await page.route("**/api/v1/**", (route) => isTyped.then(() => route.continue()));
    await page.evaluate(FALL_BEHIND);
    for (const key of keys) await page.keyboard.press(key);
    await page.evaluate("catchUp()");
    answer();
  };

  const cell = (row: string, name: string) =>
    page.getByRole("row", { name: `Select ${row}` }).locator(`[data-name="${name}"]`);

  const stored = async (uuid: Uuid | undefined) => (await shop.get(uuid as Uuid))?.attributes;

  const editAssam = async (): Promise<void> => {
    await page.getByRole("link", { name: "Assam" }).click();
    await page.getByRole("button", { name: "Edit" }).click();
  };

  it("finds an entry with Ctrl+K immediately after a cancelled search", async () => {
    await hurry("Control+K", ..."bo", "Escape", "Control+K", ..."keemun", "Enter");
    await page.getByRole("heading", { level: 1, name: "Keemun" }).waitFor();
  });

  it("saves rapid edits to several cells, including two edits to the same cell", async () => {
    await cell("Assam", "price").focus();
    await hurry("Enter", ..."12", "Enter", ..."34", "Enter", "ArrowUp", ..."56", "Enter");
    await expect.poll(() => Promise.all([assam, keemun].map(stored))).toMatchObject([{ price: 56 }, { price: 34 }]);
    await page.locator(".editor").waitFor({ state: "detached" });
  });

  it("undoes a cell edit even if Ctrl+Z is pressed immediately after it", async () => {
    await cell("Assam", "price").focus();
    await hurry(..."12", "Enter", "Control+Z", "ArrowUp", "ArrowDown", ..."34", "Enter", "Control+Z");
    await page.getByText("Undone: Changed price of Keemun").waitFor();
    expect(await Promise.all([assam, keemun].map(stored))).toMatchObject([{ price: 1 }, { price: 2 }]);
  });

  it("edits a cell again before the list has reloaded", async () => {
    await page.route("**/api/v1/entries?kind=*", () => {});
    await cell("Keemun", "price").focus();
    for (const price of [3, 4]) {
      await page.keyboard.type(`${price}\n`);
      await expect.poll(() => stored(keemun)).toMatchObject({ price });
      await cell("Keemun", "price").getByText(`${price}`).waitFor();
    }
  });

  it("does not drop the first character typed into a cell of any type", async () => {
    await cell("Assam", "tags").focus();
    await hurry(..."malty", "Enter", "Enter");
    await page.getByText("Changed tags of Assam").waitFor();
    expect((await stored(assam))?.tags).toEqual(["black", "malty"]);
    await cell("Assam", "maker").focus();
    await hurry(..."ada", "Enter");
    await expect.poll(() => page.getByRole("combobox", { name: "maker" }).inputValue()).toBe("Ada");
    await page.keyboard.press("Enter");
    await expect.poll(() => stored(assam)).toMatchObject({ maker: ada });
  });

  it("keeps search text that is typed while a search runs or a filter is added", async () => {
    const words = page.getByRole("combobox", { name: "Search" });
    await words.focus();
    await hurry(..."as", "Enter", ..."sam");
    await page.getByRole("rowheader", { name: "Keemun" }).waitFor({ state: "detached" });
    await cell("Assam", "price").click();
    await page.getByRole("button", { name: "Filter by this value" }).click();
    await page.waitForURL(/filter=/);
    expect(await words.inputValue()).toBe("assam");
  });

  it("keeps input that is typed while a form is being saved", async () => {
    await editAssam();
    await page.getByRole("textbox", { name: "price" }).focus();
    await hurry("Control+A", "7", "Enter", ...".5");
    await page.getByText("Changed price of Assam").waitFor();
    await page.getByRole("button", { name: "Save" }).click();
    await expect.poll(() => stored(assam)).toMatchObject({ price: 7.5 });
  });

  it("keeps input that is typed while an entry is being created", async () => {
    await page.getByRole("link", { name: "New entry" }).click();
    await page.getByRole("textbox", { name: "price" }).focus();
    await hurry("7", "Enter", ...".5");
    await page.getByRole("button", { name: "Save" }).click();
    await expect.poll(() => shop.count({ price: 7.5 })).toBe(1);
    expect(await shop.count({ price: 7 })).toBe(0);
  });

  it("a confirmation dialog accepts keyboard input as soon as it opens", async () => {
    await page.getByLabel("Select Assam").check();
    await page.getByRole("button", { name: "Delete" }).focus();
    await hurry("Enter", "Tab", "Enter");
    await page.getByText("Deleted Assam").waitFor();
  });

  it("resolves one conflict per key press", async () => {
    const branch = await openReplica({ storage: memoryStorage(), attributes });
    onTestFinished(() => branch.close());
    const connection = connect(shop, branch);
    await branch.waitFor(shop.token());
    connection.disconnect();
    for (const [price, replica] of [shop, branch].entries())
      for (const uuid of [assam, keemun]) await replica.modify(uuid as Uuid, { price: price + 10 });
    connect(shop, branch);
    await page.getByRole("link", { name: "Conflicts 2" }).click();
    await page.getByRole("article").first().focus();
    await hurry("1", "1");
    await page.getByText("There are no conflicts").waitFor();
  });
});
