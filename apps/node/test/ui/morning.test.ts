import { connect, inspect, memoryStorage, openReplica, type Replica, type Uuid } from "@concordat/concordat";
import type { Browser, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { hasChromium, launchChromium } from "../testing/chromium.js";

describe.runIf(hasChromium)("everyday tasks using only the keyboard", () => {
  let browser: Browser;
  let page: Page;
  let [shop, branch]: Replica[] = [];
  const uuids = new Map<string, Uuid>();

  beforeAll(async () => {
    browser = await launchChromium();
  });

  afterAll(() => browser.close());

  /** Sets up a shop that deleted a product while its disconnected branch took orders for that product. */
  beforeEach(async () => {
    const attributes = { customer: { reference: true }, product: { reference: true }, number: { ordered: true } };
    [shop, branch] = await Promise.all([1, 2].map(() => openReplica({ storage: memoryStorage(), attributes })));
    if (!shop || !branch) return;
    const add = async (name: string, attributes: object): Promise<void> => {
      uuids.set(name, (await shop?.create({ name, ...attributes })) as Uuid);
    };
    for (const name of ["Ingrid Dubois", "Hans Meier"]) await add(name, { kind: "customer" });
    for (const [at, name] of ["Assam", "Keemun", "Oolong", "Sencha", "Yunnan"].entries())
      await add(name, { kind: "product", price: at + 1.5 });
    for (let number = 10_200; number < 10_220; number += 1)
      uuids.set(
        `${number}`,
        await shop.create({
          kind: "order",
          number,
          customer: uuids.get("Hans Meier") ?? "",
          due: "2026-10-21T09:00:00.000Z",
        }),
      );
    const connection = connect(shop, branch);
    await branch.waitFor(shop.token());
    connection.disconnect();
    await shop.delete(uuids.get("Assam") as Uuid);
    for (let number = 1; number <= 30; number += 1)
      await branch.create({ kind: "order", number, product: uuids.get("Assam") ?? "" });
    connect(shop, branch);
    await shop.waitFor(branch.token());
    page = await browser.newPage({ timezoneId: "Europe/Berlin" });
    page.setDefaultTimeout(100_000);
    await page.goto((await inspect(shop)).url);
    await page.getByRole("grid").waitFor();
  });

  afterEach(async () => {
    await page?.close();
    await Promise.all([shop?.close(), branch?.close()]);
  });

  const press = async (...keys: readonly string[]): Promise<void> => {
    for (const key of keys) await page.keyboard.press(key);
  };

  /** Presses Tab until the given element has focus. */
  const tabTo = async (role: Parameters<Page["getByRole"]>[0], name: string | RegExp, key = "Tab"): Promise<void> => {
    const wanted = page.getByRole(role, { name }).first();
    await wanted.waitFor();
    for (let presses = 0; presses < 60; presses += 1) {
      if (await wanted.evaluate((element) => element === element.ownerDocument.activeElement)) return;
      await press(key);
    }
    throw new Error(`${name} cannot be reached with the Tab key`);
  };

  const entry = async (name: string) => (await shop?.get(uuids.get(name) as Uuid))?.attributes;

  it("finds an order by its number, edits its date, and picks its customer by name", async () => {
    await press("Control+K");
    await page.keyboard.type("10207");
    await page.getByRole("option", { name: "10207" }).waitFor();
    await press("Enter");
    await page.getByRole("heading", { level: 1, name: "10207" }).waitFor();
    await tabTo("button", "Edit");
    await press("Enter");
    await tabTo("textbox", "due");
    await press("Control+A");
    await page.keyboard.type("2026-12-24 18:00");
    await tabTo("combobox", "customer", "Shift+Tab");
    await press("Control+A");
    await page.keyboard.type("ingrid");
    await page.getByRole("option", { name: "Ingrid Dubois" }).waitFor();
    await press("Enter");
    await tabTo("button", "Save");
    await press("Enter");
    await page.getByText("Changed customer, due of 10207").waitFor();
    expect(await entry("10207")).toMatchObject({
      customer: uuids.get("Ingrid Dubois"),
      due: "2026-12-24T17:00:00.000Z",
    });
  });

  it("corrects three prices in the table, undoes one, and deletes two entries together", async () => {
    await tabTo("link", /^product/, "Shift+Tab");
    await press("Enter");
    await page.getByRole("rowheader", { name: "Keemun" }).waitFor();
    await page.locator('th[aria-sort="ascending"]').waitFor();
    await tabTo("link", "Keemun");
    await press("ArrowRight", "Enter");
    await page.keyboard.type("9.90");
    await press("Enter");
    await page.keyboard.type("1,234.5");
    await press("Enter", "F2");
    await page.keyboard.type("7");
    await press("Enter");
    await page.getByText("Changed price of Sencha").waitFor();
    expect([await entry("Keemun"), await entry("Oolong"), await entry("Sencha")]).toMatchObject([
      { price: 9.9 },
      { price: 1234.5 },
      { price: 7 },
    ]);
    await press("Control+Z");
    await page.getByText("Undone: Changed price of Sencha").waitFor();
    expect(await entry("Sencha")).toMatchObject({ price: 4.5 });

    await press("Home", "Space", "ArrowUp", "Space");
    await page.getByText("2 selected").waitFor();
    await tabTo("button", "Delete", "Shift+Tab");
    await press("Enter");
    await page.getByText("No other entry refers to them").waitFor();
    await press("Tab", "Enter");
    await page.getByText("Deleted 2 entries").waitFor();
    expect([await entry("Sencha"), await entry("Yunnan")]).toEqual([undefined, undefined]);
  });

  it("resolves all conflicts caused by one deletion in a single step", async () => {
    await tabTo("link", "Conflicts 1", "Shift+Tab");
    await press("Enter");
    await page.getByText(/was deleted, but 30 orders refer to it/).waitFor();
    await tabTo("article", "reference conflict on product");
    await press("1");
    await page.getByText("There are no conflicts").waitFor();
    expect((await shop?.conflicts())?.conflicts).toEqual([]);
  });
});
