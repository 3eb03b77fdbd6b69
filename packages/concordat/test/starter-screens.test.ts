// Uses the starter's tills as hurried cashiers do, and follows the advice of each dialog. The takings must be right,
// and the owner must be told of every difference. The tests share one chain, but each test can run or fail alone.
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { hasChromium, launchChromium } from "../../../apps/node/test/testing/chromium.js";
import { doubleClick, ORIENTATIONS } from "../../../scripts/testing/double-click.js";
import { freePortRange, type OnEnd, PATIENCE, StarterProject } from "./testing/starter-project.js";
import { cashUp, openDevice, openTill, review, see, sell, signIn, tap } from "./testing/starter-screens.js";

vi.setConfig({ testTimeout: 900_000, hookTimeout: 900_000 });

const button = (till: Page, name: string) => till.getByRole("button", { name: new RegExp(`^${name}`) }).first();

const disconnect = (till: Page) => till.context().route("**/sync", (route) => route.abort());

/** Also ends the request that is waiting for changes. */
const goOffline = async (till: Page): Promise<void> => {
  await see(till, "all sent");
  await disconnect(till);
  await till.reload();
  await see(till, "Offline");
};

const goOnline = async (till: Page): Promise<void> => {
  await till.context().unrouteAll({ behavior: "ignoreErrors" });
  await till.reload();
  await see(till, "Online · all sent");
};

/** Sells one tea for each pointer and orientation, with a double tap wherever a second action could follow. */
const tapEverythingTwice = async (till: Page): Promise<void> => {
  const dialog = till.getByRole("dialog");
  const opened = () => dialog.waitFor();
  for (const viewport of Object.values(ORIENTATIONS))
    for (const pointer of ["touch", "mouse"] as const) {
      await till.setViewportSize(viewport);
      await tap(till, "Sell");
      await doubleClick(button(till, "Green tea"), pointer, async () => {});
      await see(till, "Charge €5.80");
      await tap(till, "Remove one Green tea");
      await doubleClick(button(till, "Charge €2.90"), pointer, opened);
      await doubleClick(dialog.getByRole("button", { name: "Cash" }), pointer, () =>
        see(till, "Last sale: €2.90, cash"),
      );
      await see(till, "Last sale: €2.90, cash");
      for (const screen of ["Sales", "Stock"]) {
        await tap(till, screen);
        // The rows in the middle of the screen lie under the dialog's buttons.
        for (const row of [3, 4, 5, 8]) {
          await doubleClick(till.locator(".list > li > button").nth(row), pointer, opened);
          expect(await dialog.count()).toBe(1);
          await tap(till, "Close");
        }
      }
    }
  await expect.poll(() => till.getByText("40 in stock").count(), PATIENCE).toBe(11);
};

const count = async (till: Page, product: string, quantity: number): Promise<void> => {
  await tap(till, "Stock", product, "Count");
  await till.getByLabel("On the shelf").fill(String(quantity));
  await review(till, "count");
  await tap(till, "Save the count");
  await till.getByRole("dialog").waitFor({ state: "detached" });
};

/** Removes what a failed test may have left on a till: an outage, a basket, a dialog or a notice. */
const reset = async (till: Page): Promise<void> => {
  await till.evaluate("sessionStorage.clear()");
  await goOnline(till);
  while ((await button(till, "Review").count()) > 0) {
    await tap(till, "Review", "Discard");
    await till.getByRole("dialog").waitFor({ state: "detached" });
  }
};

/** Returns today's takings of the shop in cents, as soon as all these tills show the same amount. */
const readTakings = async (...tills: Page[]): Promise<number> => {
  for (const till of tills) await tap(till, "Sales");
  const read = async (till: Page) => /Today's takings€(\d+\.\d\d)/.exec(`${await till.textContent("main")}`)?.[1];
  return vi.waitFor(async () => {
    const amounts = [...new Set(await Promise.all(tills.map(read)))];
    expect(amounts).toEqual([expect.any(String)]);
    return Math.round(100 * Number(amounts[0]));
  }, PATIENCE);
};

const euros = (cents: number): string => `€${(cents / 100).toFixed(2)}`;

