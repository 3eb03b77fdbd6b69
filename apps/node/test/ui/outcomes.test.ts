// One gesture causes one action, and the web UI reports what has really happened, where the user is looking.
import { connect, memoryStorage, openReplica, type Replica, type Uuid } from "@concordat/concordat";
import { describe, expect, it, onTestFinished } from "vitest";
import { doubleClick, ORIENTATIONS } from "../../../../scripts/testing/double-click.js";
import { hasChromium } from "../testing/chromium.js";
import { cellOf, pageOpener, visit } from "../testing/data-pages.js";
import { createNode } from "../testing/nodes.js";
import { startUi } from "../testing/ui.js";

const openShop = async (): Promise<Replica> => {
  const replica = await openReplica({ storage: memoryStorage(), attributes: { sku: { unique: true } } });
  onTestFinished(() => replica.close());
  await replica.setHistory({ enabled: true });
  return replica;
};

/** Runs `write` on the replica and on a disconnected partner, and then lets both sync. */
const writeApart = async (here: Replica, write: (replica: Replica, isHere: boolean) => Promise<unknown>) => {
  const there = await openShop();
  const connection = connect(here, there);
  await there.waitFor(here.token());
  connection.disconnect();
  await write(here, true);
  // The partner's writes must win, but either write can win within one millisecond.
  await expect.poll(() => Date.now(), { interval: 1 }).toBeGreaterThan(Date.now());
  await write(there, false);
  connect(here, there);
  await here.waitFor(there.token());
};

const createTeas = async (replica: Replica, count: number): Promise<Uuid[]> => {
  const uuids: Uuid[] = [];
  for (let at = 10; at < 10 + count; at += 1)
    uuids.push(await replica.create({ kind: "tea", name: `Tea ${at}`, sku: `T${at}`, price: 1.75 }));
  return uuids;
};

const openShopWithConflicts = async (count: number): Promise<Replica> => {
  const replica = await openShop();
  const teas = await createTeas(replica, count);
  await writeApart(replica, async (one, isHere) => {
    for (const uuid of teas) await one.modify(uuid, { price: isHere ? 111 : 444 });
  });
  return replica;
};

const DEVICES = (["mouse", "touch"] as const).flatMap((pointer) =>
  Object.entries(ORIENTATIONS).map(([orientation, viewport]) => ({ pointer, orientation, viewport })),
);

