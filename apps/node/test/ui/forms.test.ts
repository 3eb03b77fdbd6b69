import { defineKinds, inspect, memoryStorage, openReplica } from "@concordat/concordat";
import type { Browser, Locator, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { z } from "zod";
import { barriersOn } from "../testing/barriers.js";
import { hasChromium, launchChromium, REGIONS } from "../testing/chromium.js";

const kinds = defineKinds({
  product: {
    name: { type: "string" },
    kg: { type: "number", stored: "weight" },
    cents: { type: z.number().transform((amount) => (amount < 100 ? Math.round(amount * 100) : amount)), default: 4.8 },
    state: { type: z.enum(["draft", "listed"]) },
    shelf: { type: z.int() },
    due: { type: "date" },
    sizes: { type: "number", merge: "set" },
    stock: { merge: "counter" },
    photo: { type: "file" },
  },
  batch: { product: { reference: "product", belongs: "cascade" } },
});

const press = (within: Page | Locator, name: string) => within.getByRole("button", { name, exact: true }).click();

describe.runIf(hasChromium).each(REGIONS)("the forms of the web UI with $locale", (region) => {
  const ambiguous = region.locale === "de-DE" ? "1.250" : "1,250";
  let browser: Browser;

  beforeAll(async () => {
    browser = await launchChromium();
  });

  afterAll(() => browser.close());

  const openProduct = async (prepare?: (page: Page) => Promise<unknown>) => {
    const db = await openReplica({ storage: memoryStorage(), kinds });
    const due = new Date("2026-10-25T01:30:00.123Z");
    const uuid = await db.kinds.product.create({ name: "Tea", kg: 1.125, cents: 5, due, stock: 10 });
    await db.kinds.batch.create({ product: uuid });
    const page = await browser.newPage(region);
    page.setDefaultTimeout(100_000);
    onTestFinished(() => page.close().then(() => db.close()));
    await prepare?.(page);
    await page.goto((await inspect(db)).url);
    await page.getByRole("navigation", { name: "Entry kinds" }).waitFor();
    await page.evaluate(`location.hash = "/entry/${uuid}"`);
    await page.getByRole("link", { name: "Duplicate" }).waitFor();
    const field = (name: string) => page.getByLabel(name, { exact: true });
    const see = (text: string | RegExp) => page.getByText(text).first().waitFor();
    const readAll = async () => (await db.kinds.product.query({})).entries.map(({ attributes }) => attributes);
    return { db, page, field, see, readAll };
  };

  it("follows the schema, rejects ambiguous input, and reports a converted value", async () => {
    const { page, field, see, readAll } = await openProduct();
    const [before] = await readAll();
    await press(page, "Edit");
    await see(`in the time zone ${region.timezoneId}`);
    await field("kg").fill((await field("kg").inputValue()).replace("2", "7"));
    await field("cents").fill("6");
    await field("state").selectOption("listed");
    await field("shelf").fill("3");
    const due = await field("due").inputValue();
    await field("due").fill("03.04.2026");
    await field("sizes").fill(ambiguous);
    await field("photo").setInputFiles({ name: "big.png", mimeType: "image/png", buffer: Buffer.alloc(4_000_001) });
    await press(page, "Save");
    for (const problem of ["Enter a time such as", `${ambiguous} is ambiguous`, "too large"]) await see(problem);
    expect(await barriersOn(page)).toEqual([]);

    await field("due").fill(due);
    await field("sizes").fill("0,125");
    await field("photo").setInputFiles({ name: "tea.png", mimeType: "image/png", buffer: Buffer.from([137, 0]) });
    await see("tea.png (2 B)");
    await press(page, "Save");
    await see("The node stored cents as “600” instead of “6”.");
    const photo = { name: "tea.png", type: "image/png", bytes: new Uint8Array([137, 0]) };
    expect(await readAll()).toEqual([
      { ...before, kg: 1.175, cents: 600, state: "listed", shelf: 3, sizes: [0.125], photo },
    ]);
    await press(page, "Undo");
    await see("Undone");
    expect(await readAll()).toEqual([before]);
  });

  it("rejects ambiguous input in cells, filters and bulk edits", async () => {
    const { page, field, see, readAll } = await openProduct();
    const before = await readAll();
    await page
      .getByRole("link", { name: /^product/ })
      .first()
      .click();
    await page.getByRole("row", { name: "Tea" }).getByText("1.125").click();
    await field("weight").and(page.getByRole("textbox")).fill(ambiguous);
    await page.keyboard.press("Enter");
    await see("is ambiguous");
    await field("weight").and(page.getByRole("textbox")).press("Escape");
    await field("Search").fill('due gt "03.04.2026"');
    await page.keyboard.press("Enter");
    await see("due: Enter a time such as");
    await page.getByRole("row", { name: "Tea" }).getByRole("checkbox").check();
    await press(page, "Edit");
    await field("Attribute").selectOption({ label: "kg" });
    await field("New value").fill(ambiguous);
    await press(page, "Replace kg in 1 entry");
    await see(/Failed: .* is ambiguous/);
    expect(await readAll()).toEqual(before);
  });

  it("creates one exact duplicate despite a lost response, and a new entry with its default", async () => {
    const { page, see, readAll } = await openProduct();
    const [original] = await readAll();
    await page.getByRole("link", { name: "Duplicate" }).click();
    await page.route("**/transactions", (route) => route.fetch().then(() => route.abort()), { times: 1 });
    await press(page, "Create");
    await see("not responding");
    await press(page, "Create");
    await see("Created Tea");
    expect(await readAll()).toEqual([original, original]);
    await page
      .getByRole("link", { name: /^product/ })
      .first()
      .click();
    await page.getByRole("link", { name: "New entry" }).click();
    await press(page, "Create");
    await page.getByRole("link", { name: "Duplicate" }).waitFor();
    expect((await readAll()).map(({ cents }) => cents).sort()).toEqual([480, 500, 500]);
  });

  it("adds to a counter once, even if the server has forgotten the lost response", async () => {
    const { page, field, see, readAll } = await openProduct();
    await press(page, "Edit");
    await field("stock").fill("60");
    await page.route("**/transactions", (route) => route.fetch().then(() => route.abort()), { times: 1 });
    await page.route("**/sent/*", (route) => route.fulfill({ status: 404 }));
    for (const outcome of ["not responding", "your earlier attempt", "Duplicate"]) {
      await press(page, "Save");
      await see(outcome);
    }
    expect(await readAll()).toMatchObject([{ stock: 60 }]);
  });

  it("names the kinds that a deletion cascades to, and restores their entries", async () => {
    const { db, page, see } = await openProduct();
    await press(page, "Delete");
    await see("The entries of the kind “batch” that belong to it are deleted too.");
    expect(await barriersOn(page)).toEqual([]);
    await press(page.getByRole("dialog"), "Delete");
    await press(page, "Undo");
    await see("Undone");
    expect(await db.kinds.batch.count({})).toBe(1);
  });

  it("imports with null markers, date patterns and foreign keys", async () => {
    const { db, page, see } = await openProduct();
    await page.evaluate('location.hash = "/import?kind=parcel"');
    const buffer = Buffer.from("grams,sent,product\n3750,03/04/2026,Tea\nNA,04/04/2026,Tea\n");
    await page.getByLabel("File to import").setInputFiles({ name: "parcels.csv", mimeType: "text/csv", buffer });
    // A click could close the options, because the page opens them itself when the import stops.
    await page.getByText("File format").waitFor();
    await page.evaluate('document.querySelector(".import-options details").open = true');
    await page.getByLabel("Date patterns").fill("sent=DD/MM/YYYY");
    await page.getByLabel("Foreign keys").fill("product=product.name");
    await page.getByLabel("Cells to read as empty").fill("grams=NA");
    await see("Create 2 entries");
    expect(await barriersOn(page)).toEqual([]);
    await press(page, "Create 2 entries");
    await see("Imported parcels.csv:");
    const [tea] = (await db.kinds.product.query({})).entries;
    const values = (await db.list({ limit: 10 })).entries.map(({ attributes }) => attributes);
    expect(values).toContainEqual({ kind: "parcel", sent: "2026-04-04", product: tea?.uuid });
  });
});
