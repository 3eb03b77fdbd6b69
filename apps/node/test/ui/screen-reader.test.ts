import { inspect, memoryStorage, openReplica, type Replica } from "@concordat/concordat";
import type { Browser, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { hasChromium, launchChromium } from "../testing/chromium.js";

/**
 * A script that records what a screen reader would announce: the new text of each existing live region that is neither
 * busy nor turned off. An alert is also announced when it first appears.
 */
const LISTEN = `{
  window.announced = [];
  const texts = new WeakMap();
  const look = () => {
    for (const region of document.querySelectorAll("[role=status], [role=alert]")) {
      if (region.ariaBusy === "true" || !(region.role === "alert" || region.checkVisibility())) continue;
      const text = region.textContent.trim();
      const isNews = text !== "" && text !== texts.get(region) && (texts.has(region) || region.role === "alert");
      if (isNews && region.ariaLive !== "off") announced.push(text);
      texts.set(region, text);
    }
  };
  look();
  new MutationObserver(look).observe(document, { subtree: true, childList: true, characterData: true, attributes: true });
}`;

describe.runIf(hasChromium)("screen reader support", () => {
  let browser: Browser;
  let page: Page;
  let shop: Replica;

  beforeAll(async () => {
    browser = await launchChromium();
  });

  afterAll(() => browser.close());

  beforeEach(async () => {
    shop = await openReplica({ storage: memoryStorage(), attributes: { maker: { reference: true } } });
    const maker = await shop.create({ kind: "maker", name: "Ada" });
    for (const name of ["Assam", "Keemun"]) await shop.create({ kind: "tea", name, price: 1, maker });
    page = await browser.newPage();
    page.setDefaultTimeout(100_000);
    await page.goto((await inspect(shop)).url);
    await page.getByRole("grid").waitFor();
    await page.evaluate('location.hash = "/data?kind=tea&sort=name"');
    await page.getByRole("gridcell", { name: "Ada" }).nth(1).waitFor();
    await page.locator('th[aria-sort="ascending"]').waitFor();
    await page.evaluate(LISTEN);
  });

  afterEach(async () => {
    await page.close();
    await shop.close();
  });

  const announced = () => page.evaluate<readonly string[]>("announced");

  /** Returns the role, name and state of the focused element, from the browser's accessibility tree. */
  const focused = async (): Promise<string> => {
    const tools = await page.context().newCDPSession(page);
    const { nodes } = await tools.send("Accessibility.getFullAXTree");
    const has = (node: (typeof nodes)[number], name: string) =>
      node.properties?.some((one) => one.name === name && String(one.value.value) === "true");
    const node = nodes.findLast((one) => has(one, "focused"));
    const problem = node && has(node, "invalid") ? `, invalid: ${node.description?.value}` : "";
    return `${node?.role?.value} ${node?.name?.value}${problem}`;
  };

  it("gives columns and rows accessible names, and makes the table a single tab stop", async () => {
    for (const name of ["name", "maker", "price"])
      await page.getByRole("columnheader", { name, exact: true }).waitFor();
    await page.getByRole("rowheader", { name: "Assam", exact: true }).getByRole("link").focus();
    await page.keyboard.press("Tab");
    expect(await page.locator("table:focus-within").count()).toBe(0);
  });

  it("announces the user's writes, undos, errors and search results, but not other people's writes", async () => {
    await shop.create({ kind: "tea", name: "Yunnan" });
    await page.getByText("3 entries.").waitFor();
    await page.getByRole("gridcell", { name: "1", exact: true }).first().focus();
    await page.keyboard.type("2\n");
    await expect.poll(announced).toEqual(["Changed price of Assam."]);
    await page.keyboard.press("Control+Z");
    await page.getByText("Undone").waitFor();
    await page.keyboard.type("many\n");
    await page.getByRole("combobox", { name: "Search" }).focus();
    await page.keyboard.type("keemun\n");
    await expect
      .poll(async () => (await announced()).slice(1, 3))
      .toEqual(["Undone: Changed price of Assam.", "Enter a number such as 12 or 1.5."]);
    await expect.poll(async () => (await announced()).at(-1)).toMatch(/^1 entry/);
  });

  it("keeps focus on a labelled element when parts of the page are replaced", async () => {
    await page.getByRole("link", { name: "Assam" }).press("Enter");
    await expect.poll(focused).toBe("heading Assam");
    await page.getByRole("button", { name: "Edit" }).press("Enter");
    expect(await focused()).toBe("heading Assam");
    await page.getByRole("combobox", { name: "maker" }).fill("nobody");
    expect(await focused()).toBe("combobox maker, invalid: Choose an entry from the search results.");
    await page.getByRole("button", { name: "Cancel" }).press("Enter");
    expect(await focused()).toBe("heading Assam");
    await page.getByRole("button", { name: "Delete" }).press("Enter");
    expect(await focused()).toMatch(/^button /);
    await page.getByRole("dialog").getByRole("button", { name: "Delete", exact: true }).press("Enter");
    await expect.poll(focused).toBe("heading tea");
  });
});
