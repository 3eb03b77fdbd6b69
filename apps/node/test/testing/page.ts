import type { Locator, Page } from "playwright-core";
import { onTestFinished } from "vitest";
import { launchChromium } from "./chromium.js";
import type { TestNode } from "./node.js";
import { startUi } from "./ui.js";

const LOADED_WITHIN_MS = 100_000;

/** Starts `concordat ui` for a node and opens it in a browser. Both are closed when the test finishes. */
export const openPage = async (node: TestNode, ...options: string[]): Promise<Page> => {
  const [ui, browser] = await Promise.all([startUi(node, "--no-open", ...options), launchChromium()]);
  onTestFinished(async () => {
    await browser.close();
    await ui.stop();
  });
  const page = await browser.newPage();
  page.setDefaultTimeout(LOADED_WITHIN_MS);
  await page.goto(ui.url);
  await page.getByRole("heading", { level: 1 }).waitFor();
  return page;
};

export interface ShownPartner {
  readonly state: string;
  readonly tone: string;
}

/** Returns the state that the Nodes section displays for each other node, by origin. */
export const shownPartners = async (page: Page): Promise<Readonly<Record<string, ShownPartner>>> => {
  await page.evaluate('location.hash = "/nodes"');
  const rows = page.getByRole("table", { name: "nodes" }).locator("tbody tr", { hasNotText: "This node" });
  const shown = await rows.evaluateAll((found) =>
    found.map((row) => {
      const state = row.querySelector(".state");
      return {
        origin: decodeURIComponent(row.querySelector("a")?.hash.replace("#/nodes/", "") ?? ""),
        state: state?.textContent ?? "",
        tone: state?.className.replace("state ", "") ?? "",
      };
    }),
  );
  return Object.fromEntries(shown.map(({ origin, ...partner }) => [origin, partner]));
};

/** Returns the name under which the web UI shows a node. */
export const labelOf = ({ origin }: Pick<TestNode, "origin">): string => origin.replace("repl://", "");

/** Opens a node's page. The default is the node that serves the web UI. */
export const showNode = async (page: Page, node?: Pick<TestNode, "origin">): Promise<void> => {
  await showSection(page, "Nodes");
  await page
    .getByRole("table", { name: "nodes" })
    .getByRole("rowheader", node ? { name: labelOf(node), exact: true } : { name: /This node$/ })
    .getByRole("link")
    .click();
  await page.getByRole("link", { name: "All nodes", exact: true }).waitFor();
};

export const sectionLink = (page: Page, name: string): Locator =>
  page.getByRole("navigation", { name: "Main navigation" }).getByRole("link", { name });

export const showSection = (page: Page, name: string): Promise<void> => sectionLink(page, name).click();
