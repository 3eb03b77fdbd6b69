import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { type Browser, type BrowserContext, chromium, type Page } from "playwright-core";
import { UNGUARDED_CLICKS } from "../../../../scripts/testing/double-click.js";

const SCRIPT = fileURLToPath(new URL("../../../../scripts/chromium.mjs", import.meta.url));

const found = spawnSync(process.execPath, [SCRIPT], { encoding: "utf8" });

/**
 * Whether Chromium is installed. Chromium is required when `CI=true`. Otherwise, if it is missing, the browser tests
 * are skipped and the reason is printed.
 */
export const hasChromium = found.status === 0;
if (!hasChromium) {
  if (process.env.CI === "true") throw new Error(found.stderr.trim());
  process.stderr.write(`Skipping the browser tests: ${found.stderr}`);
}

/** The browser settings that the tests of forms run with. They differ in the decimal separator and the date order. */
export const REGIONS = [
  { locale: "en-US", timezoneId: "America/New_York" },
  { locale: "de-DE", timezoneId: "Europe/Berlin" },
] as const;

/** The CPU throttling factor. `CONCORDAT_BROWSER_SLOWDOWN=6` simulates a machine that is six times slower. */
const SLOWDOWN = Number(process.env.CONCORDAT_BROWSER_SLOWDOWN ?? 1);

const LAUNCH_OPTIONS = { executablePath: found.stdout.trim(), args: process.getuid?.() === 0 ? ["--no-sandbox"] : [] };

/**
 * Launches Chromium. The sandbox does not work for root and is disabled in that case, which is safe because the tests
 * load only the web UI.
 */
export const launchChromium = async (flags: readonly string[] = []): Promise<Browser> => {
  const browser = await chromium.launch({ ...LAUNCH_OPTIONS, args: [...LAUNCH_OPTIONS.args, ...flags] });
  // `newPage` calls `newContext` too. A listener for new contexts could not make the test wait for the script.
  const newContext = browser.newContext.bind(browser);
  browser.newContext = async (options) => {
    const context = await newContext(options);
    await context.addInitScript(UNGUARDED_CLICKS);
    return context;
  };
  if (SLOWDOWN > 1) browser.on("context", (context) => context.on("page", slowDown));
  return browser;
};

/** Launches Chromium with a profile in `directory`. Without a profile, Chromium keeps IndexedDB only in memory. */
export const launchChromiumWithProfile = (directory: string): Promise<BrowserContext> =>
  chromium.launchPersistentContext(directory, LAUNCH_OPTIONS);

const slowDown = async (page: Page): Promise<void> => {
  const tools = await page.context().newCDPSession(page);
  await tools.send("Emulation.setCPUThrottlingRate", { rate: SLOWDOWN });
};
