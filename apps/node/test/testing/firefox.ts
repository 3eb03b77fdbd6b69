import { spawnSync } from "node:child_process";
import { type Browser, launch } from "puppeteer-core";

const path = spawnSync("sh", ["-c", "command -v firefox-esr"], { encoding: "utf8" }).stdout?.trim();

/** Whether Debian's Firefox is installed. It is required when `CI=true`. Otherwise, its tests are skipped. */
export const hasFirefox = Boolean(path);
if (!hasFirefox) {
  const message = "Firefox is not available. Install the Debian package firefox-esr.";
  if (process.env.CI === "true") throw new Error(message);
  process.stderr.write(`Skipping the tests in Firefox: ${message}\n`);
}

/** Launches Firefox. Puppeteer drives it, because Playwright requires its own Firefox build. */
export const launchFirefox = (preferences: Readonly<Record<string, unknown>> = {}): Promise<Browser> =>
  launch({
    browser: "firefox",
    executablePath: path as string,
    timeout: 600_000,
    protocolTimeout: 600_000,
    // The browser's own background requests must not leave this machine.
    extraPrefsFirefox: { "network.dns.forceResolve": "127.0.0.1", ...preferences },
  });
