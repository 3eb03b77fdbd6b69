// Uses the starter's tills as hurried cashiers do, and follows the advice of each dialog. In the end, the takings must
// be right, and the owner must be told of every difference.
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { expect, it, onTestFinished } from "vitest";
import { hasChromium, launchChromium } from "../../../apps/node/test/testing/chromium.js";
import { doubleClick, ORIENTATIONS } from "../../../scripts/testing/double-click.js";
import { freePortRange, PATIENCE, StarterProject } from "./testing/starter-project.js";
import { cashUp, openDevice, openTill, review, see, sell, signIn, tap } from "./testing/starter-screens.js";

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

it.runIf(hasChromium)(
  "a double tap does no harm, and the advice ends with right takings",
  { timeout: 900_000 },
  async () => {
    const parent = await mkdtemp(join(tmpdir(), "starter-"));
    onTestFinished(() => rm(parent, { recursive: true, force: true }));
    const project = await StarterProject.create(parent);
    const port = await freePortRange(5);
    const urlAt = (offset: number): string => `http://127.0.0.1:${port + offset}`;
    await project.start("npm run dev", { PORT: String(port) }).printed("Quit.");
    const browser = await launchChromium();
    onTestFinished(() => browser.close());
    const openAs = async (offset: number, account: string, cashier: string): Promise<Page> => {
      const till = await openTill(browser, urlAt(offset));
      await signIn(till, account);
      await tap(till, cashier);
      return till;
    };
    const [ann, bob] = [await openAs(1, "north-1", "Ann"), await openAs(1, "north-2", "Bob")];
    await tapEverythingTwice(ann);

    // Both tills count the same shelf, and the offline till then sells from it.
    await goOffline(bob);
    for (const till of [ann, bob]) await count(till, "Lemonade", 35);
    await sell(bob, "Lemonade");
    await goOnline(bob);
    await ann.getByRole("button", { name: "Lemonade 34 in stock" }).waitFor();

    // While Bob's till is offline, it takes the payments of an order that Ann cancels, and of one that she is paid for.
    for (const product of ["Orange juice", "Tomato soup"]) await sell(ann, product, "Pay later");
    await sell(ann, "Carrot cake", "Card");
    await tap(bob, "Sales");
    await see(bob, "€19.50");
    const readStatuses = async () => (await bob.locator(".list .badge").allTextContents()).slice(0, 3);
    await expect.poll(readStatuses, PATIENCE).toEqual(["Unpaid", "Unpaid", "Paid"]);
    await tap(bob, "Cash-up", "Today");
    await see(bob, "2 unpaid orders for €10.10");
    await review(bob, "unpaid");
    await goOffline(bob);
    await tap(ann, "Sales", "1 × Orange juice.*Unpaid", "Cancel order");
    await review(ann, "cancellation");
    await tap(ann, "Confirm", "1 × Tomato soup.*Unpaid", "Cash");
    await tap(bob, "Sales", "1 × Orange juice.*Unpaid", "Cash", "1 × Tomato soup.*Unpaid", "Cash");
    await see(bob, "2 unsent");
    for (const text of ["Today's takings€25.40", "all sent"]) await see(ann, text);
    await goOnline(bob);
    await tap(bob, "Review");
    for (const text of ["1 × Orange juice€4.20", "Another till had cancelled this order"]) await see(bob, text);
    await review(bob, "cancelled-order");
    await tap(bob, "Record the sale");
    await bob.getByText("A cash payment of €4.20").first().waitFor({ state: "detached" });
    await tap(bob, "Review");
    await see(bob, "Hand €5.90 back in cash, and discard this notice");
    await review(bob, "duplicate-payment");
    await tap(bob, "Discard", "Sales", "1 × Carrot cake", "Refund", "Confirm");
    for (const text of ["sold by Ann, refunded by Bob", "Today's takings€25.10"]) await see(bob, text);
    await review(bob, "refunded");

    // Ann's drawer should hold €17.50, and Bob's €7.60.
    await cashUp(ann, "12.50");
    await see(ann, "Its sales now count on");
    await cashUp(bob, "7.60");
    const cleo = await openAs(2, "south-1", "Cleo");
    await cashUp(cleo);
    const owner = await openDevice(browser, urlAt(3));
    await signIn(owner, "owner");
    await see(owner, "Waiting for 1 of 3 tills");
    await expect.poll(() => owner.getByRole("button", { name: "Write off" }).count(), PATIENCE).toBe(1);
    await tap(owner, "Write off", "Confirm");
    await see(owner, "All shops€25.10");
    expect(await owner.getByRole("status").textContent()).toContain("Counter: The cash is €5.00 short.");
    await owner.getByRole("row", { name: "Lemonade 34 40" }).waitFor();
    await review(owner, "owner-differences");
    const [download] = await Promise.all([owner.waitForEvent("download"), tap(owner, "Export CSV")]);
    expect(await readFile(await download.path(), "utf8")).toMatch(/"north-2",refund,.*,"Bob","card"/);
    await owner.getByLabel("Day", { exact: true }).fill("9999-12-31");
    await see(owner, "is not a day of the years");

    // A node that does not answer is named, and a long basket shows its newest line.
    await ann.context().route("**/sync", () => undefined);
    await sell(ann, "Oat cookie");
    await see(ann, "Server not answering · 1 unsent");
    await ann.setViewportSize(ORIENTATIONS.portrait);
    await ann.keyboard.type("1001\n1002\n1003\n1004\n1005\n1006\n1007\n");
    await see(ann, "7 items in the basket");
    await review(ann, "long-basket");

    // With an expired sign-in, the till still checks its cash-up.
    await goOnline(ann);
    await ann.evaluate(`for (const key of Object.keys(localStorage).filter((one) => one.startsWith("oidc.user")))
    localStorage[key] = JSON.stringify({ ...JSON.parse(localStorage[key]), access_token: "expired", expires_at: 1, refresh_token: undefined })`);
    await ann
      .context()
      .route("**/sync", (route) =>
        route.continue({ headers: { ...route.request().headers(), authorization: "Bearer expired" } }),
      );
    await tap(ann, "Ann", "Sign this till out", "Sign out");
    await see(ann, "its sign-in has expired");

    // A sign-out needs the shop's computer, empties the basket, and reaches the other tabs.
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
  },
);
