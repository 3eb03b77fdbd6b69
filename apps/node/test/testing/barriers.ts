import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import type { Page } from "playwright-core";

const AXE = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

const FIND = `axe.run({ runOnly: ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "best-practice"], resultTypes: ["violations"] })
  .then(({ violations }) => violations.map(({ id, nodes }) => id + ": " + nodes.map(({ html }) => html).join(" ")))`;

const TOO_WIDE = `[...document.querySelectorAll("body *")]
  .filter((one) => !one.closest(".scroll *, .grid *") && one.getBoundingClientRect().left + one.scrollWidth > innerWidth)
  .at(-1)?.outerHTML`;

/** Returns the violations of WCAG 2.1 AA and best practices that axe finds on the page in its current state. */
export const barriersOn = async (page: Page): Promise<readonly string[]> => {
  if (await page.evaluate('typeof axe === "undefined"')) await page.evaluate(AXE);
  return page.evaluate(FIND);
};

/**
 * Runs the accessibility checks in light and dark mode on a narrow and a wide screen, and also reports horizontal
 * overflow.
 */
export const barriersOnAnyScreen = async (page: Page): Promise<readonly string[]> => {
  const before = page.viewportSize();
  const found: string[] = [];
  for (const width of [390, 1_440]) {
    await page.setViewportSize({ width, height: 900 });
    for (const colorScheme of ["dark", "light"] as const) {
      await page.emulateMedia({ colorScheme });
      found.push(...(await barriersOn(page)).map((barrier) => `${width} px, ${colorScheme}: ${barrier}`));
    }
    if ((await page.evaluate("document.documentElement.scrollWidth")) !== width)
      found.push(`wider than ${width} px: ${await page.evaluate(TOO_WIDE)}`);
  }
  if (before) await page.setViewportSize(before);
  return found;
};
