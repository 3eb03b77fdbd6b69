import { actingAs, defineKinds, memoryStorage, openReplica, type Uuid } from "@concordat/concordat";
import { REMOVE } from "@concordat/replica";
import type { Page } from "playwright-core";
import { describe, expect, it, onTestFinished } from "vitest";
import { barriersOn, barriersOnAnyScreen } from "../testing/barriers.js";
import { hasChromium } from "../testing/chromium.js";
import { cellOf, pageOpener, visit } from "../testing/data-pages.js";

const kinds = defineKinds({
  product: {
    sku: { type: "string", unique: true },
    name: { type: "string" },
    price: { type: "number" },
    supplier: { type: "string" },
    state: { type: "string", default: "draft" },
    sizes: { merge: "map", type: "integer" },
  },
  customer: { name: { type: "string" }, town: { type: "string" } },
  order: { number: { type: "integer" }, customer: { reference: "customer" }, placedAt: { type: "date" } },
});

/** Opens a replica with the products Assam, Ceylon and Matcha, which cost 20, 21 and 22. */
const openShop = async () => {
  const replica = await openReplica({ storage: memoryStorage(), kinds, history: true });
  onTestFinished(() => replica.close());
  const uuids: Uuid[] = [];
  for (const [at, name] of ["Assam", "Ceylon", "Matcha"].entries())
    uuids.push(await replica.kinds.product.create({ name, sku: `T-${at}`, price: 20 + at }));
  const valuesOf = (name: string) =>
    Promise.all(uuids.map(async (uuid) => (await replica.get(uuid))?.attributes[name]));
  return { replica, uuids, valuesOf };
};

const rowNames = (page: Page) => page.getByRole("rowheader").allInnerTexts();

