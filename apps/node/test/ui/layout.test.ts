import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import type { Browser, Locator, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hasChromium, launchChromium } from "../testing/chromium.js";
import { TestNode } from "../testing/node.js";
import { differenceFrom } from "../testing/picture.js";
import { type RunningUi, startUi } from "../testing/ui.js";
import { SAMPLE_OVERVIEW } from "./sample-overview.js";

/** The screen sizes to test. The partner table must start above `partnersAt`, no matter how many problems are shown. */
const SCREENS = [
  { width: 390, height: 1_400, partnersAt: 860 },
  { width: 768, height: 1_024, partnersAt: 680 },
  { width: 1_280, height: 900, partnersAt: 600 },
] as const;
const SCHEMES = ["light", "dark"] as const;

/** A bundled font, so that screenshots are identical on every machine. */
const FONT = [400, 600]
  .map((weight) => {
    const file = createRequire(import.meta.url).resolve(`@fontsource/inter/files/inter-latin-${weight}-normal.woff2`);
    const url = `data:font/woff2;base64,${readFileSync(file).toString("base64")}`;
    return `@font-face { font-family: Sample; font-weight: ${weight}; src: url(${url}); }`;
  })
  .concat("* { font-family: Sample !important; }")
  .join("\n");

describe.runIf(hasChromium)("the layout of the Node page", () => {
  let node: TestNode;
  let ui: RunningUi;
  let browser: Browser;
  let page: Page;

  beforeAll(async () => {
    node = await TestNode.create();
    await node.start();
    [ui, browser] = await Promise.all([startUi(node, "--no-open"), launchChromium()]);
    const context = await browser.newContext({ bypassCSP: true });
    context.setDefaultTimeout(100_000);
    page = await context.newPage();
    await page.route("**/api/overview", (route) => route.fulfill({ json: SAMPLE_OVERVIEW }));
    await page.goto(ui.url);
    await page.getByRole("heading", { level: 1, name: /^Attention/ }).waitFor();
    await page.addStyleTag({ content: FONT });
    await page.evaluate("document.fonts.ready");
  });

  afterAll(async () => {
    await browser?.close();
    await ui?.stop();
    await node?.destroy();
  });

  const showOn = async (screen: (typeof SCREENS)[number], colorScheme: (typeof SCHEMES)[number]): Promise<void> => {
    await page.setViewportSize(screen);
    await page.emulateMedia({ colorScheme });
    await page.evaluate("document.activeElement.blur(); scrollTo(0, 0)");
  };

  /** Returns the text of the elements that extend beyond `frame`. */
  const outside = async (found: Locator, frame: { x: number; width: number }): Promise<string[]> => {
    const names: string[] = [];
    for (const one of await found.all()) {
      const box = await one.boundingBox();
      if (box === null || (box.x >= frame.x && box.x + box.width <= frame.x + frame.width)) continue;
      names.push((await one.textContent()) ?? "");
    }
    return names;
  };

  for (const screen of SCREENS) {
    for (const colorScheme of SCHEMES) {
      it(`fits a screen of ${screen.width} pixels in ${colorScheme} mode, with the partners visible`, async () => {
        await showOn(screen, colorScheme);
        expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(screen.width);
        expect(await outside(page.getByRole("button"), { x: 0, width: screen.width })).toEqual([]);
        const partners = await page.getByRole("heading", { name: "Partners" }).boundingBox();
        expect(partners?.y).toBeLessThan(screen.partnersAt);
        expect(await page.getByRole("row", { name: /node-f/ }).count()).toBeGreaterThan(0);
        expect(await differenceFrom(page, `page-${screen.width}-${colorScheme}`)).toBeUndefined();
      });
    }

    it(`opens dialogs by keyboard and fits them on a screen of ${screen.width} pixels`, async () => {
      await showOn(screen, "light");
      for (const action of ["Refresh", "Pause", "Reload", "Renew"]) {
        const button = page.getByRole("button", { name: new RegExp(`^${action}`) }).first();
        await button.focus();
        await page.keyboard.press("Enter");
        const dialog = page.getByRole("dialog");
        await dialog.waitFor();
        const box = (await dialog.boundingBox()) ?? { x: -1, y: 0, width: 0, height: 0 };
        expect(box.x, action).toBeGreaterThanOrEqual(0);
        expect(box.x + box.width, action).toBeLessThanOrEqual(screen.width);
        expect(await outside(dialog.getByRole("button"), box), action).toEqual([]);
        expect(await dialog.evaluate((element) => element.scrollWidth - element.clientWidth), action).toBe(0);
        if (action === "Pause") expect(await differenceFrom(page, `pause-${screen.width}-light`)).toBeUndefined();
        await page.keyboard.press("Escape");
        await dialog.waitFor({ state: "detached" });
        // The focus returns shortly after the dialog closes.
        await expect
          .poll(() => button.evaluate((element) => element === element.ownerDocument.activeElement))
          .toBe(true);
      }
    });
  }

  it("expands and collapses a problem's remedy by keyboard", async () => {
    const second = page.locator("summary", { hasText: "node-c" });
    const remedy = page.getByText("see that repl://node-c.example:8444 runs");
    expect(await remedy.isVisible()).toBe(false);
    await second.focus();
    await page.keyboard.press("Enter");
    await remedy.waitFor();
    await page.keyboard.press("Enter");
    await remedy.waitFor({ state: "hidden" });
  });

  it.each(SCREENS)(
    "shows each remedy's commands and the node to run them on, at a width of $width pixels",
    async (screen) => {
      await showOn(screen, "light");
      const problem = page.locator("details.notice", { hasText: "node-e" });
      await problem.locator("summary").click();
      const on = "repl://node-e.example:8444";
      const refresh = "concordat refresh-replication-consumer --from";
      const lines = await problem.getByRole("listitem").allInnerTexts();
      expect(lines.map((line) => line.split(/\s*\n\s*/))).toEqual([
        [`${refresh} ${on} -c /etc/concordat/server.toml`, "Copy"],
        [`on ${on}`, `${refresh} repl://node-a.example:8444`, "Copy"],
      ]);
      expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(screen.width);
      const box = (await problem.boundingBox()) ?? { x: 0, width: 0 };
      expect(await outside(problem.getByRole("button"), box)).toEqual([]);
      await problem.locator("summary").click();
    },
  );
});
