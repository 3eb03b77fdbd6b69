import type { MembersAnswer } from "@concordat/daemon";
import type { Page } from "playwright-core";
import { beforeAll, describe, expect, it } from "vitest";
import { barriersOn, barriersOnAnyScreen } from "../testing/barriers.js";
import { hasChromium } from "../testing/chromium.js";
import { createCaller, createNode } from "../testing/nodes.js";
import { openPage, showNode } from "../testing/page.js";
import { type DemoCluster, disagreeOnPrice, startDemoCluster } from "./demo-cluster.js";

/** Opens a route, and waits for a string that appears once its content has loaded. */
const show = async (page: Page, route: string, text: string | RegExp): Promise<void> => {
  await page.evaluate(`location.hash = ${JSON.stringify(route)}`);
  await page.getByRole("main").getByText(text).first().waitFor();
};

/** Returns the labels of the buttons that perform an action on the node. */
const actionsOn = async (page: Page): Promise<string[]> => {
  const labels = await page.getByRole("main").locator("button:not(.sort), a[download]").allInnerTexts();
  return [...new Set(labels.map((label) => label.split("\n")[0]?.trim() ?? "").filter(Boolean))];
};

describe.runIf(hasChromium)("web UI sections", () => {
  let cluster: DemoCluster;

  beforeAll(async () => {
    cluster = await startDemoCluster(["basel"]);
    await disagreeOnPrice(cluster);
  });

  it("all sections pass the accessibility checks in light and dark mode, on narrow and wide screens", async () => {
    const page = await openPage(cluster.hq);
    const found: string[] = [];
    const check = async (name: string): Promise<void> => {
      found.push(...(await barriersOnAnyScreen(page)).map((barrier) => `${name}, ${barrier}`));
    };
    for (const [route, text] of [
      ["/overview", "Waiting for a decision"],
      ["/nodes/~", "Domain UUID"],
      ["/nodes/basel", "Site settings"],
      ["/data?kind=product", "Darjeeling"],
      ["/conflicts", "14.9"],
      ["/history", "Assam"],
      ["/settings/schema", "Refers to product"],
      ["/settings/backups", /^concordat-.*\.backup$/],
      ["/settings/tokens", "prometheus"],
      ["/invitations", "winterthur"],
      ["/nodes", "This node"],
    ] as const) {
      await show(page, route, text);
      await check(route);
    }
    await page.getByRole("button", { name: "Invite a node…" }).click();
    await page.getByText("More options").click();
    await check("the invitation form");
    expect(found).toEqual([]);
  });

  it("on a new node, each empty section explains why it is empty", async () => {
    const node = await createNode();
    await node.start();
    const page = await openPage(node);
    for (const [route, text] of [
      ["/overview", "This node does not replicate yet"],
      ["/nodes", "No other nodes yet"],
      ["/invitations", "No open invitations"],
      ["/settings/schema", "The schema is empty"],
      ["/settings/tokens", "No API tokens"],
    ] as const) {
      await show(page, route, text);
      expect(await barriersOn(page), route).toEqual([]);
    }
  });

  it("on a site, the web UI offers no action that the site would reject", async () => {
    const page = await openPage(cluster.shops[0] ?? cluster.hq);
    await show(page, "/nodes", "To invite or remove nodes, use an administrator");
    expect(await actionsOn(page)).toEqual([]);
    await showNode(page, cluster.hq);
    expect(await actionsOn(page)).toEqual(["Pause…", "Replace the data on basel…"]);
    await show(page, "/settings/schema", "Change it on a full node");
    expect(await actionsOn(page)).toEqual([]);
    await show(page, "/settings/tokens", "No API tokens");
    await page.getByRole("button", { name: "Create token…" }).click();
    expect(await page.getByRole("dialog").getByRole("checkbox").count()).toBe(0);
  });

  it("the web UI offers no actions in read-only mode", async () => {
    const page = await openPage(cluster.hq, "--read-only");
    for (const [route, text] of [
      ["/nodes/~", "Domain UUID"],
      ["/nodes/basel", "Site settings"],
      ["/invitations", "winterthur"],
      ["/settings/schema", "Refers to product"],
      ["/settings/backups", /^concordat-.*\.backup$/],
      ["/settings/tokens", "prometheus"],
    ] as const) {
      await show(page, route, text);
      expect(await actionsOn(page), route).toEqual([]);
    }
  });

  it("an operator can invite a site that needs approval, and change its limits afterwards", async () => {
    const { hq } = cluster;
    const [page, shop] = await Promise.all([openPage(hq), createCaller("thun")]);
    const dialog = page.getByRole("dialog");
    const click = (name: string) => page.getByRole("button", { name, exact: true }).click();
    const gives = dialog.getByLabel("Areas that it may move entries to");
    const member = async () =>
      (await hq.ask<MembersAnswer>("GET", "/v1/admin/members")).members.find(({ origin }) => origin === "thun");
    await click("Invite a node…");
    await dialog.getByRole("textbox", { name: "Name" }).fill("thun");
    await dialog.getByText("More options").click();
    await dialog.getByRole("button", { name: "Add the area north" }).click();
    await dialog.getByLabel("Report as overdue after").selectOption("1 day");
    await dialog.getByRole("checkbox", { name: /^Require approval/ }).check();
    await click("Create invitation");
    const token = `${await dialog.getByText(/^concordat join cj1_/).textContent()}`.split(" ")[2] ?? "";
    const joined = shop.run("join", token);
    await dialog.getByText("thun is waiting for approval").waitFor();
    await click("Close");
    await click("Approve… thun");
    await click("Approve");
    expect(await joined).toMatchObject({ exitCode: 0 });
    expect(await member()).toMatchObject({
      site: { reads: expect.arrayContaining(["north"]), gives: [] },
      contact: { expectEverySeconds: 86_400 },
    });

    await showNode(page, shop);
    await click("Change areas…");
    await gives.fill("*");
    await click("Change areas");
    await page.getByRole("region", { name: "Site settings" }).getByText("Any area").waitFor();
    await click("Set overdue time…");
    await dialog.getByLabel("Report as overdue after").selectOption("Never");
    await click("Save");
    await page.getByText("After 1 day offline").waitFor({ state: "detached" });
    expect((await member())?.contact).not.toHaveProperty("expectEverySeconds");
  });
});