describe.runIf(hasChromium)("the table of a declared kind", () => {
  const open = pageOpener();

  it("keeps the focus in a cell whose value the web UI or the node has rejected", async () => {
    const { replica, valuesOf } = await openShop();
    const page = await open(replica, "/data?kind=product");
    for (const [name, wrong, key, problem, corrected] of [
      ["price", "12.5o", "Enter", "Enter a number", "12.5"],
      ["price", "1x", "Tab", "Enter a number", "13"],
      ["sku", "T-1", "ArrowDown", "Not saved", "T-9"],
    ] as const) {
      await cellOf(page, "Assam", name).click();
      await page.keyboard.type(wrong);
      await page.keyboard.press(key);
      await page.getByText(problem).waitFor();
      await page.keyboard.press("ControlOrMeta+A");
      await page.keyboard.type(`${corrected}\n`);
      await expect.poll(async () => `${(await valuesOf(name))[0]}`).toBe(corrected);
    }

    // Delay the request for the first cell until the web UI has rejected the value in the next cell. The node then
    // rejects the first value too, and the two cells receive focus one after the other.
    let answer = (): void => {};
    const isTyped = new Promise<void>((resolve) => {
      answer = resolve;
    });
    await page.route("**/api/v1/transactions", (route) => isTyped.then(() => route.continue()));
    await cellOf(page, "Ceylon", "sku").click();
    await page.keyboard.type("T-2");
    await page.keyboard.press("Tab");
    await page.keyboard.type("x\n");
    answer();
    await page.getByText("Not saved").waitFor();
    for (const corrected of ["14", "T-8"]) {
      await page.keyboard.press("ControlOrMeta+A");
      await page.keyboard.type(`${corrected}\n`);
    }
    await expect.poll(() => valuesOf("sku")).toEqual(["T-9", "T-8", "T-2"]);
    expect(await valuesOf("price")).toEqual([13, 14, 22]);
  });

  it("undoes an import with Ctrl+Z, and clears the undo history after a write that cannot be undone", async () => {
    const { replica, valuesOf } = await openShop();
    const page = await open(replica, "/data?kind=product");
    await cellOf(page, "Assam", "price").click();
    await page.keyboard.type("12.5\n");
    await page.getByText("Changed price of Assam").waitFor();
    await page.getByRole("link", { name: "Import" }).click();
    const importPrice = async (name: string, price: number): Promise<void> => {
      const buffer = Buffer.from(`sku,price\nT-2,${price}\n`);
      await page.getByLabel("File to import").setInputFiles({ name, mimeType: "text/csv", buffer });
      await page.getByRole("checkbox", { name: /^price / }).check();
      await page.getByRole("button", { name: "Replace values in 1 entry" }).click();
      await page.getByText(`Imported ${name}:`).waitFor();
    };
    await importPrice("wrong.csv", 1);
    await page.keyboard.press("Control+Z");
    await page.getByText("Undone: Imported wrong.csv").waitFor();
    expect(await valuesOf("price")).toEqual([12.5, 21, 22]);

    await importPrice("other.csv", 2);
    await page.getByRole("button", { name: "Undo… the import of other.csv" }).click();
    await page.getByRole("button", { name: "Undo and replace the imported values" }).click();
    await page.getByText("Undone: Imported other.csv").waitFor();
    expect(await page.getByRole("complementary", { name: "Last action" }).getByRole("button").count()).toBe(0);
  });

  it("shows all declared attributes in schema order with their defaults, and edits a map one key at a time", async () => {
    const { replica, uuids, valuesOf } = await openShop();
    // A creation stores its defaults. Without the stored value, the web UI must take the default from the schema.
    await replica.modify(uuids[0] as Uuid, { state: REMOVE });
    expect(await valuesOf("state")).toEqual([undefined, "draft", "draft"]);
    const page = await open(replica, "/data?kind=product");
    await cellOf(page, "Assam", "state").getByText("draft").waitFor();
    const headings = (await page.locator("th[data-column]").allInnerTexts()).map((text) => text.trim());
    expect(headings).toEqual(["name", "sku", "price", "supplier", "state", "sizes"]);
    await page.getByLabel("Select Ceylon").check();
    await page.getByRole("button", { name: "Edit", exact: true }).click();
    await page.getByRole("combobox", { name: "Attribute" }).selectOption("supplier");
    await page.getByLabel("New value").fill("Ada");
    await page.keyboard.press("Enter");
    await expect.poll(() => valuesOf("supplier")).toEqual([undefined, "Ada", undefined]);

    await visit(page, `/entry/${uuids[0]}`);
    await page.getByRole("heading", { level: 1, name: "Assam" }).waitFor();
    await page.getByRole("button", { name: "Edit", exact: true }).click();
    await page.getByText("The default is draft.").waitFor();
    await page.getByRole("textbox", { name: "supplier" }).fill("Bo");
    await page.getByRole("textbox", { name: "New key of sizes", exact: true }).fill("small");
    await page.getByLabel("Value of small in sizes").fill("5o");
    await page.getByText("small: Enter a number").waitFor();
    expect(await barriersOnAnyScreen(page)).toEqual([]);
    await page.getByLabel("Value of small in sizes").fill("50");
    await page.getByRole("button", { name: "Save" }).click();
    await page.getByText("of Assam").waitFor();
    expect((await replica.get(uuids[0] as Uuid))?.attributes).toEqual({
      kind: "product",
      name: "Assam",
      sku: "T-0",
      price: 20,
      supplier: "Bo",
      sizes: { small: 50 },
    });

    await visit(page, "/new?kind=product");
    expect(await page.getByRole("textbox", { name: "state" }).inputValue()).toBe("draft");
  });

  it("filters by calendar day and by a referenced entry's name, and does not sort a reference column by UUID", async () => {
    const { replica } = await openShop();
    const { customer, order } = replica.kinds;
    const [ann, bo] = [await customer.create({ name: "Ann Lee", town: "Bern" }), await customer.create({ name: "Bo" })];
    for (const [at, time] of ["04T23:59", "05T00:00", "05T12:30", "05T23:59", "06T00:00"].entries())
      await order.create({ number: at + 1, customer: at % 2 ? bo : ann, placedAt: new Date(`2026-03-${time}`) });
    const page = await open(replica, "/data?kind=order&sort=customer");
    await expect.poll(() => rowNames(page)).toEqual(["1", "2", "3", "4", "5"]);
    expect(await page.getByRole("columnheader", { name: "customer" }).getByRole("link").count()).toBe(0);
    expect(await page.locator("th[aria-sort]").getAttribute("aria-label")).toBe("number");

    await page.getByRole("button", { name: "Filter by placedAt" }).click();
    await page.keyboard.type("2026-03-05\n");
    await page.getByText("placedAt is on 2026-03-05").waitFor();
    await expect.poll(() => rowNames(page)).toEqual(["2", "3", "4"]);
    await page.getByRole("button", { name: "Filter by customer" }).click();
    await page.getByRole("combobox", { name: "Comparison" }).selectOption("contains");
    await page.getByRole("textbox", { name: "Value" }).fill("Ann");
    await page.keyboard.press("Enter");
    await expect.poll(() => rowNames(page)).toEqual(["3"]);

    // The order stops matching the filter, even though only the customer entry that it refers to changes.
    await visit(page, `/data?kind=order&filter=${encodeURIComponent('customer[town eq "Bern"]')}`);
    await expect.poll(() => rowNames(page)).toEqual(["1", "3", "5"]);
    await page.getByLabel("Select all rows").check();
    await page.getByRole("button", { name: "Delete" }).click();
    await customer.modify(ann, { town: "Chur" });
    await page.getByRole("button", { name: "Delete 3 entries" }).click();
    await page.getByText("3 entries were left alone").waitFor();
    expect(await order.count()).toBe(5);
  });

  it("never shows a truncated number, even at the edge of a wide table or after the number gets longer", async () => {
    const replica = await openReplica({ storage: memoryStorage() });
    onTestFinished(() => replica.close());
    const amounts = Object.fromEntries(Array.from({ length: 11 }, (_, at) => [`amount ${at}`, 123_456_789.25]));
    const uuid = await replica.create({ kind: "account", name: "Cash", ...amounts });
    const page = await open(replica, "/data?kind=account");
    await cellOf(page, "Cash", "amount 0").hover();
    await replica.modify(uuid, { "amount 0": 1_234_567_890_123_456 });
    await page.getByText("1234567890123456").waitFor();
    const cutNumbers = `[...document.querySelectorAll("td.number > bdi")].filter((number) => {
      const { left, right } = number.getBoundingClientRect();
      const edges = [document.querySelector("tbody th"), document.querySelector(".grid"), number.parentElement];
      const isCut = edges.map((one) => one.getBoundingClientRect().right).some((edge) => left < edge && edge < right);
      return isCut && getComputedStyle(number).opacity !== "0";
    }).length`;
    for (const left of [0, 50, 100, 150, 200]) {
      await page.evaluate(`document.querySelector(".grid").scrollTo(${left}, 0)`);
      await expect.poll(() => page.evaluate(cutNumbers)).toBe(0);
    }
    expect(await barriersOn(page)).toEqual([]);
  });

  it("shows a deleted entry's name in the history, and suggests an actor's full name for a partial match", async () => {
    const { replica, uuids } = await openShop();
    await actingAs(replica, "app ann").modify(uuids[0] as Uuid, { price: 5 });
    await replica.delete(uuids[0] as Uuid);
    const page = await open(replica, "/history?by=ann");
    await page.getByRole("link", { name: "app ann" }).click();
    await page.getByRole("row", { name: /Changed product Assam/ }).waitFor();
  });
});
