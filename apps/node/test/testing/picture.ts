import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import pixelmatch from "pixelmatch";
import type { Page } from "playwright-core";
import { PNG } from "pngjs";

const PICTURES = fileURLToPath(new URL("../ui/pictures/", import.meta.url));

/**
 * The fraction of pixels that may differ. Chromium versions antialias edges differently, but a change in layout or
 * colour exceeds this fraction.
 */
const DIFFERENT_SHARE_MAX = 0.005;

/**
 * Compares the page with the named reference screenshot. Returns a description of the difference, or `undefined` if
 * they match. `CONCORDAT_PICTURES=new` replaces the reference, which you should review before committing.
 */
export const differenceFrom = async (page: Page, name: string): Promise<string | undefined> => {
  const file = join(PICTURES, `${name}.png`);
  const taken = await page.screenshot({ animations: "disabled", caret: "hide", mask: [page.locator("canvas")] });
  if (process.env.CONCORDAT_PICTURES === "new") {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, taken);
    // The page has few colours, so a palette reduces the file to a third of its size.
    const { error } = spawnSync("pngquant", ["--force", "--strip", "--quality=90-100", "--output", file, file]);
    if (error)
      throw new Error("pngquant is required to compress screenshots. Install it with: apt-get install pngquant", {
        cause: error,
      });
    return undefined;
  }
  if (!existsSync(file))
    return `The reference screenshot ${name} does not exist. Run the test with CONCORDAT_PICTURES=new to create it.`;
  const before = PNG.sync.read(readFileSync(file));
  const now = PNG.sync.read(taken);
  if (before.width !== now.width || before.height !== now.height)
    return `The screenshot ${name} has a different size than its reference.`;
  const difference = new PNG({ width: now.width, height: now.height });
  const count = pixelmatch(before.data, now.data, difference.data, now.width, now.height);
  const share = count / (now.width * now.height);
  if (share <= DIFFERENT_SHARE_MAX) return undefined;
  const shown = join(tmpdir(), `${name}.now.png`);
  const marked = join(tmpdir(), `${name}.difference.png`);
  writeFileSync(shown, taken);
  writeFileSync(marked, PNG.sync.write(difference));
  return `${(share * 100).toFixed(1)} % of the screenshot ${name} differs from its reference. See ${shown} and ${marked}.`;
};
