import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { EntryJson } from "@concordat/http-api/json";
import { openReplica, type Schema } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { barriersOn } from "../testing/barriers.js";
import { hasChromium, launchChromium, REGIONS } from "../testing/chromium.js";
import { eventually } from "../testing/eventually.js";
import type { TestNode } from "../testing/node.js";
import { createNodes } from "../testing/nodes.js";
import { type RunningUi, startUi } from "../testing/ui.js";

const ATTRIBUTES = `
[attributes.kind]
index = true
ordered = true
[attributes.number]
ordered = true
[attributes.customer]
reference = true
[attributes.email]
unique = true
`;

const SCHEMA: Schema = {
  kind: { index: true, ordered: true },
  number: { ordered: true },
  customer: { reference: true },
  email: { unique: true },
};

const FEW = 1_000;
const MANY = 100_000;
const CUSTOMERS = 20;

/** Fills the database of a stopped node directly, which is several times faster than using the API. */
const fill = async (node: TestNode, count: number): Promise<void> => {
  const replica = await openReplica({ storage: lmdbStorage(join(node.directory, "data")), attributes: SCHEMA });
  const customers: string[] = [];
  await replica.transact(async (transaction) => {
    for (let at = 0; at < CUSTOMERS; at += 1)
      customers.push(
        await transaction.create({ kind: "customer", name: `Customer ${at}`, email: `${at}@example.com` }),
      );
  });
  for (let begin = CUSTOMERS; begin < count; begin += 10_000)
    await replica.transact(async (transaction) => {
      for (let at = begin; at < Math.min(count, begin + 10_000); at += 1)
        await transaction.create({
          kind: "order",
          number: at,
          // Give only some orders a reference, because each reference adds an index row.
          ...(at % 10 > 5 && { customer: customers[at % CUSTOMERS] }),
        });
    });
  await replica.close();
};

