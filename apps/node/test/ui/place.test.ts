import type { Browser } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { hasChromium, launchChromium } from "../testing/chromium.js";
import { startCommand } from "../testing/command.js";
import { TestNode } from "../testing/node.js";
import { startUi } from "../testing/ui.js";

describe.runIf(hasChromium)("the URL of the web UI", () => {
  let node: TestNode;
  let browser: Browser;

  beforeAll(async () => {
    node = await TestNode.create();
    await node.start();
    browser = await launchChromium();
  });

  afterAll(async () => {
    await browser.close();
    await node.destroy();
  });

  it("keeps the same URL after a restart, so that open tabs and bookmarks work once the new link is opened", async () => {
    const uuid = await node.put({ kind: "order", number: 10_207 });
    const first = await startUi(node, "--no-open");
    const context = await browser.newContext();
    onTestFinished(() => context.close());
    context.setDefaultTimeout(100_000);
    const tab = await context.newPage();
    await tab.goto(first.url);
    await tab.getByRole("link", { name: "Data" }).click();
    await tab.getByRole("link", { name: "10207" }).click();
    await expect.poll(() => tab.title()).toBe("10207 · order");
    const bookmark = tab.url();
    await first.stop();
    await tab.getByText("concordat ui has stopped").waitFor();

    const second = await startUi(node, "--no-open");
    expect([second.port, second.path]).toEqual([first.port, first.path]);
    expect(second.token).not.toBe(first.token);
    const other = await context.newPage();
    await other.goto(bookmark);
    await other.getByText("This link is no longer valid").waitFor();
    const opened = await context.newPage();
    await opened.goto(second.url);
    for (const one of [tab, other]) {
      await one.getByRole("button", { name: "Edit" }).waitFor();
      await one.getByText(/no longer valid|has stopped/).waitFor({ state: "detached" });
      await expect.poll(() => one.title()).toBe("10207 · order");
      expect(one.url()).toContain(`#/entry/${uuid}`);
    }
    expect(await second.stop()).toBe(0);
  });

  it("running concordat ui a second time prints a new one-time link to the same URL", async () => {
    const first = await startUi(node, "--no-open");
    const second = await startCommand(["ui", "--no-open"], node.directory).exited;
    const link = new URL(second.stdout);
    expect([Number(link.port), link.pathname]).toEqual([first.port, first.path]);
    expect(second.stderr).toContain("is already serving this web UI");
    expect(second.stderr).not.toContain("Ctrl-C");
    for (const url of [first.url, link.href]) {
      const page = await browser.newPage();
      await page.goto(url);
      await page.getByRole("link", { name: "Data" }).waitFor();
      await page.close();
    }
    const separate = await startUi(node, "--no-open", "--read-only");
    expect(separate.path).not.toBe(first.path);
    expect([await separate.stop(), second.exitCode, await first.stop()]).toEqual([0, 0, 0]);
  });
});
