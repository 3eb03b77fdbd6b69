import { memoryStorage, openReplica } from "@concordat/concordat";
import type { Page } from "playwright-core";
import { describe, expect, it, onTestFinished } from "vitest";
import { barriersOnAnyScreen } from "../testing/barriers.js";
import { hasChromium } from "../testing/chromium.js";
import { pageOpener, tabAndEnter } from "../testing/data-pages.js";
import { createNode } from "../testing/nodes.js";
import { startUi } from "../testing/ui.js";

const choose = (page: Page, name: string, text: string): Promise<void> =>
  page.getByLabel("File to import").setInputFiles({ name, mimeType: "text/csv", buffer: Buffer.from(text) });

describe.runIf(hasChromium)("importing a file in the web UI", () => {
  const open = pageOpener();

  it("asks how to match rows to entries, previews the import, runs it on a daemon, and undoes it", async () => {
    const node = await createNode();
    await node.start();
    const assam = await node.put({ kind: "product", sku: "T1", name: "Assam", price: 9.5 });
    await node.put({ kind: "product", sku: "T2", name: "Sencha", price: 12 });
    const before = await node.export();
    const ui = await startUi(node, "--no-open");
    onTestFinished(async () => {
      await ui.stop();
    });
    const page = await open(ui.url, "/data?kind=product");
    await tabAndEnter(page.getByRole("link", { name: "Import" }));
    await choose(page, "prices.csv", "sku,name,price\nT1,Assam,10.5\nT2,Sencha,12\nT3,Oolong,14\n");
    await tabAndEnter(page.getByRole("button", { name: "Update the existing entries" }));
    await page.getByRole("row", { name: "Assam price from 9.5 to 10.5" }).waitFor();
    await page.getByText("concordat import prices.csv --kind product --key sku").waitFor();
    expect(await barriersOnAnyScreen(page)).toEqual([]);
    expect(await node.export()).toBe(before);

    await tabAndEnter(page.getByRole("button", { name: "Create 1 and replace values in 1 entry" }));
    await page.getByText("Imported prices.csv: created 1 entry and updated 1.").waitFor();
    expect((await node.entry(assam)).attributes.price).toBe(10.5);

    await tabAndEnter(page.getByRole("button", { name: "Undo… the import of prices.csv" }));
    await tabAndEnter(page.getByRole("button", { name: "Undo and replace the imported values" }));
    await page.getByRole("row", { name: /prices.csv .* Undone/ }).waitFor();
    expect(await barriersOnAnyScreen(page)).toEqual([]);
    expect((await node.entry(assam)).attributes.price).toBe(9.5);
    expect((await node.status()).totals.liveEntries).toBe(2);
  });

  it("imports with a composite key and a time zone", async () => {
    const replica = await openReplica({
      storage: memoryStorage(),
      attributes: { shop: { type: "string" }, sku: { type: "string" }, counted: { type: "date" } },
    });
    onTestFinished(() => replica.close());
    const page = await open(replica, "/import");
    await choose(page, "stock.csv", "shop,sku,counted\nnorth,T1,2024-03-05 14:30\nnorth,C1,\nsouth,T1,\n");
    await page.getByText(/has no time zone/).waitFor();
    await page.getByText("File format", { exact: true }).click();
    await page.getByLabel("Time zone").fill("UTC");
    await page.getByLabel("Match rows to entries by").selectOption("shop");
    await page.getByText(/has the same shop/).waitFor();
    await page.getByLabel("Key column 2").selectOption("sku");
    await page.getByRole("button", { name: "Create 3 entries" }).click();
    await page.getByText(/created 3 entries/).waitFor();
  });

  it("warns about a column that the kind does not declare", async () => {
    const kinds = { product: { sku: { type: "string", unique: true }, cents: { type: "integer" } } } as const;
    const replica = await openReplica({ storage: memoryStorage(), kinds });
    onTestFinished(() => replica.close());
    await replica.kinds.product.create({ sku: "T1", cents: 280 });
    const page = await open(replica, "/import?kind=product");
    await choose(page, "prices.csv", "sku,price\nT1,290\n");
    await page.getByText(/does not declare the column "price" \(did you mean "cents"\?\)/).waitFor();
    expect(await barriersOnAnyScreen(page)).toEqual([]);
  });

  it("does not allow importing a file with a rejected row, and accepts the corrected file", async () => {
    const replica = await openReplica({ storage: memoryStorage(), attributes: { name: { required: true } } });
    onTestFinished(() => replica.close());
    const page = await open(replica, "/import");
    await choose(page, "teas.csv", "sku,name\nT1,Assam\nT2,\n");
    await page.getByText(/line 3 was rejected/).waitFor();
    expect(await page.getByRole("button", { name: /^Create/ }).count()).toBe(0);
    await choose(page, "teas.csv", "sku,name\nT1,Assam\nT2,Sencha\n");
    await page.getByRole("button", { name: "Create 2 entries" }).click();
    await page.getByRole("link", { name: "View the entries" }).click();
    await page.getByRole("rowheader", { name: "Sencha" }).waitFor();
  });
});
