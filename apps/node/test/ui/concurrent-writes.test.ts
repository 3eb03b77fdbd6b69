// An operator goes through every control of the web UI that changes existing data or settings. Each time, a second
// client changes the same data after the web UI has shown it and before the operator confirms. After each step, the
// whole database must be as the second client left it, plus the part of the operator's action that is still valid.
import type { MembersAnswer, RuleJson, TokensAnswer } from "@concordat/daemon";
import type { EntryJson, JsonObject } from "@concordat/http-api/json";
import { expect, it } from "vitest";
import { hasChromium } from "../testing/chromium.js";
import { cellOf, visit } from "../testing/data-pages.js";
import { eventually } from "../testing/eventually.js";
import { createCaller } from "../testing/nodes.js";
import { openPage } from "../testing/page.js";
import { shopToken } from "../testing/sites.js";
import { disagreeOnPrice, startDemoCluster } from "./demo-cluster.js";

it.runIf(hasChromium)("no control of the web UI overwrites what a second client has changed", async () => {
  const cluster = await startDemoCluster([]);
  const { hq, standby, products } = cluster;
  const [assam = "", darjeeling = "", earlGrey = "", gunpowder = "", jasmine = "", lapsang = "", matcha = ""] =
    products;
  const setRules = (name: string, ...rules: string[]) => hq.ask("POST", "/v1/admin/rules", { name, rules });
  await setRules("product.sizes", "merge=map");
  await hq.patch(darjeeling, { stock: 5, tags: ["black"], sizes: { small: 1, large: 2 } });
  const orders: string[] = [];
  for (let number = 1; number <= 53; number += 1)
    orders.push(await hq.put({ kind: "order", number, product: assam, state: "open" }));
  const page = await openPage(hq);
  const dialog = page.getByRole("dialog");
  const click = (name: string | RegExp) => page.getByRole("button", { name, exact: true }).last().click();

  const stored = async (): Promise<Record<string, JsonObject | undefined>> => {
    const { entries } = await hq.ask<{ entries: EntryJson[] }>("GET", "/v1/entries?limit=1000");
    return Object.fromEntries(entries.map(({ uuid, attributes }) => [uuid, attributes]));
  };
  /** Confirms an action, waits for its result, and expects exactly these changes. Null stands for a deletion. */
  const expectWrites = async (
    confirm: () => Promise<unknown>,
    result: string | RegExp,
    changes: Readonly<Record<string, JsonObject | null>> = {},
  ): Promise<void> => {
    const expected = await stored();
    for (const [uuid, values] of Object.entries(changes))
      expected[uuid] = values === null ? undefined : { ...expected[uuid], ...values };
    await confirm();
    await page.getByText(result).first().waitFor();
    expect(await stored(), String(result)).toEqual(expected);
  };
  const enter = () => page.keyboard.press("Enter");

  // A cell keeps the focus after a conflict, and leaving it does not confirm the overwrite.
  await visit(page, "/data?kind=product&sort=name");
  await cellOf(page, "Assam", "price").click();
  await page.keyboard.type("20");
  await hq.patch(assam, { price: 30 });
  await expectWrites(enter, "changed this value to 30");
  await expectWrites(() => page.getByRole("heading", { level: 1 }).click(), "changed this value to 30");
  await page.getByRole("textbox", { name: "price" }).press("Escape");

  // The keys of a map merge, unless both have changed the same key.
  await cellOf(page, "Darjeeling", "sizes").click();
  await page.getByLabel("Value of small in sizes").fill("3");
  await hq.patch(darjeeling, { sizes: { small: 4, large: 5 } });
  await expectWrites(enter, "Someone else has just changed");
  await expectWrites(enter, "Changed sizes of Darjeeling", { [darjeeling]: { sizes: { small: 3, large: 5 } } });
  expect((await hq.entry(assam)).attributes.price).toBe(30);

  // An undo.
  await hq.patch(darjeeling, { sizes: { small: 6 } });
  await expectWrites(() => click("Undo"), "Could not undo");

  // The form merges increments and set elements, but stops at a replaced value.
  await visit(page, `/entry/${darjeeling}`);
  await click("Edit");
  await page.getByRole("textbox", { name: "price" }).fill("21");
  await page.getByRole("textbox", { name: "stock" }).fill("7");
  await page.getByRole("textbox", { name: "tags" }).fill("first flush");
  await hq.patch(darjeeling, { price: 31, stock: 15, tags: ["black", "india"] });
  await expectWrites(() => click("Save"), "Nothing was saved");
  await page.getByRole("textbox", { name: "price" }).fill("31");
  await expectWrites(() => click("Save"), /Changed (stock, tags|tags, stock) of Darjeeling/, {
    [darjeeling]: { stock: 17, tags: expect.arrayContaining(["black", "first flush", "india"]) },
  });

  // A deletion asks again if the entry has changed, or has got a referrer.
  await visit(page, `/entry/${earlGrey}`);
  await page.getByRole("heading", { level: 1, name: "Earl Grey" }).waitFor();
  await click("Delete");
  await dialog.getByText("No other entry refers to it.").waitFor();
  await hq.patch(earlGrey, { stock: 3 });
  await expectWrites(() => click("Delete"), "someone else has just changed stock (3)");
  await hq.put({ kind: "order", number: 99, product: earlGrey });
  await expectWrites(() => click("Delete"), "more entries refer to it now");
  await click("Cancel");

  // A new entry whose unique name someone else has just taken.
  await visit(page, "/new?kind=product");
  await page.getByRole("textbox", { name: "name" }).fill("Pu-erh");
  await page.getByRole("textbox", { name: "price" }).fill("1");
  await hq.put({ kind: "product", name: "Pu-erh", price: 2 });
  await expectWrites(() => click("Create"), "Another entry already has this value");
  await click("Cancel");

  // A bulk edit of all matches skips the orders that have another value, no longer match, or are gone.
  const [first = "", second = "", third = "", fourth = "", ...others] = orders;
  await visit(page, `/data?kind=order&sort=-number&filter=${encodeURIComponent('state eq "open"')}`);
  await cellOf(page, "53", "state").waitFor();
  await page.getByLabel("Select all rows").check();
  await click(/^Select all/);
  await page.getByText("All 53 matches selected").waitFor();
  await click("Edit");
  await dialog.getByLabel("Attribute").selectOption("customer");
  await dialog.getByLabel("New value").fill("Ada");
  await hq.patch(first, { customer: "Bo" });
  await hq.patch(second, { state: "paid" });
  await hq.remove(third);
  await hq.patch(fourth, { note: "This change does not matter." });
  // This order is paid at the last moment: after the web UI has read it again, and before the write arrives.
  const late = others.pop() ?? "";
  const atLastMoment = [() => hq.patch(late, { state: "paid" })];
  await page.route("**/api/v1/transactions", async (route) => {
    await atLastMoment.pop()?.();
    await route.continue();
  });
  const edited = Object.fromEntries([fourth, ...others].map((uuid) => [uuid, { customer: "Ada" }]));
  await expectWrites(enter, "4 entries were left alone", { ...edited, [late]: { state: "paid" } });

  // A bulk deletion of ticked rows, one of which has changed in the table behind the dialog.
  await visit(page, "/data?kind=product&sort=name");
  for (const name of ["Gunpowder", "Jasmine"]) await page.getByLabel(`Select ${name}`).check();
  await click("Delete");
  await hq.patch(jasmine, { price: 77.25 });
  await cellOf(page, "Jasmine", "price").getByText("77.25").waitFor();
  await expectWrites(() => click("Delete 2 entries"), "in the meantime: Jasmine", {
    [gunpowder]: null,
  });

  // Restoring an entry that someone else has already restored and changed.
  await visit(page, "/history/deleted");
  await page.getByRole("button", { name: "Restore Gunpowder" }).waitFor();
  await page.route("**/api/v1/history/deleted?*", () => {});
  const again = { kind: "product", name: "Gunpowder", price: 3 };
  await hq.ask("POST", "/v1/transactions", {
    operations: [{ op: "create", uuid: gunpowder, attributes: again, again: true }],
  });
  await expectWrites(() => click("Restore Gunpowder"), "Could not restore Gunpowder");

  // A revert.
  await hq.patch(lapsang, { price: 40 });
  await visit(page, `/history?entry=${lapsang}`);
  await page.getByRole("row", { name: /to 40/ }).getByRole("button").click();
  await dialog.getByText("This undoes one transaction").waitFor();
  await hq.patch(lapsang, { price: 41 });
  await expectWrites(() => click("Revert and replace values"), /Nothing was reverted|except for values in 1 entry/);
  await page.keyboard.press("Escape");

  // An import, and its undo.
  await visit(page, "/import?kind=product");
  const buffer = Buffer.from("name,price\nLapsang,50\nMatcha,51\n");
  await page.getByLabel("File to import").setInputFiles({ name: "prices.csv", mimeType: "text/csv", buffer });
  await page.getByRole("row", { name: "Lapsang price from 41 to 50" }).waitFor();
  await hq.patch(lapsang, { price: 42 });
  await expectWrites(() => click("Replace values in 2 entries"), "Nothing was imported");
  await page.getByRole("row", { name: "Lapsang price from 42 to 50" }).waitFor();
  await expectWrites(() => click("Replace values in 2 entries"), "Imported prices.csv:", {
    [lapsang]: { price: 50 },
    [matcha]: { price: 51 },
  });
  await click(/^Undo… the import/);
  await hq.patch(lapsang, { price: 43 });
  await expectWrites(() => click("Undo and replace the imported values"), "Some values in 1 entry were kept", {
    [matcha]: { price: 15.5 },
  });

  // A conflict that has got other versions than those on its card.
  await disagreeOnPrice(cluster);
  await visit(page, "/conflicts");
  await page.getByRole("button", { name: "Use 13.5" }).waitFor();
  await page.route("**/api/v1/conflicts?limit=*", () => {});
  await hq.pause(standby);
  await hq.patch(assam, { price: 60 });
  await standby.patch(assam, { price: 61 });
  await hq.resume(standby);
  await eventually(
    () => hq.entry(assam),
    ({ attributes }) => attributes.price === 61,
  );
  await expectWrites(() => click("Use 13.5"), "It has changed since it was shown");

  // The schema.
  const rulesOf = async (name: string) =>
    (await hq.ask<RuleJson[]>("GET", "/v1/admin/rules")).find((one) => one.name === name)?.rules;
  await visit(page, "/settings/schema");
  for (const [opener, confirm, theirs] of [
    ["Edit… order.state", "Save", "default=new"],
    ["Remove… order.state", "Remove", "default=packed"],
  ] as const) {
    await click(opener);
    if (confirm === "Save") await dialog.getByLabel("Default").fill("mine");
    await setRules("order.state", theirs);
    const expected = await rulesOf("order.state");
    await expectWrites(() => click(confirm), "someone else has just changed order.state");
    expect(await rulesOf("order.state")).toEqual(expected);
    await click("Cancel");
  }
  await click("Add attribute…");
  await dialog.getByLabel("Attribute", { exact: true }).fill("weight");
  await dialog.getByLabel("Type", { exact: true }).selectOption("string");
  await setRules("weight", "type=number");
  await expectWrites(() => click("Save"), "The schema already has weight");
  expect(await rulesOf("weight")).toEqual(["type=number"]);
  await click("Cancel");

  // A token that has been replaced by another one with the same name.
  await visit(page, "/settings/tokens");
  await click("Revoke… prometheus");
  await hq.ask("DELETE", "/v1/admin/tokens/prometheus");
  await hq.ask("POST", "/v1/admin/tokens", { name: "prometheus", scope: "monitor" });
  await expectWrites(() => click("Revoke"), "Nothing was revoked");
  expect((await hq.ask<TokensAnswer>("GET", "/v1/admin/tokens")).tokens).toHaveLength(2);
  await click("Cancel");

  // The configuration.
  await visit(page, "/nodes/~");
  await click("Reload configuration…");
  await dialog.getByText("Nothing would change.").waitFor();
  await hq.addReplicationLines("task_poll_interval = 7\n");
  await expectWrites(() => click("Reload"), "Nothing was reloaded");
  await click("Cancel");

  // The areas and the overdue time of a site.
  const joinShop = async () => (await createCaller("thun")).json("join", await shopToken(hq, "thun"));
  const shop = async () =>
    (await hq.ask<MembersAnswer>("GET", "/v1/admin/members")).members.find(({ origin }) => origin === "thun");
  await joinShop();
  await visit(page, "/nodes/thun");
  await click("Change areas…");
  await dialog.getByLabel("Areas that it holds").fill("all, thun, north");
  await hq.ask("POST", "/v1/admin/members/areas", { name: "thun", reads: ["thun", "offers"] });
  await expectWrites(() => click("Change areas"), "Their changes were kept");
  expect((await shop())?.site?.reads.toSorted()).toEqual(["north", "offers", "thun"]);
  await click("Close");
  await click("Set overdue time…");
  await dialog.getByLabel("Report as overdue after").selectOption("1 day");
  await hq.ask("POST", "/v1/admin/members/set", { names: ["thun"], expectEveryMs: 3_600_000 });
  await expectWrites(() => click("Save"), "someone else has just changed the overdue time");
  expect((await shop())?.contact?.expectEverySeconds).toBe(3_600);
  await click("Cancel");

  // The name of a member passes to another machine. The web UI polls nothing meanwhile, as on a slow connection.
  await click("Remove…");
  let answer = (): void => {};
  const isReplaced = new Promise<void>((resolve) => {
    answer = resolve;
  });
  await page.route("**/api/overview", (route) => isReplaced.then(() => route.continue()));
  await hq.ask("POST", "/v1/admin/members/remove", { name: "thun" });
  await joinShop();
  answer();
  await expectWrites(() => click("Remove"), "renamed, removed or replaced");
  expect(await shop()).toBeDefined();
});
