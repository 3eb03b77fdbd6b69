import { inspect, type Replica } from "@concordat/concordat";
import type { Browser, BrowserContextOptions, Locator, Page } from "playwright-core";
import { afterAll, beforeAll, onTestFinished } from "vitest";
import { launchChromium } from "./chromium.js";

/**
 * Starts one browser for the enclosing suite. Returns a function that opens the web UI of a replica, or a link that
 * `concordat ui` has printed, at the given route. The page closes when the test ends.
 */
export const pageOpener = (): ((
  source: Replica | string,
  route: string,
  device?: BrowserContextOptions,
) => Promise<Page>) => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launchChromium();
  });
  afterAll(() => browser.close());
  return async (source, route, device) => {
    const page = await browser.newPage({ viewport: { width: 1_440, height: 900 }, ...device });
    page.setDefaultTimeout(100_000);
    onTestFinished(() => page.close());
    await page.goto(typeof source === "string" ? source : (await inspect(source)).url);
    await page.getByRole("heading", { level: 1 }).waitFor();
    await visit(page, route);
    return page;
  };
};

export const visit = async (page: Page, route: string): Promise<void> => {
  await page.evaluate(`location.hash = ${JSON.stringify(route)}`);
};

/** Returns the table cell of one attribute, in the row of the entry with the given label. */
export const cellOf = (page: Page, label: string, attribute: string): Locator =>
  page.getByRole("row", { name: `Select ${label}` }).locator(`[data-name="${attribute}"]`);

/** Moves focus to an element with the Tab key alone, and then presses Enter. */
export const tabAndEnter = async (wanted: Locator, key: "Tab" | "Shift+Tab" = "Tab"): Promise<void> => {
  const { keyboard } = wanted.page();
  await wanted.waitFor();
  for (let presses = 0; presses < 60; presses += 1) {
    if (await wanted.evaluate((element) => element === element.ownerDocument.activeElement))
      return keyboard.press("Enter");
    await keyboard.press(key);
  }
  throw new Error(`${wanted} cannot be reached with the Tab key.`);
};
