import { inspect, memoryStorage, openReplica, type Replica } from "@concordat/concordat";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { hasChromium, launchChromium, REGIONS } from "../testing/chromium.js";

describe.runIf(hasChromium).each(REGIONS)("unsaved input in the web UI with $locale", (region) => {
  let browser: Browser;

  beforeAll(async () => {
    browser = await launchChromium();
  });

  afterAll(() => browser.close());

  const openEntry = async (replica: Replica, uuid: string, timezoneId = region.timezoneId): Promise<Page> => {
    const page = await browser.newPage({ ...region, timezoneId });
    page.setDefaultTimeout(100_000);
    onTestFinished(async () => {
      await page.close();
      await replica.close();
    });
    await page.goto((await inspect(replica)).url);
    await page.getByRole("navigation", { name: "Entry kinds" }).waitFor();
    await page.evaluate(`location.hash = "/entry/${uuid}"`);
    await page.getByRole("button", { name: "Edit" }).click();
    return page;
  };

  const field = (page: Page, name: string) => page.getByLabel(name, { exact: true });

  it("keeps unsaved input after navigation, a concurrent deletion and session expiry, until it is cancelled", async () => {
    const replica = await openReplica({ storage: memoryStorage() });
    const uuid = await replica.create({ kind: "product", name: "Tea", description: "short" });
    const page = await openEntry(replica, uuid);
    const isThere = async () => expect(await field(page, "description").inputValue()).toBe("half an hour of writing");
    await field(page, "description").fill("half an hour of writing");
    await page
      .getByRole("link", { name: /^product/ })
      .first()
      .click();
    await page.getByRole("link", { name: "New entry" }).click();
    await field(page, "name").fill("Coffee");
    await page.goBack();
    await page.goBack();
    await isThere();
    await page.goForward();
    await page.goForward();
    expect(await field(page, "name").inputValue()).toBe("Coffee");
    await page.getByRole("button", { name: "Cancel" }).click();
    await page.goBack();
    await isThere();
    await replica.delete(uuid);
    await page.getByRole("heading", { name: "Entry not found" }).waitFor();
    await isThere();
    await page.context().clearCookies();
    await page.getByText("This link is no longer valid").waitFor();
    await isThere();
    await page.getByRole("button", { name: "Cancel" }).click();
    await field(page, "description").waitFor({ state: "detached" });
  });

  it("keeps unsaved input and the session while the machine sleeps", async () => {
    const { now } = Date;
    let sleptMs = 0;
    vi.spyOn(Date, "now").mockImplementation(() => now() + sleptMs);
    onTestFinished(() => {
      vi.restoreAllMocks();
    });
    const replica = await openReplica({ storage: memoryStorage() });
    const uuid = await replica.create({ kind: "product", name: "Tea" });
    const page = await openEntry(replica, uuid);
    await field(page, "name").fill("Green tea");
    sleptMs = 40 * 60_000;
    await page.getByRole("button", { name: "Save" }).click();
    await page.getByText("Changed name").waitFor();
    expect((await replica.get(uuid))?.attributes.name).toBe("Green tea");
  });

  it("merges an edit to a set with elements that other users have added", async () => {
    const replica = await openReplica({ storage: memoryStorage(), attributes: { tags: { merge: "set" } } });
    const uuid = await replica.create({ kind: "product", name: "Teapot", tags: ["new"] });
    const page = await openEntry(replica, uuid);
    await field(page, "tags").fill('["new", "heavy"]');
    await replica.modify(uuid, { tags: { add: ["iron"] } });
    await page.getByRole("button", { name: "Save" }).click();
    await page.getByText("Changed tags").waitFor();
    const { tags } = (await replica.get(uuid))?.attributes ?? {};
    expect([...(tags as Iterable<string>)].toSorted()).toEqual(["heavy", "iron", "new"]);
  });

  it("parses times in the user's time zone, and parses a new attribute as a number if it is numeric in other entries", async () => {
    const replica = await openReplica({ storage: memoryStorage() });
    const uuid = await replica.create({ kind: "order", placedAt: "2026-10-21T09:37:00.000Z" });
    await replica.create({ kind: "order", price: 7.5 });
    const page = await openEntry(replica, uuid, "America/New_York");
    expect(await field(page, "placedAt").inputValue()).toBe("2026-10-21 05:37:00");
    await field(page, "placedAt").fill("2026-12-31");
    await page.getByLabel("Add an attribute").fill("price");
    await page.keyboard.press("Enter");
    await field(page, "price").fill("9.90");
    await page.getByRole("button", { name: "Save" }).click();
    await page.getByText("2026-12-31 00:00:00").waitFor();
    const { attributes } = (await replica.get(uuid)) ?? {};
    expect(attributes).toMatchObject({ placedAt: "2026-12-31T05:00:00.000Z", price: 9.9 });
  });
});