describe.runIf(hasChromium)("the starter's screens", () => {
  const cleanups: Parameters<OnEnd>[0][] = [];
  const onEnd: OnEnd = (work) => void cleanups.unshift(work);
  let browser: Browser;
  let port: number;
  let ann: Page;
  let bob: Page;
  let cleo: Page;
  const urlAt = (offset: number): string => `http://127.0.0.1:${port + offset}`;

  const openAs = async (offset: number, account: string, cashier: string): Promise<Page> => {
    const till = await openTill(browser, urlAt(offset), onEnd);
    await signIn(till, account);
    await tap(till, cashier);
    await see(till, "Online · all sent");
    return till;
  };

  const openOwnerPage = async (): Promise<Page> => {
    const owner = await openDevice(browser, urlAt(3));
    onTestFinished(() => owner.close());
    await signIn(owner, "owner");
    return owner;
  };

  /** Saves an unpaid order on Ann's till, and takes its payment on Bob's till, which then stays offline. */
  const payOffline = async (product: string): Promise<void> => {
    await sell(ann, product, "Pay later");
    await button(bob, `1 × ${product}.*Unpaid`).waitFor();
    await goOffline(bob);
    await tap(bob, "Sales", `1 × ${product}.*Unpaid`, "Cash");
    await see(bob, "1 unsent");
  };

  const seeTakings = async (cents: number): Promise<void> => {
    for (const till of [ann, bob]) await tap(till, "Sales");
    for (const till of [ann, bob]) await see(till, `Today's takings${euros(cents)}`);
  };

  beforeAll(async () => {
    const parent = await mkdtemp(join(tmpdir(), "starter-"));
    onEnd(() => rm(parent, { recursive: true, force: true }));
    const project = await StarterProject.create(parent);
    port = await freePortRange(5);
    await project.start("npm run dev", { PORT: String(port) }, onEnd).printed("Quit.");
    browser = await launchChromium();
    onEnd(() => browser.close());
    ann = await openAs(1, "north-1", "Ann");
    bob = await openAs(1, "north-2", "Bob");
    cleo = await openAs(2, "south-1", "Cleo");
  });

  beforeEach(async () => {
    for (const till of [ann, bob]) await reset(till);
  });

  afterAll(async () => {
    const failures: unknown[] = [];
    for (const work of cleanups) await (async () => work())().catch((error) => failures.push(error));
    expect(failures).toEqual([]);
  });

  it("take a double tap as one tap, except on a product", () => tapEverythingTwice(ann));

  it("keep the same count of two tills, and a sale on the offline till", async () => {
    await goOffline(bob);
    for (const till of [ann, bob]) await count(till, "Lemonade", 35);
    await sell(bob, "Lemonade");
    await goOnline(bob);
    await ann.getByRole("button", { name: "Lemonade 34 in stock" }).waitFor();
    await (await openOwnerPage()).getByRole("row", { name: "Lemonade 34 40" }).waitFor();
  });

  it("list unpaid orders first, and mention them in the cash-up", async () => {
    await sell(ann, "Pizza slice", "Pay later");
    await sell(ann, "Garden salad", "Card");
    await tap(bob, "Sales");
    const readRows = async () => (await bob.locator(".list > li").allTextContents()).slice(0, 2);
    await expect
      .poll(readRows, PATIENCE)
      .toEqual([expect.stringMatching(/Pizza slice.*Unpaid/), expect.stringMatching(/Garden salad.*Ann.*Paid/)]);
    await tap(bob, "Cash-up", "Today");
    await see(bob, "1 unpaid order for €4.80");
    await review(bob, "unpaid");
  });

  it("offer to record the sale of an order that another till has cancelled", async () => {
    const before = await readTakings(ann, bob);
    await payOffline("Orange juice");
    await tap(ann, "Sales", "1 × Orange juice.*Unpaid", "Cancel order");
    await review(ann, "cancellation");
    await tap(ann, "Confirm");
    await button(ann, "1 × Orange juice.*Unpaid").waitFor({ state: "detached" });
    await see(ann, "all sent");
    await goOnline(bob);
    await tap(bob, "Review");
    for (const text of ["Another till had cancelled this order", "1 × Orange juice€4.20"]) await see(bob, text);
    await review(bob, "cancelled-order");
    await tap(bob, "Record the sale");
    await seeTakings(before + 420);
  });

  it("tell the owner that a second payment was handed back", async () => {
    const before = await readTakings(ann, bob);
    await payOffline("Tomato soup");
    await tap(ann, "Sales", "1 × Tomato soup.*Unpaid", "Cash");
    for (const text of [`Today's takings${euros(before + 590)}`, "all sent"]) await see(ann, text);
    await goOnline(bob);
    await tap(bob, "Cash-up", "Today");
    await expect.poll(() => bob.getByRole("dialog").textContent(), PATIENCE).toMatch(/1 notice.*payment of €5.90/s);
    await review(bob, "cash-up-with-notice");
    await tap(bob, "Close", "Review");
    await see(bob, 'Hand €5.90 back in cash, and tap "Handed back"');
    await review(bob, "duplicate-payment");
    await tap(bob, "Handed back");
    await seeTakings(before + 590);
    const owner = await openOwnerPage();
    await see(owner, "The money was handed back");
    expect(await owner.locator("body").textContent()).not.toContain('Tap "Review"');
    await review(owner, "owner-handed-back");
  });

  it("follow another till's delivery and count while the count dialog is open", async () => {
    await tap(bob, "Stock", "Club sandwich", "Count");
    await see(bob, "Expected: 40");
    await tap(ann, "Stock", "Club sandwich");
    await ann.getByLabel("Quantity").tap();
    await ann.keyboard.type("10");
    expect(await ann.getByLabel("Quantity").inputValue()).toBe("10");
    await tap(ann, "Delivery");
    await count(ann, "Club sandwich", 50);
    await see(bob, "Expected: 50");
    await bob.getByLabel("On the shelf").fill("50");
    await tap(bob, "Save the count");
    await bob.getByRole("dialog").waitFor({ state: "detached" });
    // Once this sale has reached Ann's till, so has the count.
    await sell(bob, "Club sandwich", "Card");
    await ann.getByRole("button", { name: "Club sandwich 49 in stock" }).waitFor();
  });

  it("add a scanned product, or say that they have not", async () => {
    for (const [at, screen] of ["Sales", "Cash-up"].entries()) {
      await tap(ann, screen);
      await ann.keyboard.type("1001\n");
      await see(ann, `Charge ${euros(380 * (at + 1))}`);
    }
    await ann.keyboard.type("999\n1002\n");
    for (const text of ["Charge €10.50", 'No product on this screen has the SKU "999"']) await see(ann, text);
    await review(ann, "unknown-scan");

    const notice = ann.getByRole("dialog").getByRole("alert").filter({ hasText: "was not added" });
    await tap(ann, "Charge");
    await ann.keyboard.type("1003\n");
    await notice.waitFor();
    await review(ann, "scan-in-dialog");
    await tap(ann, "Close", "Stock", "Lemonade");
    await ann.getByLabel("Quantity").tap();
    await ann.keyboard.type("121003\n");
    await notice.waitFor();
    expect(await ann.getByLabel("Quantity").inputValue()).toBe("12");

    await tap(ann, "Close", "Ann");
    await button(ann, "Bob").focus();
    await ann.keyboard.type("1003\n");
    for (const text of ["was not added", "Who is selling?"]) await see(ann, text);
    await review(ann, "scan-without-cashier");
    await tap(ann, "Ann");
  });

  it("find a misspelled product, and list a receipt in the order of the sale", async () => {
    const names = ["Tomato soup", "Butter croissant", "Orange juice", "Carrot cake", "Flat white"];
    await tap(ann, "Sell");
    await ann.getByRole("searchbox").fill("tomtao");
    await expect.poll(() => ann.locator(".tiles b").allTextContents(), PATIENCE).toEqual(["Tomato soup"]);
    await ann.getByRole("searchbox").fill("");
    await tap(ann, ...names, "Charge", "Card");
    await tap(bob, "Sales", names.map((name) => `1 × ${name}`).join(", "));
    const lines = await bob.getByRole("dialog").getByRole("rowheader").allTextContents();
    expect(lines).toEqual([...names.map((name) => `1 × ${name}`), "Total"]);
    const owner = await openOwnerPage();
    await owner.getByLabel("Search products").fill("tomtao");
    const found = owner.getByRole("region", { name: "Stock by shop" }).getByRole("rowheader");
    await expect.poll(() => found.allTextContents(), PATIENCE).toEqual(["Tomato soup"]);
  });

  it("name the cashier of a refund", async () => {
    const before = await readTakings(ann, bob);
    await sell(ann, "Carrot cake", "Card");
    await tap(bob, "1 × Carrot cake", "Refund", "Confirm");
    await see(bob, "sold by Ann, refunded by Bob");
    await review(bob, "refunded");
    await seeTakings(before);
    const owner = await openOwnerPage();
    const exportLines = async (): Promise<string> => {
      const [download] = await Promise.all([owner.waitForEvent("download"), tap(owner, "Export CSV")]);
      return readFile(await download.path(), "utf8");
    };
    await expect.poll(exportLines, PATIENCE).toMatch(/"north-2",refund,.*,"Bob","card"/);
  });

  it("name a shortage in the owner's verdict", async () => {
    const north = await readTakings(ann, bob);
    await sell(cleo, "Sourdough loaf");
    await cashUp(cleo, "0.60");
    for (const till of [ann, bob]) await cashUp(till);
    const owner = await openOwnerPage();
    await see(owner, "Yes, but the cash differs.");
    expect(await owner.getByRole("status").textContent()).toContain("South Quay · Counter: The cash is €5.00 short.");
    await see(owner, `All shops${euros(north + 560)}`);
    await review(owner, "owner-differences");
    await see(ann, "Its sales now count on");
    await sell(bob, "Oat cookie");
    await see(bob, "all sent");
    await tap(bob, "Bob", "Sign this till out", "Sign out");
    await see(bob, "signing out must wait until");
    await tap(bob, "Close", "Bob");
  });

  it("reject a day that is out of range", async () => {
    const owner = await openOwnerPage();
    await owner.getByLabel("Day", { exact: true }).fill("9999-12-31");
    await see(owner, "is not a day of the years");
  });

  it("say that the node does not answer", async () => {
    await ann.context().route("**/sync", () => undefined);
    await sell(ann, "Oat cookie");
    await see(ann, "Server not answering · 1 unsent");
  });

  it("count the items of a long basket", async () => {
    await ann.setViewportSize(ORIENTATIONS.portrait);
    await see(ann, "Oat cookie");
    await ann.keyboard.type("1001\n1002\n1003\n1004\n1005\n1006\n1007\n");
    await see(ann, "7 items in the basket");
    await review(ann, "long-basket");
  });

  it("sign a till out only while it is online, in every tab, and with its basket", async () => {
    await tap(cleo, "Sell", "Flat white");
    await goOffline(cleo);
    const otherTab = await cleo.context().newPage();
    await otherTab.goto(urlAt(2));
    await see(otherTab, "Basket");
    await tap(cleo, "Cleo", "Sign this till out", "Sign out");
    await see(cleo, "The shop's computer cannot be reached");
    await cleo.context().unrouteAll({ behavior: "ignoreErrors" });
    await tap(cleo, "Sign out");
    await see(otherTab, "This till has been signed out");
    await review(otherTab, "signed-out");
    await tap(cleo, "End session");
    await signIn(cleo, "south-1");
    await tap(cleo, "Cleo");
    await see(cleo, "Tap a product to start a sale");
  });

  // This test comes last, because Ann's till cannot go online again.
  it("check the cash-up before a till with an expired sign-in is signed out", async () => {
    await sell(ann, "Oat cookie");
    await see(ann, "all sent");
    await ann.evaluate(`for (const key of Object.keys(localStorage).filter((one) => one.startsWith("oidc.user")))
    localStorage[key] = JSON.stringify({ ...JSON.parse(localStorage[key]), access_token: "expired", expires_at: 1, refresh_token: undefined })`);
    await ann
      .context()
      .route("**/sync", (route) =>
        route.continue({ headers: { ...route.request().headers(), authorization: "Bearer expired" } }),
      );
    await tap(ann, "Ann", "Sign this till out", "Sign out");
    await see(ann, "its sign-in has expired");
  });
});
