import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { memoryStorage, openReplica, type Replica, serve } from "@concordat/concordat";
import { describe, expect, it, onTestFinished } from "vitest";
import { barriersOnAnyScreen } from "../testing/barriers.js";
import { hasChromium } from "../testing/chromium.js";
import { cellOf, pageOpener, tabAndEnter, visit } from "../testing/data-pages.js";
import { freePort } from "../testing/free-port.js";

/** Starts headquarters with two products, and a shop that reads them and writes its own orders. */
const openShop = async () => {
  const folder = await mkdtemp(join(tmpdir(), "concordat-areas-"));
  const product = {
    area: { type: "string", fixed: false },
    name: { type: "string" },
    price: { type: "number" },
  } as const;
  const hq: Replica = await openReplica({ storage: memoryStorage(), kinds: { product } });
  const shop = await openReplica({ storage: memoryStorage() });
  onTestFinished(async () => {
    await Promise.all([hq.close(), shop.close()]);
    await rm(folder, { recursive: true });
  });
  const assam = await hq.create({ kind: "product", area: "all", name: "Assam", price: 9.5 });
  await hq.create({ kind: "product", area: "all", name: "Sencha", price: 12 });
  const origin = `repl://127.0.0.1:${await freePort()}`;
  const { members } = await serve(hq, { directory: join(folder, "hq"), origin });
  const token = await members.invite({ name: "basel", reads: ["all", "basel"], writes: ["basel"], gives: [] });
  await (await serve(shop, { directory: join(folder, "shop") })).members.join(token);
  return { hq, shop, assam };
};

const namesAt = async (replica: Replica) => (await replica.list()).entries.map(({ attributes }) => attributes.name);

describe.runIf(hasChromium)("areas and sites in the data browser", () => {
  const open = pageOpener();

  it("assigns a new product to the same area as the other products, and shows which sites replicate it", async () => {
    const { hq, shop } = await openShop();
    const page = await open(hq, "/new?kind=product");
    await page.getByLabel("name", { exact: true }).fill("Christmas Blend");
    const area = page.getByRole("combobox", { name: "area", exact: true });
    expect(await area.getByRole("option").allInnerTexts()).toEqual(["No area", "all", "basel", "Another area…"]);
    expect(await area.inputValue()).toBe("all");
    await page.getByRole("button", { name: "Create", exact: true }).click();
    await page.getByRole("heading", { name: "Christmas Blend" }).waitFor();
    await page.getByText("Held by the site basel.").waitFor();
    await expect.poll(() => namesAt(shop)).toContain("Christmas Blend");
  });

  it("warns if an entry will not be replicated to any site, and moves an entry using the keyboard", async () => {
    const { hq, assam } = await openShop();
    const page = await open(hq, "/new?kind=salary");
    await page.getByText("Entries without an area are not replicated to any site.").waitFor();
    await page.getByRole("combobox", { name: "area", exact: true }).selectOption("Another area…");
    await page.getByLabel("Name of the other area").fill("bsael");
    await page.getByText("No site stores the area “bsael”.").waitFor();
    expect(await barriersOnAnyScreen(page)).toEqual([]);
    await page.getByRole("button", { name: "Cancel" }).click();

    await visit(page, "/data?kind=product");
    await cellOf(page, "Assam", "area").press("Enter");
    for (const key of ["ArrowDown", "Enter"]) await page.keyboard.press(key);
    await page.getByText("Changed area of Assam").waitFor();
    expect((await hq.get(assam))?.attributes.area).toBe("basel");
  });

  it("does not offer to edit a fixed area, and says how to hand the entry over", async () => {
    const kinds = { product: { name: { type: "string" }, area: { type: "string", fixed: true } } } as const;
    const db = await openReplica({ storage: memoryStorage(), kinds });
    onTestFinished(() => db.close());
    const assam = await db.kinds.product.create({ name: "Assam", area: "all" });
    const page = await open(db, "/data?kind=product");
    const advice = page.getByText("The area “all” is fixed. To hand the entry over");
    await cellOf(page, "Assam", "area").click();
    await advice.waitFor();
    await page.keyboard.press("Escape");
    await visit(page, `/entry/${assam}`);
    await page.getByRole("button", { name: "Edit", exact: true }).click();
    await advice.waitFor();
  });

  it("on a site, does not offer edits that the site would reject", async () => {
    const { shop, assam } = await openShop();
    await shop.create({ kind: "product", name: "House Blend", price: 5 });
    const page = await open(shop, "/data?kind=product");
    await cellOf(page, "Assam", "price").click();
    await page.getByText("This site has read-only access to the area “all”.").waitFor();
    expect(await page.locator("tbody :is(input:not([type=checkbox]), textarea, select)").count()).toBe(0);
    expect(await barriersOnAnyScreen(page)).toEqual([]);
    await page.keyboard.press("Escape");

    await page.getByLabel("Select Assam").check();
    await page.getByText("1 selected").waitFor();
    expect(await page.getByRole("button", { name: /^(Edit|Delete)$/ }).count()).toBe(0);
    await page.getByLabel("Select all rows").check();
    await page.getByRole("button", { name: "Delete" }).click();
    await page.getByText("This site can only read 2 of the 3 selected entries.").waitFor();
    await page.getByRole("button", { name: "Delete 1 entry" }).click();
    await page.getByText("Deleted House Blend").waitFor();

    await visit(page, `/entry/${assam}`);
    await page.getByText("This site has read-only access to the area.").waitFor();
    expect(await page.getByRole("button", { name: /^(Edit|Delete)$/ }).count()).toBe(0);
    await page.getByRole("link", { name: "Duplicate" }).click();
    const area = page.getByRole("combobox", { name: "area", exact: true });
    await expect.poll(() => area.getByRole("option").allInnerTexts()).toEqual(["basel"]);
  });

  it("previews a write that is held for review, and applies it", async () => {
    const { hq, shop, assam } = await openShop();
    const backup: Uint8Array[] = [];
    for await (const piece of hq.backup()) backup.push(piece);
    await hq.modify(assam, { area: "basel" });
    await expect.poll(async () => (await shop.get(assam))?.attributes.area).toBe("basel");
    await shop.modify(assam, { price: 8 });
    await hq.restore({ backup: ReadableStream.from(backup), discardLocalChanges: true });

    const page = await open(hq, "/conflicts");
    const card = page.getByRole("article");
    await card.getByRole("row", { name: /Assam.*price from 9.5 to 8/ }).waitFor();
    expect(await barriersOnAnyScreen(page)).toEqual([]);
    await tabAndEnter(card.getByRole("button", { name: "Apply the changes from basel" }));
    await page.getByText("There are no conflicts").waitFor();
    expect((await hq.get(assam))?.attributes.price).toBe(8);
  });
});
