import { memoryStorage, openReplica } from "@concordat/concordat";
import type { Page } from "playwright-core";
import { describe, expect, it, onTestFinished } from "vitest";
import { z } from "zod";
import { barriersOnAnyScreen } from "../testing/barriers.js";
import { hasChromium } from "../testing/chromium.js";
import { pageOpener, tabAndEnter } from "../testing/data-pages.js";
import { createNode } from "../testing/nodes.js";
import { startUi } from "../testing/ui.js";

const choose = (page: Page, name: string, text: string | Uint8Array): Promise<void> =>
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
    await page.getByText(/line 2 has no key/).waitFor();
    await page.getByLabel("Match rows to entries by").selectOption("sku");
    await page.getByRole("checkbox", { name: /^price 1 cell differs/ }).check();
    await page.getByRole("row", { name: "Assam price from 9.5 to 10.5" }).waitFor();
    await page.getByText("concordat import prices.csv --kind product --key sku --update price").waitFor();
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

  it("keeps changes and deletions once the last edition is chosen, and covers no button with the undo bar", async () => {
    const replica = await openReplica({ storage: memoryStorage(), attributes: { sku: { unique: true } } });
    onTestFinished(() => replica.close());
    const page = await open(replica, "/import");
    await page.setViewportSize({ width: 1280, height: 800 });
    const january = "sku,name,price\nT1,Assam,9\nT2,Sencha,12\n";
    await choose(page, "prices.csv", january);
    await page.getByRole("button", { name: "Create 2 entries" }).click();
    await page.getByText(/created 2 entries/).waitFor();
    for (const { uuid, attributes } of (await replica.list()).entries)
      await (attributes.sku === "T1" ? replica.modify(uuid, { name: "Black tea" }) : replica.delete(uuid));

    await choose(page, "prices.csv", january.replace("9", "10"));
    await page.getByRole("checkbox", { name: /^name 1 cell differs/ }).waitFor();
    expect(await page.getByRole("main").textContent()).not.toContain("--");
    expect(await barriersOnAnyScreen(page)).toEqual([]);
    await page
      .getByLabel("Last edition", { exact: true })
      .setInputFiles({ name: "prices.csv", mimeType: "text/csv", buffer: Buffer.from(january) });
    const confirm = page.getByRole("button", { name: "Replace values in 1 entry" });
    await confirm.waitFor();
    const [bar, main] = [
      await page.getByLabel("Last action").boundingBox(),
      await page.getByRole("main").boundingBox(),
    ];
    expect(bar?.y).toBeGreaterThanOrEqual((main?.y ?? 0) + (main?.height ?? 0));
    await confirm.click();
    await page.getByText(/and updated 1/).waitFor();
    expect((await replica.list()).entries).toMatchObject([{ attributes: { name: "Black tea", price: 10 } }]);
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
    await page.getByRole("button", { name: "The times are in UTC" }).click();
    await page.getByLabel("Match rows to entries by").selectOption("shop");
    await page.getByText(/has the same shop/).waitFor();
    await page.getByLabel("Key column 2").selectOption("sku");
    await page.getByRole("button", { name: "Create 3 entries" }).click();
    await page.getByText(/created 3 entries/).waitFor();
  });

  it("offers the choice that solves each stop, and names no flag", async () => {
    const kinds = {
      supplier: { name: { type: "string" } },
      product: {
        name: { type: "string" },
        price: { type: "number" },
        since: { type: "string", format: "day" },
        supplier: { reference: "supplier" },
      },
    } as const;
    const replica = await openReplica({ storage: memoryStorage(), kinds });
    onTestFinished(() => replica.close());
    const supplier = await replica.kinds.supplier.create({ name: "Müller" });
    const page = await open(replica, "/import?kind=product");
    await choose(page, "excel.csv", Buffer.from("name;price;since;supplier\nKäse;1.250;24.12.2026;Müller\n", "latin1"));
    await page.getByRole("row", { name: /^Käse, Müller Western Europe and/ }).waitFor();
    expect(await barriersOnAnyScreen(page)).toEqual([]);
    for (const name of [
      "Use windows-1252",
      "Decimal separator: comma",
      "Read 24.12.2026 in since as 24 December 2026",
      "Its name, such as Müller",
    ]) {
      const button = page.getByRole("button", { name });
      await button.waitFor();
      expect(await page.getByRole("main").textContent()).not.toContain("--");
      await button.click();
    }
    await page.getByRole("button", { name: "Create 1 entry" }).click();
    await page.getByText(/created 1 entry/).waitFor();
    const product = await replica.kinds.product.first();
    expect(product?.attributes).toEqual({ name: "Käse", price: 1250, since: "2026-12-24", supplier });
  });

  it("asks for the kind before it would create entries without a kind", async () => {
    const kinds = { product: { sku: { type: "string", unique: true }, price: { type: "number" } } } as const;
    const replica = await openReplica({ storage: memoryStorage(), kinds });
    onTestFinished(() => replica.close());
    await replica.kinds.product.create({ sku: "T1", price: 4 });
    const page = await open(replica, "/import");
    await choose(page, "prices.csv", "sku,price\nT1,5\nT2,6\n");
    await page.getByText("Which kind of entry are these rows?").waitFor();
    expect(await page.getByRole("button", { name: /^Create/ }).count()).toBe(0);
    await page.getByRole("button", { name: "product", exact: true }).click();
    await page.getByRole("button", { name: "Write the file's values to these columns" }).click();
    await page.getByRole("button", { name: "Create 1 and replace values in 1 entry" }).waitFor();
  });

  it("opens the import for a file that is dropped on a table", async () => {
    const replica = await openReplica({ storage: memoryStorage() });
    onTestFinished(() => replica.close());
    await replica.create({ kind: "tea", name: "Assam" });
    const page = await open(replica, "/data?kind=tea");
    await page.getByRole("heading", { name: "tea" }).waitFor();
    const dataTransfer = await page.evaluateHandle(`{
      const transfer = new DataTransfer();
      transfer.items.add(new File(["name,price\\nSencha,12\\n"], "teas.csv"));
      transfer;
    }`);
    await page.getByRole("grid").dispatchEvent("drop", { dataTransfer });
    await page.getByRole("button", { name: "Insert the rows as new entries" }).click();
    await page.getByRole("button", { name: "Create 1 entry" }).waitFor();
    expect(await page.getByLabel("Kind", { exact: true }).inputValue()).toBe("tea");
  });

  it("keeps the strings that validators declare", async () => {
    const product = {
      code: { type: z.string().regex(/^\d+$/) },
      title: { type: z.coerce.string() },
      address: { type: z.object({ zip: z.string() }) },
    };
    const replica = await openReplica({ storage: memoryStorage(), kinds: { product } });
    onTestFinished(() => replica.close());
    const page = await open(replica, "/import?kind=product");
    await choose(page, "a.csv", 'code,title,address.zip\n40063,1.10,80331\n01234,"""Why?""",01067\n5,NULL,NULL\n');
    await page.getByRole("button", { name: "Create 3 entries" }).click();
    await page.getByText(/created 3 entries/).waitFor();
    expect((await replica.kinds.product.query()).entries.map(({ attributes }) => attributes)).toEqual(
      expect.arrayContaining([
        { code: "40063", title: "1.10", address: { zip: "80331" } },
        { code: "01234", title: '"Why?"', address: { zip: "01067" } },
        { code: "5" },
      ]),
    );
  });

  it("offers no import of a faulty file, and changes the kind of an entry only on request", async () => {
    const replica = await openReplica({ storage: memoryStorage() });
    onTestFinished(() => replica.close());
    const uuid = await replica.create({ kind: "user", name: "Ann" });
    const page = await open(replica, "/import?kind=profile");
    const rows = Array.from({ length: 600 }, (_, at) => `${at},40000,${"x".repeat(500)}\n`).join("");
    await choose(page, "late.csv", `id,zip,note\n${rows}600,05408,\n`);
    await page.getByText(/line 602 has "05408"/).waitFor();
    await choose(page, "state.ldif", "dn: uid=ann\nnsAccountLock;vucsn-67f7: true\n");
    await page.getByText(/replication state/).waitFor();
    expect(await page.getByRole("button", { name: /^Create/ }).count()).toBe(0);
    await choose(page, "profiles.csv", `uuid,name\n${uuid},annie\n`);
    await page.getByRole("button", { name: "Change the kind of the existing entries" }).click();
    await page.getByRole("button", { name: "Replace values in 1 entry" }).click();
    await page.getByText(/^Imported profiles.csv:/).waitFor();
    expect((await replica.get(uuid))?.attributes).toEqual({ kind: "profile", name: "annie" });
  });

  it("accepts a second value of an LDIF file's key", async () => {
    const replica = await openReplica({ storage: memoryStorage() });
    onTestFinished(() => replica.close());
    const uuid = await replica.create({ dn: "uid=bob", mail: "bob" });
    const page = await open(replica, "/import");
    await choose(page, "people.ldif", "dn: uid=bob\nmail: bob\nmail: rob\n");
    await page.getByRole("textbox", { name: "Match rows to entries by" }).fill("mail");
    await page.getByText(/has the same dn/).waitFor();
    await page.getByRole("button", { name: "Update all such entries at once" }).click();
    await page.getByRole("checkbox", { name: /^mail/ }).check();
    await page.getByRole("button", { name: "Replace values in 1 entry" }).click();
    await page.getByText(/^Imported people.ldif:/).waitFor();
    expect((await replica.get(uuid))?.attributes.mail).toEqual(["bob", "rob"]);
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