describe.runIf(hasChromium).each(REGIONS)("the data browser with $locale", (region) => {
  let [a, b, large]: TestNode[] = [];
  let browser: Browser;
  let uis: RunningUi[] = [];
  let [page, other, pageOfMany]: Page[] = [];
  const complaints: string[] = [];

  /** Starts two partners with 1,000 entries and one node with 100,000, and opens the web UI of each. */
  beforeAll(async () => {
    const nodes = await createNodes(3);
    [a, b, large] = nodes;
    if (!a || !b || !large) return;
    for (const node of nodes) await node.editConfig((text) => `${text}\n${ATTRIBUTES}`);
    await a.addPartner(b);
    await b.addPartner(a, { automaticRefresh: true });
    await Promise.all([fill(a, FEW), fill(large, MANY)]);
    await Promise.all(nodes.map((node) => node.start()));
    browser = await launchChromium();
    await b.linkIs(a, "in-sync");
    uis = await Promise.all(nodes.map((node) => startUi(node, "--no-open")));
    [page, other, pageOfMany] = await Promise.all(uis.map((ui) => open(ui.url)));
  });

  afterAll(async () => {
    await browser?.close();
    for (const ui of uis) await ui.stop();
  });

  const open = async (url: string): Promise<Page> => {
    const context = await browser.newContext({ ...region, acceptDownloads: true });
    context.setDefaultTimeout(100_000);
    const opened = await context.newPage();
    opened.on("pageerror", (error) => complaints.push(error.message));
    opened.on("console", (message) => {
      // The browser logs every rejected write as an error, but the web UI expects and handles those responses.
      if (message.type() === "error" && !/40[49]|41[02]/.test(message.text())) complaints.push(message.text());
    });
    await opened.goto(url);
    await opened.getByRole("link", { name: "Data" }).click();
    await opened.getByRole("grid").waitFor();
    return opened;
  };

  const chooseKind = (on: Page, kind: string): Promise<void> =>
    on
      .getByRole("navigation", { name: "Entry kinds" })
      .getByRole("link", { name: new RegExp(`^${kind}`) })
      .click();

  const heading = (on: Page, name: string) => on.getByRole("heading", { level: 1, name, exact: true }).waitFor();

  const filterBy = async (on: Page, filter: string): Promise<void> => {
    await on.getByRole("combobox", { name: "Search" }).fill(filter);
    await on.keyboard.press("Enter");
  };

  /** Returns the UUID of the entry that is open in the web UI. */
  const shownUuid = (on: Page): string => new URL(on.url()).hash.replace("#/entry/", "");

  const openCustomer = async (on: Page, name: string): Promise<string> => {
    await chooseKind(on, "customer");
    await on.getByRole("row", { name }).getByRole("rowheader").getByRole("link").click();
    await heading(on, name);
    return shownUuid(on);
  };

  it("finds one entry among 100,000, follows a reference, and navigates back", async () => {
    if (!pageOfMany) return;
    await chooseKind(pageOfMany, `order ${(MANY - CUSTOMERS).toLocaleString("en-US")}`);
    await filterBy(pageOfMany, "number eq 70007");
    const row = pageOfMany.getByRole("row", { name: /70007/ });
    await row.getByRole("link", { name: "Customer 7", exact: true }).waitFor();
    expect(await pageOfMany.getByRole("row").count()).toBe(2);
    await row.getByRole("rowheader").getByRole("link").click();
    await heading(pageOfMany, "70007");
    // Focus moves to the heading, so that keyboard and screen reader users continue at the entry.
    expect(await pageOfMany.evaluate("document.activeElement.textContent")).toBe("70007");
    expect(await barriersOn(pageOfMany)).toEqual([]);
    await pageOfMany.getByRole("link", { name: "Customer 7", exact: true }).click();
    await heading(pageOfMany, "Customer 7");
    const referrers = pageOfMany.getByRole("region", { name: "Referenced by" });
    await referrers.getByRole("link", { name: "Show all" }).click();
    await pageOfMany.getByRole("link", { name: "Next page" }).waitFor();
    await pageOfMany.goBack();
    await pageOfMany.goBack();
    await heading(pageOfMany, "70007");
  });

  it("shows a change from another node immediately, along with the node that made it", async () => {
    if (!page || !other || !a) return;
    await chooseKind(other, "customer");
    await other.getByRole("row", { name: "Customer 3 " }).waitFor();
    await openCustomer(page, "Customer 3");
    await page.getByRole("button", { name: "Edit" }).click();
    await page.getByLabel("name", { exact: true }).fill("<img src=x onerror=alert(1)>");
    await page.getByText("concordat entry patch").waitFor();
    const shown = other.getByRole("row", { name: "<img src=x" }).getByText("changed").waitFor();
    await page.getByRole("button", { name: "Save" }).click();
    await other.getByText("<img src=x onerror=alert(1)>").waitFor();
    await shown;
    await other.getByRole("row", { name: "<img src=x" }).getByText(a.origin.replace("repl://", "")).waitFor();
    expect(await barriersOn(other)).toEqual([]);
    await page.getByRole("button", { name: "Undo" }).click();
    await heading(page, "Customer 3");
    await other.getByRole("row", { name: "Customer 3 " }).waitFor();
  });

  it("does not overwrite a concurrent change, and does not offer to undo an overwritten edit", async () => {
    if (!page || !a) return;
    const uuid = await openCustomer(page, "Customer 4");
    await page.getByRole("button", { name: "Edit" }).click();
    await page.getByLabel("name", { exact: true }).fill("Mine");
    await a.patch(uuid, { email: "new@example.com", name: "Theirs too" });
    await page.getByRole("button", { name: "Save" }).click();
    await page.getByText(/^Nothing was saved/).waitFor();
    expect((await a.entry(uuid)).attributes.name).toBe("Theirs too");
    await page.getByRole("button", { name: "Save" }).click();
    await heading(page, "Mine");
    expect((await a.entry(uuid)).attributes).toMatchObject({ name: "Mine", email: "new@example.com" });
    await a.patch(uuid, { name: "Theirs" });
    await heading(page, "Theirs");
    await page.getByRole("button", { name: "Undo" }).waitFor({ state: "hidden" });
  });

  it("resolves a conflict on the entry's page", async () => {
    if (!page || !a || !b) return;
    const uuid = await openCustomer(page, "Customer 5");
    await b.pause(a);
    await a.patch(uuid, { name: "by a" });
    await b.patch(uuid, { name: "by b" });
    await b.resume(a);
    const card = page.getByRole("article", { name: "overwrite conflict on name" });
    await card.getByText("by a", { exact: true }).waitFor();
    expect(await barriersOn(page)).toEqual([]);
    await card.getByRole("button", { name: "Use by a" }).click();
    await card.waitFor({ state: "detached" });
    await heading(page, "by a");
    const partner = b;
    await eventually(
      () => partner.entry(uuid),
      ({ attributes }) => attributes.name === "by a",
    );
  });

  it("undoes a deletion and restores the references to the entry", async () => {
    if (!page || !a) return;
    const uuid = await openCustomer(page, "Customer 6");
    await page.getByRole("button", { name: "Delete", exact: true }).click();
    await page.getByRole("dialog").getByRole("button", { name: "Delete", exact: true }).click();
    await page.getByText("Deleted Customer 6.").waitFor();
    expect(await a.has(uuid)).toBe(false);
    await page.getByRole("button", { name: "Undo" }).click();
    await heading(page, "Customer 6");
    await page.getByRole("region", { name: "Referenced by" }).getByRole("link").first().waitFor();
    expect(await a.entry(shownUuid(page))).toMatchObject({ attributes: { kind: "customer", name: "Customer 6" } });
  });

  it("creates and duplicates entries, and validates each attribute against its type", async () => {
    if (!page || !a) return;
    await chooseKind(page, "customer");
    await page.getByRole("link", { name: "New entry" }).click();
    await page.getByLabel("name", { exact: true }).fill("Ada");
    await page.getByLabel("Add an attribute").fill("born");
    await page.keyboard.press("Enter");
    await page.getByLabel("Type of born").selectOption("number");
    await page.getByLabel("born", { exact: true }).fill("eighteen");
    await page.getByRole("button", { name: "Create", exact: true }).click();
    await page.getByText("Enter a number such as 12 or 1.5.").waitFor();
    await page.getByLabel("born", { exact: true }).fill("1815");
    expect(await barriersOn(page)).toEqual([]);
    await page.getByRole("button", { name: "Create", exact: true }).click();
    await heading(page, "Ada");
    expect((await a.entry(shownUuid(page))).attributes).toEqual({ kind: "customer", name: "Ada", born: 1815 });
    const first = shownUuid(page);
    await page.getByRole("link", { name: "Duplicate" }).click();
    await heading(page, "Copy of Ada");
    await page.getByRole("button", { name: "Create", exact: true }).click();
    await heading(page, "Ada");
    expect(shownUuid(page)).not.toBe(first);
  });

  it("autocompletes filters by keyboard and reports syntax errors", async () => {
    if (!page) return;
    await chooseKind(page, "customer");
    await page.getByRole("row", { name: "Customer 9 " }).waitFor();
    await page.getByRole("button", { name: "Edit filter" }).click();
    const box = page.getByRole("combobox", { name: "Filter" });
    await box.pressSequentially("na");
    await page.keyboard.press("ArrowDown");
    await page.keyboard.press("Enter");
    await box.pressSequentially('co "er 9"');
    expect(await box.inputValue()).toBe('name co "er 9"');
    await page.keyboard.press("Enter");
    await page.getByText("1 entry (searched").waitFor();
    await page.getByRole("button", { name: "Edit filter" }).click();
    expect(await box.inputValue()).toBe('name co "er 9"');
    await box.fill("name eq Customer");
    await page.keyboard.press("Enter");
    await page.getByText(/expected a value/).waitFor();
    await page.getByRole("button", { name: "Clear" }).click();
    await page.getByRole("row", { name: "Customer 8 " }).waitFor();
  });

  it("exports the filtered list as CSV and NDJSON", async () => {
    if (!page) return;
    await chooseKind(page, "customer");
    await filterBy(page, 'name co "Customer 1"');
    await page.locator("summary", { hasText: "Export" }).click();
    const take = async (name: RegExp): Promise<string> => {
      const [download] = await Promise.all([page?.waitForEvent("download"), page?.getByRole("link", { name }).click()]);
      return readFileSync((await download?.path()) ?? "", "utf8");
    };
    const rows = (await take(/^CSV/)).split("\r\n");
    expect(rows[0]).toBe("\ufeffuuid,email,kind,name,exported".replaceAll(",", region.locale === "de-DE" ? ";" : ","));
    expect(rows).toHaveLength(13);
    const entries = (await take(/^NDJSON/))
      .trim()
      .split("\n")
      .map((line): EntryJson => JSON.parse(line));
    expect(entries.map(({ attributes }) => attributes.name)).toContain("Customer 19");
  });

  it("fits a phone screen in dark mode", async () => {
    if (!page) return;
    await page.setViewportSize({ width: 390, height: 800 });
    await page.emulateMedia({ colorScheme: "dark" });
    for (const kind of ["order", "customer"]) {
      await chooseKind(page, kind);
      await page.getByRole("row").nth(3).waitFor();
      expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(390);
      expect(await barriersOn(page)).toEqual([]);
    }
    await page.getByRole("row", { name: "Customer 8 " }).getByRole("rowheader").getByRole("link").click();
    await heading(page, "Customer 8");
    expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(390);
  });

  it("logs no errors to the browser console", () => expect(complaints).toEqual([]));
});
