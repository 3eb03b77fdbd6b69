// A new user's small mistakes. The web UI must say what has really happened, and what to do next.
import { memoryStorage, openReplica } from "@concordat/concordat";
import type { Page } from "playwright-core";
import { describe, expect, it, onTestFinished } from "vitest";
import { hasChromium } from "../testing/chromium.js";
import { cellOf, pageOpener, visit } from "../testing/data-pages.js";

const kinds = {
  supplier: { name: { type: "string" }, city: { type: "string" } },
  product: {
    name: { type: "string" },
    sku: { type: "string", unique: true },
    price: { type: "number" },
    stock: { merge: "counter" },
    supplier: { reference: "supplier" },
  },
} as const;

const openShop = async () => {
  const replica = await openReplica({ storage: memoryStorage(), kinds });
  onTestFinished(() => replica.close());
  await replica.setHistory({ enabled: true });
  const tea = await replica.kinds.product.create({ name: "Tea", sku: "T1", price: 5, stock: 3 });
  return { replica, tea };
};

const click = (page: Page, name: string | RegExp): Promise<void> => page.getByRole("button", { name }).click();

const choose = (page: Page, text: string): Promise<void> =>
  page
    .getByLabel("File to import")
    .setInputFiles({ name: "list.csv", mimeType: "text/csv", buffer: Buffer.from(text) });

describe.runIf(hasChromium)("everyday work in the web UI", () => {
  const open = pageOpener();

  it("names the entry that keeps an import from being undone, and offers the undo again", async () => {
    const { replica, tea } = await openShop();
    const page = await open(replica, "/import?kind=supplier");
    await choose(page, "name;city\nMüller;Bonn\nRossi;Turin\n");
    await click(page, "Create 2 entries");
    await page.getByText("created 2 entries").waitFor();
    const { entries } = await replica.kinds.supplier.query({ orderBy: "name" });
    const buyers = [tea, await replica.kinds.product.create({ name: "Coffee" })];
    for (const [at, uuid] of buyers.entries())
      await replica.kinds.product.modify(uuid, { supplier: entries[at]?.uuid ?? expect.unreachable() });

    const steps = [
      [/^Could not undo.*“Müller” was not deleted, because entry “Tea” refers/, "Imported"],
      [/^Partly undone.*Deleted 1 entry.*“Müller” was not deleted/, "Partly undone"],
      [/^Undone/, "Undone"],
    ] as const;
    for (const [at, [message, state]] of steps.entries()) {
      await click(page, "Undo… the import of list.csv");
      await click(page, "Undo and replace the imported values");
      await page.getByRole("status").getByText(message).waitFor();
      await page.getByRole("row", { name: "list.csv" }).getByText(state, { exact: true }).waitFor();
      expect(await replica.kinds.supplier.count()).toBe(2 - at);
      const buyer = buyers.pop();
      if (buyer) await replica.delete(buyer);
    }
    expect(await page.getByRole("button", { name: "Undo…" }).count()).toBe(0);
  });

  it("has a tab for a kind that is not declared, and each tab's number equals its list", async () => {
    const { replica } = await openShop();
    for (const values of [{ name: "Note" }, { name: "Odd", kind: 5 }]) await replica.create(values);
    const page = await open(replica, "/import?kind=artikel");
    await choose(page, "name;preis\nTee;1,60 €\nKaffee;7,25 €\n");
    await click(page, "Create 2 entries");
    await page.getByText("created 2 entries").waitFor();
    await visit(page, "/data");
    const tabs = page.getByRole("navigation", { name: "Entry kinds" });
    for (const [name, count] of Object.entries({ artikel: 2, "Without a kind": 1, "All entries": 5, product: 1 })) {
      await tabs.getByRole("link", { name: `${name} ${count}` }).click();
      await expect.poll(() => page.getByRole("rowheader").count()).toBe(count);
    }
  });

  it("reverts no other entry on Ctrl+Z while a form is open", async () => {
    const { replica, tea } = await openShop();
    const note = await replica.create({ name: "Note", text: "Keep this" });
    const page = await open(replica, "/data?kind=product");
    await cellOf(page, "Tea", "price").click();
    await page.keyboard.type("6\n");
    await page.getByText("Changed price of Tea").waitFor();
    await visit(page, `/entry/${note}`);
    await click(page, /^Edit$/);
    await click(page, "Remove text");
    await page.keyboard.press("Control+Z");
    // Writes run in order, so an undo would precede this write.
    await click(page, "Save");
    await page.getByText("Changed text of Note").waitFor();
    expect((await replica.kinds.product.get(tea))?.attributes.price).toBe(6);
  });

  it("keeps the separator after a choice, and reads a price with a currency", async () => {
    const { replica } = await openShop();
    const page = await open(replica, "/import?kind=product");
    await choose(page, "SKU;Name;Price\nC1;Coffee;7,25 €\n");
    await click(page, "Write to the existing attributes");
    await click(page, "Create 1 entry");
    await page.getByText("created 1 entry").waitFor();
    expect((await replica.kinds.product.first({ where: { sku: "C1" } }))?.attributes.price).toBe(7.25);
  });

  it("explains a duplicate, a counter with decimals and a filter with a decimal comma", async () => {
    const { replica, tea } = await openShop();
    const page = await open(replica, `/new?kind=product&from=${tea}`);
    await click(page, /^Create$/);
    await page.getByText('"sku" of the new entry must be unique, but entry “Tea” already has').waitFor();

    await visit(page, "/data?kind=product");
    await cellOf(page, "Tea", "stock").click();
    await page.keyboard.type("2,5\n");
    await page.getByText("A counter has no decimals. Enter a whole number.").waitFor();
    await page.keyboard.press("Escape");

    await page.getByRole("combobox", { name: "Search" }).fill("price gt 4,9");
    await page.keyboard.press("Enter");
    await click(page, "Filter by price gt 4.9");
    await page.getByRole("rowheader", { name: "Tea" }).waitFor();
  });
});
