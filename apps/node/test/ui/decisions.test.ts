import { connect, inspect, memoryStorage, openReplica, type Replica, type Uuid } from "@concordat/concordat";
import { outcomeOf } from "@concordat/replica/internal";
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { barriersOnAnyScreen } from "../testing/barriers.js";
import { hasChromium, launchChromium } from "../testing/chromium.js";

describe.runIf(hasChromium)("conflicts in the web UI", () => {
  let browser: Browser;

  beforeAll(async () => {
    browser = await launchChromium();
  });

  afterAll(() => browser.close());

  /**
   * Opens two replicas, runs `apart` while they are disconnected, reconnects them, and opens the first replica's web
   * UI.
   */
  const openShop = async (
    prepare: (here: Replica) => Promise<void>,
    apart: (here: Replica, there: Replica) => Promise<void>,
  ) => {
    const attributes = { product: { reference: true }, sku: { unique: true } };
    const [here, there] = await Promise.all([
      openReplica({ storage: memoryStorage(), attributes }),
      openReplica({ storage: memoryStorage(), attributes }),
    ]);
    await prepare(here);
    const connection = connect(here, there);
    await there.waitFor(here.token());
    connection.disconnect();
    await apart(here, there);
    const again = connect(here, there);
    await Promise.all([here.waitFor(there.token()), there.waitFor(here.token())]);
    const page = await browser.newPage();
    page.setDefaultTimeout(100_000);
    onTestFinished(async () => {
      await page.close();
      await Promise.all([here.close(), there.close()]);
    });
    await page.goto((await inspect(here)).url);
    await page.getByRole("row").nth(1).waitFor();
    return { here, there, page, disconnect: () => again.disconnect() };
  };

  it("flags conflicts in the header and the table, and resolves each with one key press", async () => {
    const uuids: Uuid[] = [];
    const { here, there, page } = await openShop(
      async (replica) => {
        for (const name of ["Tea", "Cup"]) uuids.push(await replica.create({ name, text: "A cup of green tea" }));
      },
      async (one, other) => {
        for (const uuid of uuids) await one.modify(uuid, { text: "A cup of white tea" });
        for (const uuid of uuids) await other.modify(uuid, { text: "A large cup of green tea" });
      },
    );
    const row = page.getByRole("row").filter({ has: page.getByRole("link", { name: "Tea", exact: true }) });
    await row.getByRole("link", { name: "conflict" }).waitFor();
    await page.getByRole("link", { name: "Conflicts 2" }).click();
    const cards = page.getByRole("article");
    await expect.poll(() => cards.first().locator("mark").allInnerTexts()).toEqual(["large ", "green", "white"]);
    await cards.first().focus();
    await page.keyboard.press("2");
    await expect.poll(() => cards.count()).toBe(1);
    await page.keyboard.press("1");
    await page.getByText("There are no conflicts").waitFor();
    await there.waitFor(here.token());
    const texts = await Promise.all(uuids.map(async (uuid) => (await there.get(uuid))?.attributes.text));
    expect(texts.toSorted()).toEqual(["A cup of white tea", "A large cup of green tea"]);
  });

  it("shows links to both entries in a uniqueness conflict", async () => {
    let box = "" as Uuid;
    const { here, page } = await openShop(
      async (replica) => {
        await replica.create({ kind: "product", name: "Assam", sku: "T-1000" });
      },
      async (one, other) => {
        await one.create({ kind: "product", name: "Winter Punch", sku: "T-2000" });
        box = await other.create({ kind: "product", name: "Gift Box", sku: "T-2000" });
      },
    );
    await page.getByRole("link", { name: "Conflicts 1" }).click();
    const heading = page.getByRole("heading", { name: "sku of Winter Punch, Gift Box" });
    expect(await heading.getByRole("link", { name: "Gift Box" }).getAttribute("href")).toBe(`#/entry/${box}`);
    await page.getByRole("button", { name: "Keep T-2000 on Winter Punch" }).waitFor();
    expect(await barriersOnAnyScreen(page)).toEqual([]);
    await page.getByRole("button", { name: "Move T-2000 to Gift Box" }).click();
    await page.getByText("There are no conflicts").waitFor();
    expect((await here.get(box))?.attributes.sku).toBe("T-2000");
  });

  /** Opens a shop in which twelve orders refer to a product that was deleted concurrently. */
  const openWithoutTea = async () => {
    let tea = "" as Uuid;
    const shop = await openShop(
      async (replica) => {
        tea = await replica.create({ kind: "product", name: "Assam", price: 4.5 });
        const cup = await replica.create({ kind: "product", name: "Cup" });
        await replica.create({ kind: "order", number: 100, product: cup });
      },
      async (one, other) => {
        await one.delete(tea);
        for (let number = 0; number < 12; number += 1) await other.create({ kind: "order", number, product: tea });
      },
    );
    await shop.page.getByRole("link", { name: "Conflicts 1" }).click();
    await shop.page.getByText("Assam was deleted, but 12 orders refer to it.").waitFor();
    return { ...shop, tea };
  };

  it("shows the name of a deleted entry that is still referenced, and restores the entry with one key press", async () => {
    const { here, there, page, tea } = await openWithoutTea();
    for (const price of [4.5, 5]) {
      await page.getByRole("article").press("2");
      await page.getByRole("link", { name: "Conflicts", exact: true }).waitFor();
      await there.waitFor(here.token());
      expect((await there.get(tea))?.attributes).toEqual({ kind: "product", name: "Assam", price });
      await there.modify(tea, { price: 5 });
      await there.delete(tea);
      await page.getByText("Assam was deleted, but 12 orders refer to it.").waitFor();
    }
  });

  it("reports a reference to a purged entry, and lets the user recreate the entry or change or remove the reference", async () => {
    const { here, page, tea, disconnect } = await openWithoutTea();
    const now = Date.now;
    const later = vi.spyOn(Date, "now").mockImplementation(() => now() + 30 * 24 * 3_600_000);
    onTestFinished(() => later.mockRestore());
    // Disconnect the partner, so that the purge depends only on the local clock.
    disconnect();
    await outcomeOf(here.purge());
    expect(await here.lookup(tea)).toEqual({ kind: "absent" });
    // The session expired when the clock was advanced, so open a new link.
    await page.goto((await inspect(here)).url);
    await page.getByRole("link", { name: "Conflicts 1" }).click();
    await page.getByText("has been purged or has not been replicated yet, but 12 orders refer to it.").waitFor();
    expect(await page.getByRole("button", { name: /^Restore/ }).count()).toBe(0);
    await page.getByRole("button", { name: "Recreate the entry" }).click();
    await page.getByRole("heading", { level: 1, name: "New product" }).waitFor();
    await page.getByRole("textbox", { name: "name" }).fill("Assam again");
    await page.getByRole("button", { name: "Create", exact: true }).click();
    await page.getByRole("link", { name: "Conflicts", exact: true }).waitFor();
    expect((await here.get(tea))?.attributes).toEqual({ kind: "product", name: "Assam again" });
    await here.delete(tea);
    await page.getByRole("link", { name: /^order/ }).click();
    const cell = page.getByRole("row", { name: "Select 7" }).locator('[data-name="product"]');
    await cell.getByText("hidden").click();
    await page.getByRole("combobox", { name: "product" }).fill("cup");
    await page.getByRole("option", { name: "Cup" }).waitFor();
    await page.keyboard.press("Enter");
    await page.keyboard.press("Enter");
    await cell.getByRole("link", { name: "Cup" }).waitFor();
    await page.getByRole("link", { name: "Conflicts 1" }).click();
    await page.getByText("Assam again was deleted, but 11 orders refer to it.").waitFor();
    await page.getByRole("button", { name: "Remove the references" }).click();
    await page.getByRole("link", { name: "Conflicts", exact: true }).waitFor();
    expect((await here.conflicts()).conflicts).toEqual([]);
  });
});
