import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { type BrowserContext, chromium, type Page } from "playwright-core";

/** Runs `work` in a Chromium that keeps IndexedDB on disk. */
export const withBrowser = async <T>(
  executablePath: string,
  profile: string,
  work: (browser: BrowserContext) => Promise<T>,
): Promise<T> => {
  const args = process.getuid?.() === 0 ? ["--no-sandbox"] : [];
  const browser = await chromium.launchPersistentContext(profile, { executablePath, args });
  return work(browser).finally(() => browser.close());
};

/** Returns a function that reads the CPU time of a page's main thread, in milliseconds. */
export const threadClockOf = async (page: Page): Promise<() => Promise<number>> => {
  const session = await page.context().newCDPSession(page);
  await session.send("Performance.enable", { timeDomain: "threadTicks" });
  return async () => {
    const { metrics } = await session.send("Performance.getMetrics");
    return 1_000 * (metrics.find(({ name }) => name === "ThreadTime")?.value ?? 0);
  };
};

/**
 * Bundles `concordat/client` as an application would.
 *
 * @param benchmark the URL of the compiled benchmark, whose checkout supplies the client.
 */
export const bundleClient = async (benchmark: string | URL = import.meta.url): Promise<string> => {
  const entryPoints = [fileURLToPath(new URL("../../../packages/concordat/dist/client/index.js", benchmark))];
  const { outputFiles } = await build({
    entryPoints,
    // Only a page with a key loads the cipher.
    external: ["./cipher.js"],
    bundle: true,
    minify: true,
    format: "esm",
    target: "es2022",
    logLevel: "error",
    write: false,
  });
  return outputFiles[0]?.text ?? "";
};
