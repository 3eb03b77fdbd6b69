import type { Overview } from "@concordat/cli";
import type { Browser, Locator, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { doubleClick } from "../../../../scripts/testing/double-click.js";
import { hasChromium, launchChromium } from "../testing/chromium.js";
import { TestNode } from "../testing/node.js";
import { showNode, showSection } from "../testing/page.js";
import { differenceFrom } from "../testing/picture.js";
import { type RunningUi, startUi } from "../testing/ui.js";
import { SAMPLE_FLEET, SAMPLE_OVERVIEW } from "./sample-overview.js";

const SCREENS = [
  { width: 390, height: 1_400 },
  { width: 768, height: 1_024 },
  { width: 1_280, height: 900 },
] as const;
const SCHEMES = ["light", "dark"] as const;

/**
 * The web UI displays commands in a system font. This rule forces the bundled font instead, so that screenshots are
 * identical on every machine.
 */
const FONT = '* { font-family: "Inter Variable" !important; }';

const BACKUPS = { directory: "/var/backups", files: [], last: { at: "2026-01-02T03:00:00.000Z", entries: 2_400 } };
const NODE_B = { origin: "repl://node-b.example:8444" };

describe.runIf(hasChromium)("the layout of the web UI", () => {
  let node: TestNode;
  let ui: RunningUi;
  let browser: Browser;
  let page: Page;
  let overview: Overview = SAMPLE_OVERVIEW;

  beforeAll(async () => {
    node = await TestNode.create();
    await node.start();
    [ui, browser] = await Promise.all([startUi(node, "--no-open"), launchChromium()]);
    const context = await browser.newContext({ bypassCSP: true, timezoneId: "UTC" });
    context.setDefaultTimeout(100_000);
    page = await context.newPage();
    await page.route("**/api/overview", (route) => route.fulfill({ json: overview }));
    await page.route("**/api/v1/admin/backups", (route) => route.fulfill({ json: BACKUPS }));
    await page.goto(ui.url);
    await page.getByRole("heading", { level: 2, name: /^Attention/ }).waitFor();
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
    await page.mouse.move(0, 0);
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
      it(`fits a screen of ${screen.width} pixels in ${colorScheme} mode`, async () => {
        await showSection(page, "Overview");
        await page.getByText("9 h ago").waitFor();
        await showOn(screen, colorScheme);
        expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(screen.width);
        expect(await outside(page.getByRole("button"), { x: 0, width: screen.width })).toEqual([]);
        // However many problems there are, the key figures are visible without scrolling.
        const figures = await page.getByRole("link", { name: /^Entries/ }).boundingBox();
        expect((figures?.y ?? Number.NaN) + (figures?.height ?? 0)).toBeLessThan(700);
        expect(await differenceFrom(page, `page-${screen.width}-${colorScheme}`)).toBeUndefined();
      });
    }

    it(`opens dialogs by keyboard and fits them on a screen of ${screen.width} pixels`, async () => {
      for (const action of ["Replace", "Pause", "Reload", "Renew", "Invite"]) {
        if (action === "Invite") await showSection(page, "Nodes");
        else await showNode(page, action === "Replace" || action === "Pause" ? NODE_B : undefined);
        await showOn(screen, "light");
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
    await showSection(page, "Overview");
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
    "shows each remedy's commands and which node to run them on, at a width of $width pixels",
    async (screen) => {
      await showOn(screen, "light");
      const problem = page.locator("details.finding", { hasText: "node-e" });
      await problem.locator("summary").click();
      const on = "repl://node-e.example:8444";
      const refresh = "concordat refresh-replication-consumer --from";
      const lines = await problem.getByRole("listitem").allInnerTexts();
      expect(lines.map((line) => line.trim().split(/\s*\n\s*/))).toEqual([
        [`${refresh} ${on} -c /etc/concordat/server.toml`],
        [`on ${on}`, `${refresh} repl://node-a.example:8444`],
      ]);
      expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(screen.width);
      const box = (await problem.boundingBox()) ?? { x: 0, width: 0 };
      expect(await outside(problem.getByRole("button"), box)).toEqual([]);
      await problem.locator("summary").click();
    },
  );

  it.each([1_280, 1_440])(
    "keeps every value in the node list within its column at a width of %i pixels",
    async (width) => {
      overview = { ...SAMPLE_FLEET, status: { ...SAMPLE_FLEET.status, version: "0.10.0-beta.12+d74bdd0b" } };
      await page.setViewportSize({ width, height: 900 });
      await showSection(page, "Nodes");
      await page.getByText("1–50 of 1,007").waitFor();
      const overflowing = await page
        .locator(".node-table :is(th, td)")
        .evaluateAll((cells) => cells.filter((one) => one.scrollWidth > one.clientWidth).map((one) => one.textContent));
      expect(overflowing).toEqual([]);
    },
  );

  it("lists 1,000 sites one page at a time, and searches, filters and sorts all of them", async () => {
    overview = SAMPLE_FLEET;
    await showOn(SCREENS[2], "light");
    await showSection(page, "Nodes");
    const names = () => page.getByRole("rowheader").getByRole("link").allInnerTexts();
    await page.getByText("1–50 of 1,007").waitFor();
    expect(await names()).toHaveLength(50);
    await page.getByRole("button", { name: "Next" }).click();
    expect((await names())[0]).toBe("shop-44");

    await page.getByRole("searchbox", { name: "Search nodes" }).fill("shop-99 region-1");
    expect(await names()).toEqual(["shop-99", "shop-995"]);
    await page.getByRole("searchbox").fill("");
    await page.getByRole("combobox", { name: "Role" }).selectOption("site");
    await page.getByRole("combobox", { name: "Status" }).selectOption("offline");
    await page.getByRole("button", { name: "Status" }).click();
    expect((await names()).slice(0, 3)).toEqual(["shop-700", "shop-100", "shop-200"]);

    await page.getByRole("link", { name: "shop-700" }).click();
    await page.getByRole("heading", { level: 1, name: "shop-700" }).waitFor();
    await page.goBack();
    await page.getByText("10 of 1,007 nodes").waitFor();
  });

  it("takes two quick clicks on a pager's button or on a column header", async () => {
    overview = SAMPLE_FLEET;
    await showSection(page, "Nodes");
    await page.getByText("1–50 of 1,007").waitFor();
    await doubleClick(page.getByRole("button", { name: "Next" }), "mouse", () => page.getByText("51–100 of").waitFor());
    await page.getByText("101–150 of").waitFor();
    const sorted = (order: string) => page.locator(`th[aria-sort="${order}"]`).getByText("Name").waitFor();
    await doubleClick(page.getByRole("button", { name: "Name" }), "mouse", () => sorted("ascending"));
    await sorted("descending");
  });

  it("says when this node last compared its entries, and with which partner", async () => {
    const lastComparison = { ...NODE_B, at: "2020-01-01T00:00:00.000000Z" };
    overview = { ...SAMPLE_OVERVIEW, status: { ...SAMPLE_OVERVIEW.status, lastComparison } };
    await showSection(page, "Overview");
    await page.getByText(/This node last compared its entries .* ago, with node-b/).waitFor();
    await showNode(page, undefined);
    await page
      .getByRole("definition")
      .filter({ hasText: /ago, with node-b/ })
      .waitFor();
  });

  it("quotes commands for PowerShell if the node runs on Windows", async () => {
    overview = { ...SAMPLE_FLEET, ...(SAMPLE_FLEET.can && { can: { ...SAMPLE_FLEET.can, shell: "powershell" } }) };
    await page.getByRole("button", { name: "Invite a node…" }).click();
    await page.getByRole("textbox", { name: "Name" }).fill("basel");
    await page.getByRole("textbox", { name: "Areas that it holds" }).fill("basel, l'été");
    await page.getByText("concordat invite --name basel --reads 'basel,l''été' --writes basel").waitFor();
  });
});
