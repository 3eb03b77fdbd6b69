// Operates the starter's pages. With CONCORDAT_SCREENSHOTS set to a directory, `review` saves each screen there.
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { expect, onTestFinished, vi } from "vitest";
import { barriersOn } from "../../../../apps/node/test/testing/barriers.js";
import { type OnEnd, PATIENCE, TIME_ZONE } from "./starter-project.js";

const SIZES = { phone: { width: 390, height: 800 }, tablet: { width: 1_180, height: 780 } };

/** Opens a page on a device of its own. The test fails if the content security policy blocks a part of the page. */
export const openDevice = async (browser: Browser, url: string, onEnd: OnEnd = onTestFinished): Promise<Page> => {
  const device = await browser.newContext({ viewport: SIZES.tablet, timezoneId: TIME_ZONE, hasTouch: true });
  const page = await device.newPage();
  page.setDefaultTimeout(PATIENCE.timeout);
  const messages: string[] = [];
  page.on("console", (message) => messages.push(message.text()));
  onEnd(() => expect(messages.filter((text) => text.includes("Content Security Policy"))).toEqual([]));
  const response = await vi.waitFor(() => page.goto(url), PATIENCE);
  expect(response?.headers()["content-security-policy"]).toContain("default-src 'self'");
  return page;
};

export const openTill = async (browser: Browser, url: string, onEnd?: OnEnd): Promise<Page> => {
  const till = await openDevice(browser, url, onEnd);
  await till.evaluate("navigator.serviceWorker.ready.then(() => {})");
  return till;
};

export const tap = async (page: Page, ...names: string[]): Promise<void> => {
  for (const name of names)
    await page
      .getByRole("button", { name: new RegExp(`^${name}(?![\\w-])`) })
      .first()
      .click();
};

export const see = async (page: Page, text: string): Promise<void> => {
  const checkScreen = async (): Promise<void> => {
    const screen = await page.locator("body").textContent();
    // Without its own message, the assertion would report only the first words of the screen.
    expect(screen, `The screen says: ${screen?.trim()}`).toContain(text);
  };
  await vi.waitFor(checkScreen, { ...PATIENCE, interval: 200 });
};

export const signIn = async (page: Page, account: string): Promise<void> => {
  await tap(page, "Sign in");
  await page.getByRole("link", { name: account }).click();
};

export const sell = async (till: Page, product: string, method = "Cash"): Promise<void> => {
  await tap(till, "Sell", product, "Charge", method);
  await see(till, "Last sale");
};

export const cashUp = async (till: Page, countedCash = "0"): Promise<void> => {
  await tap(till, "Cash-up", "Today");
  await till.getByLabel("Counted cash").fill(countedCash);
  await tap(till, "Close the day");
  await till.getByRole("button", { name: /^Today.*Cashed up/ }).waitFor();
};

/** Checks the accessibility of the current screen at both sizes. */
export const review = async (page: Page, name: string): Promise<void> => {
  const { CONCORDAT_SCREENSHOTS: directory } = process.env;
  for (const [device, size] of Object.entries(SIZES)) {
    await page.setViewportSize(size);
    expect.soft(await barriersOn(page), `${name} on a ${device}`).toEqual([]);
    expect.soft(await page.evaluate("document.documentElement.scrollWidth")).toBe(size.width);
    // Hiding the caret would inject a style, which the page's policy forbids.
    const options = { fullPage: true, caret: "initial" } as const;
    if (directory) await page.screenshot({ ...options, path: join(directory, `${device}-${name}.png`) });
  }
};
