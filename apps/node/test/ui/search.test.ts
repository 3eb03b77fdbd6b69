import { inspect, memoryStorage, openReplica, type Replica, type Uuid } from "@concordat/concordat";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { hasChromium, launchChromium } from "../testing/chromium.js";

const ODD_NAMES = ["Whisk (bamboo)", "Meyer & Co", "Pont le Duc", 'Tea "Dragon"', "Cup ne 3"];
const LATE = "f0000000-0000-4000-8000-000000000000" as Uuid;

describe.runIf(hasChromium)("search in the web UI", () => {
  let browser: Browser;
  let replica: Replica;
  let anna = "";

  beforeAll(async () => {
    browser = await launchChromium();
    replica = await openReplica({ storage: memoryStorage(), attributes: { customer: { reference: true } } });
    anna = await replica.create({ kind: "customer", name: "Åsa Dubois", email: "asa@example.org" }, { uuid: LATE });
    await replica.transact(async (transaction) => {
      for (const name of ODD_NAMES) await transaction.create({ kind: "thing", name });
      for (let at = 0; at < 120; at += 1)
        await transaction.create({
          kind: "order",
          number: 10_200 + at,
          total: 1_000.5 + at,
          state: at % 3 === 0 ? "paid" : "sent",
          ...(at === 7 && { customer: anna }),
        });
    });
  });

  afterAll(async () => {
    await browser.close();
    await replica.close();
  });

  const open = async (query: string): Promise<Page> => {
    const page = await browser.newPage();
    page.setDefaultTimeout(100_000);
    onTestFinished(() => page.close());
    await page.goto((await inspect(replica)).url);
    await page.getByRole("navigation", { name: "Entry kinds" }).waitFor();
    await page.evaluate(`location.hash = "/data${query}"`);
    await page.getByRole("row").nth(1).waitFor();
    return page;
  };

  const find = async (page: Page, words: string): Promise<void> => {
    await page.getByRole("combobox", { name: "Search" }).fill(words);
    await page.keyboard.press("Enter");
  };

  const isAlone = async (page: Page, text: string): Promise<void> => {
    await expect.poll(() => page.getByRole("row").count()).toBe(2);
    await page.getByRole("row").nth(1).getByText(text).waitFor();
  };

  it("finds formatted numbers, text in any case, names that look like filters, and attributes that are not displayed", async () => {
    const page = await open("?kind=order");
    for (const number of ["10207", "10,207"]) {
      await find(page, number);
      await isAlone(page, "10207");
    }
    await page.getByRole("link", { name: "All entries" }).click();
    for (const [words, name] of [...ODD_NAMES.map((name) => [name, name]), ["asa@EXAMPLE.org", "Åsa Dubois"]]) {
      await find(page, words as string);
      await isAlone(page, name as string);
    }
  });

  it("tolerates a typo only if nothing matches exactly, and acts on the matches that it lists", async () => {
    const uuid = await replica.create({ kind: "thing", name: "Mayer" });
    onTestFinished(() => replica.delete(uuid));
    const page = await open("?kind=thing");
    const hint = page.getByText("found no exact match");
    await find(page, "meyer");
    await isAlone(page, "Meyer & Co");
    expect(await hint.count()).toBe(0);
    await find(page, "bambo whsik");
    await isAlone(page, "Whisk (bamboo)");
    await hint.waitFor();
    const link = page.locator("a[download$='.csv']").first();
    expect(
      await page.evaluate(async (href) => (await fetch(`${href}`)).text(), await link.getAttribute("href")),
    ).toContain("Whisk");
    await page.keyboard.press("Control+K");
    await page.keyboard.type("duboiss");
    await page.getByRole("option", { name: "Åsa Dubois customer" }).waitFor();
  });

  it("finds entries by the name of an entry that they refer to", async () => {
    const page = await open("?kind=order");
    await find(page, "asa dubois");
    await page.getByRole("link", { name: "customer is Åsa Dubois" }).click();
    await isAlone(page, "10207");
    await page.getByRole("list", { name: "Active filters" }).getByText("customer is Åsa Dubois").waitFor();
  });

  it("keeps the search text and filters in the URL, and removes each one separately", async () => {
    const page = await open("?kind=order");
    await find(page, "number lt 10206");
    await expect.poll(() => page.getByRole("row").count()).toBe(7);
    await page.locator('td[data-label="state"]', { hasText: "paid" }).first().click();
    await page.getByRole("button", { name: "Filter by this value" }).click();
    await expect.poll(() => page.getByRole("row").count()).toBe(3);
    await page.getByRole("button", { name: "Filter by number" }).click();
    await page.getByRole("textbox", { name: "Value" }).fill("10,203");
    await page.keyboard.press("Enter");
    await page.getByText("10,203 is ambiguous").waitFor();
    await page.getByRole("textbox", { name: "Value" }).fill("10203");
    await page.keyboard.press("Enter");
    await isAlone(page, "10203");
    await page.getByRole("link", { name: "Remove filter: number is 10203" }).click();
    await expect.poll(() => page.getByRole("row").count()).toBe(3);
    await find(page, "10203");
    await isAlone(page, "10203");
    await page.reload();
    await isAlone(page, "10203");
    await page.getByRole("link", { name: "Remove filter: state is paid" }).click();
    await isAlone(page, "10203");
    await find(page, "");
    await expect.poll(() => page.getByRole("row").count()).toBe(7);
    await page.getByRole("button", { name: "Clear" }).click();
    await expect.poll(() => page.getByRole("row").count()).toBe(51);
  });

  it("filters by the day on which entries were created, and explains a day that does not exist", async () => {
    const page = await open("?kind=order");
    await find(page, '@createdAt gt "2020-01-01" and number eq 10207');
    await isAlone(page, "10207");
    await page.getByRole("button", { name: "Clear" }).click();
    await find(page, '@modifiedAt eq "2026-13-45"');
    await page.getByRole("alert").getByText("2026-13-45").waitFor();
  });

  it("jumps to any entry with Ctrl+K", async () => {
    const page = await open("?kind=thing");
    await page.keyboard.press("Control+K");
    await page.keyboard.type("dubois");
    await page.getByRole("option", { name: "Åsa Dubois customer" }).waitFor();
    await page.keyboard.press("Enter");
    await page.getByRole("heading", { level: 1, name: "Åsa Dubois" }).waitFor();
    expect(new URL(page.url()).hash).toBe(`#/entry/${anna}`);
  });

  it("jumps to the exact name match, even if many other entries contain the same digits", async () => {
    const uuid = await replica.create({ kind: "order", number: 102 }, { uuid: LATE.replace(/.$/, "7") as Uuid });
    onTestFinished(() => replica.delete(uuid));
    const page = await open("?kind=thing");
    await page.keyboard.press("Control+K");
    await page.keyboard.type("102\n");
    await page.waitForURL(/#\/entry/);
    expect(new URL(page.url()).hash).toBe(`#/entry/${uuid}`);
  });
});