describe.runIf(hasChromium)("the outcome of an action in the web UI", () => {
  const open = pageOpener();

  it.each(DEVICES)("is that of one click after a double click by $pointer in $orientation", async (device) => {
    const { pointer, viewport } = device;
    const replica = await openShopWithConflicts(3);
    for (const name of ["Cup", "Pot"]) await replica.delete(await replica.create({ kind: "ware", name }));
    const page = await open(replica, "/conflicts", { viewport, hasTouch: pointer === "touch" });
    const cards = page.getByRole("article");
    await cards.nth(2).waitFor();
    await doubleClick(page.getByRole("button", { name: "Use 111" }).first(), pointer, () =>
      cards.nth(2).waitFor({ state: "detached" }),
    );
    // Writes run in order, so a second resolution would precede this one.
    await cards.last().getByRole("button", { name: "Keep 444" }).click();
    await page.getByText("Resolved a conflict: Keep 444").waitFor();
    expect((await replica.conflicts()).conflicts).toHaveLength(1);

    await visit(page, "/history/deleted");
    await doubleClick(page.getByRole("button", { name: "Restore Pot" }), pointer, async () => {});
    await page.getByText("Restored Pot").waitFor();
    await page.getByRole("button", { name: "Restore Cup" }).click();
    await page.getByText("Restored Cup").waitFor();
    // The list follows a write with a delay. Until then, it has outdated rows, and the page can still shift.
    await page.getByText("No deleted entries").waitFor();
    expect(await page.getByText("Nothing was written").count()).toBe(0);

    await doubleClick(page.getByRole("button", { name: "Undo", exact: true }), pointer, async () => {});
    await page.getByText("Undone: Restored Cup").waitFor();
    await page.getByRole("button", { name: "Restore Cup" }).click();
    await page.getByText("No deleted entries").waitFor();
  });

  it("offers no undo for a resolution that has changed no value", async () => {
    const page = await open(await openShopWithConflicts(1), "/conflicts");
    await page.getByRole("button", { name: "Keep 444" }).click();
    await page.getByText("Resolved a conflict: Keep 444. This cannot be undone.").waitFor();
    expect(await page.getByRole("button", { name: "Undo" }).count()).toBe(0);
  });

  it.each([false, true])("names an entry that an undo leaves deleted (after a reload: %s)", async (reloads) => {
    const replica = await openShop();
    await createTeas(replica, 2);
    await writeApart(replica, (one, isHere) => one.create({ kind: "tea", name: isHere ? "Mate" : "Chai", sku: "X" }));
    const page = await open(replica, "/data?kind=tea");
    await page.getByRole("heading", { name: "tea" }).waitFor();
    for (const name of ["Tea 10", "Mate", "Chai"]) await page.getByRole("checkbox", { name: `Select ${name}` }).check();
    await page.getByRole("button", { name: /^Delete/ }).click();
    await page
      .getByRole("dialog")
      .getByRole("button", { name: /^Delete/ })
      .click();
    await page.getByText("Deleted 3 entries").waitFor();
    if (reloads) await page.reload();
    await page.getByRole("button", { name: "Undo" }).click();
    await page.getByText(/^Partly undone: Deleted 3 entries\. “(Mate|Chai)” is still deleted\./).waitFor();
    expect(await page.getByRole("complementary", { name: "Last action" }).textContent()).not.toMatch(/-[0-9a-f]{12}/);
  });

  it("shows in its row why an entry was not restored, and calls a restoration by its name", async () => {
    const replica = await openShop();
    const teas = await createTeas(replica, 40);
    for (const uuid of teas) await replica.delete(uuid);
    await replica.create({ kind: "tea", name: "Successor", sku: "T10" });
    const page = await open(replica, "/history/deleted");
    await page.getByRole("button", { name: "Restore Tea 10" }).click();
    const alert = page.getByRole("row", { name: "Tea 10" }).getByRole("alert");
    expect(await alert.textContent()).toContain("Successor");
    expect(await alert.textContent()).not.toMatch(/-[0-9a-f]{12}/);
    const isInViewport = async () => {
      const { y = -1, height = 0 } = (await alert.boundingBox()) ?? {};
      return y >= 0 && y + height <= 900;
    };
    await expect.poll(isInViewport).toBe(true);

    await page.getByRole("button", { name: "Restore Tea 11" }).click();
    await page.getByText("Restored Tea 11").waitFor();
    await visit(page, "/history");
    await page.getByRole("row", { name: /^Restored tea Tea 11/ }).waitFor();
    await visit(page, `/new?kind=tea&from=${teas[0]}`);
    await page.getByText("The entry cannot be duplicated.").waitFor();
    expect(await page.getByRole("button", { name: "Create", exact: true }).count()).toBe(0);
  });

  it("lists an exact code first, and explains how to compare", async () => {
    const replica = await openShop();
    await createTeas(replica, 3);
    for (let at = 10; at < 70; at += 1) await replica.create({ kind: "tea", name: `Blend ${at}`, sku: `${at}007` });
    await replica.create({ kind: "tea", name: "Yunnan", sku: "007", price: 5 });
    const page = await open(replica, "/data?kind=tea&search=007");
    await page.getByText("of 61 matches").waitFor();
    await expect.poll(() => page.getByRole("rowheader").first().textContent()).toContain("Yunnan");
    await page.getByRole("combobox", { name: "Search" }).fill("price > 4");
    await page.keyboard.press("Enter");
    await page.getByRole("button", { name: "Filter by price gt 4" }).click();
    await expect.poll(() => page.getByRole("rowheader").allTextContents()).toEqual([expect.stringContaining("Yunnan")]);
  });

  it("names the unique value that a copy lacks, before and after the resolution", async () => {
    const page = await open(await openShopWithConflicts(1), "/conflicts");
    await page.getByText("The copy gets no sku, which must be unique.").waitFor();
    await page.getByRole("button", { name: "Keep both" }).click();
    await page.getByText("“Tea 10” was saved without its sku").waitFor();
  });

  it("is unknown if the response to an edit is lost", async () => {
    const replica = await openShop();
    await createTeas(replica, 1);
    const page = await open(replica, "/data?kind=tea");
    await page.route("**/api/v1/transactions", (route) => route.fetch().then(() => route.abort()));
    await page.getByRole("heading", { name: "tea" }).waitFor();
    await cellOf(page, "Tea 10", "price").click();
    await page.keyboard.type("2\n");
    await page.getByText(/^It is unknown whether this was saved/).waitFor();
  });

  it("is not called undone a second time if the response to an undo is lost", async () => {
    const page = await open(await openShopWithConflicts(1), "/conflicts");
    await page.getByRole("button", { name: "Use 111" }).click();
    const undo = page.getByRole("button", { name: "Undo", exact: true });
    await undo.waitFor();
    await page.route("**/api/v1/reverts", (route) => route.fetch().then(() => route.abort()), { times: 1 });
    await undo.click();
    await page.getByText(/^It is unknown whether this was saved/).waitFor();
    await page.keyboard.press("Control+Z");
    await page.getByText("Nothing was left to undo: Resolved a conflict: Use 111.").waitFor();
  });

  it("warns that a new token is useless without bindaddress", async () => {
    const node = await createNode();
    await node.start();
    const ui = await startUi(node, "--no-open");
    onTestFinished(async () => {
      await ui.stop();
    });
    const page = await open(ui.url, "/settings/tokens");
    await page.getByRole("button", { name: "Create token…" }).click();
    await page.getByRole("textbox", { name: "Name" }).fill("shop");
    await page.keyboard.press("Enter");
    await page.getByText("The node does not serve the data API over TCP yet.").waitFor();
  });
});
