import { inspect, memoryStorage, openReplica, type Replica } from "@concordat/concordat";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { hasChromium, launchChromium } from "../testing/chromium.js";

describe.runIf(hasChromium)("entry lists in the web UI", () => {
  let browser: Browser;
  let replica: Replica;

  beforeAll(async () => {
    browser = await launchChromium();
    replica = await openReplica({
      storage: memoryStorage(),
      attributes: { member: { merge: "set", reference: true } },
    });
    await replica.transact(async (transaction) => {
      for (let group = 0; group < 60; group += 1) {
        const member: string[] = [];
        for (let at = 0; at < 12; at += 1) {
          member.push(await transaction.create({ kind: "person", name: `Person ${group}-${at}` }));
        }
        await transaction.create({ kind: "group", total: (group * 7) % 60, member });
      }
    });
  });

  afterAll(async () => {
    await browser.close();
    await replica.close();
  });

  const openGroups = async (query = ""): Promise<Page> => {
    const page = await browser.newPage();
    page.setDefaultTimeout(100_000);
    onTestFinished(() => page.close());
    await page.goto((await inspect(replica)).url);
    await page.getByRole("navigation", { name: "Entry kinds" }).waitFor();
    await page.evaluate(`location.hash = "/data?kind=group${query}"`);
    await page.getByRole("row").nth(50).waitFor();
    return page;
  };

  it("shows the names of the first ten referenced entries and counts the rest", async () => {
    const page = await openGroups();
    const cells = page.locator('td[data-label="member"]');
    await expect
      .poll(async () =>
        (await cells.allInnerTexts()).filter((text) => !/^(Person \d+-\d+\s*){10}and 2 more$/.test(text)),
      )
      .toEqual([]);
  });

  it("keeps the sort order when a filter is added", async () => {
    const page = await openGroups("&sort=total");
    await page.getByRole("combobox", { name: "Search" }).fill("total lt 20");
    await page.keyboard.press("Enter");
    await expect
      .poll(() => page.locator('td[data-label="total"]').allInnerTexts())
      .toEqual(Array.from({ length: 20 }, (_, at) => `${at}`));
    await page.locator('th[aria-sort="ascending"]').getByText("total").waitFor();
  });

  it("restores the scroll position and focus after navigating back", async () => {
    const page = await openGroups();
    const row = page.getByRole("row").nth(45);
    await row.scrollIntoViewIfNeeded();
    const scrolled = () => page.evaluate<number>('document.querySelector(".grid")?.scrollTop');
    const place = await scrolled();
    expect(place).toBeGreaterThan(0);
    await row.getByRole("rowheader").getByRole("link").click();
    await page.getByRole("button", { name: "Edit" }).waitFor();
    await page.goBack();
    await expect.poll(scrolled).toBe(place);
    // Keyboard focus returns to the row that the user came from.
    const link = row.getByRole("rowheader").getByRole("link");
    await expect.poll(() => link.evaluate((one) => one === one.ownerDocument.activeElement)).toBe(true);
  });
});
