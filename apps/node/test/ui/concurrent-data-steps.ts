import { expect } from "vitest";
import { cellOf, visit } from "../testing/data-pages.js";
import { eventually } from "../testing/eventually.js";
import type { Step } from "./concurrent-scene.js";
import { disagreeOnPrice } from "./demo-cluster.js";

/** The test steps for the controls that write entries. Each step continues where the previous step left off. */
export const DATA_STEPS: readonly Step[] = [
  {
    title: "A cell keeps the focus after a conflict, and leaving it does not confirm the overwrite.",
    calls: ["use-cells acts.perform"],
    run: async ({ hq, page, enter, expectWrites, teas }) => {
      await visit(page, "/data?kind=product&sort=name");
      await cellOf(page, "Assam", "price").click();
      await page.keyboard.type("20");
      await hq.patch(teas.assam, { price: 30 });
      await expectWrites(enter, "changed this value to 30");
      await expectWrites(() => page.getByRole("heading", { level: 1 }).click(), "changed this value to 30");
      await page.getByRole("textbox", { name: "price" }).press("Escape");
    },
  },
  {
    title: "The keys of a map merge, unless both have changed the same key.",
    calls: ["use-cells acts.perform"],
    run: async ({ hq, page, enter, expectWrites, teas }) => {
      await cellOf(page, "Darjeeling", "sizes").click();
      await page.getByLabel("Value of small in sizes").fill("3");
      await hq.patch(teas.darjeeling, { sizes: { small: 4, large: 5 } });
      await expectWrites(enter, "Someone else has just changed");
      await expectWrites(enter, "Changed sizes of Darjeeling", {
        [teas.darjeeling]: { sizes: { small: 3, large: 5 } },
      });
      expect((await hq.entry(teas.assam)).attributes.price).toBe(30);
    },
  },
  {
    title: "An undo leaves a value alone that has changed again.",
    calls: ["undo-bar acts.undo", "undo-act api.revert"],
    run: async ({ hq, click, expectWrites, teas }) => {
      await hq.patch(teas.darjeeling, { sizes: { small: 6 } });
      await expectWrites(() => click("Undo"), "Could not undo");
    },
  },
  {
    title: "The form merges set elements, but stops at a replaced value and at another count.",
    calls: ["entry-editor acts.perform"],
    run: async ({ hq, page, click, expectWrites, teas }) => {
      await visit(page, `/entry/${teas.darjeeling}`);
      await click("Edit");
      await page.getByRole("textbox", { name: "price" }).fill("21");
      await page.getByRole("textbox", { name: "stock" }).fill("7");
      await page.getByRole("textbox", { name: "tags" }).fill("first flush");
      await hq.patch(teas.darjeeling, { price: 31, stock: 15, tags: ["black", "india"] });
      await expectWrites(() => click("Save"), "Nothing was saved");
      await page.getByRole("textbox", { name: "price" }).fill("31");
      await expectWrites(() => click("Save"), /Changed (stock, tags|tags, stock) of Darjeeling/, {
        [teas.darjeeling]: { stock: 7, tags: expect.arrayContaining(["black", "first flush", "india"]) },
      });
    },
  },
  {
    title: "A deletion asks again if the entry has changed, or has got a referrer.",
    calls: ["entry-page acts.perform"],
    run: async ({ hq, page, dialog, click, expectWrites, teas }) => {
      await visit(page, `/entry/${teas.earlGrey}`);
      await page.getByRole("heading", { level: 1, name: "Earl Grey" }).waitFor();
      await click("Delete");
      await dialog.getByText("No other entry refers to it.").waitFor();
      await hq.patch(teas.earlGrey, { stock: 3 });
      await expectWrites(() => click("Delete"), "someone else has just changed stock (3)");
      await hq.put({ kind: "order", number: 99, product: teas.earlGrey });
      await expectWrites(() => click("Delete"), "more entries refer to it now");
      await click("Cancel");
    },
  },
  {
    title: "A new entry is rejected if someone else has just taken its unique name.",
    calls: ["new-entry acts.perform"],
    run: async ({ hq, page, click, expectWrites }) => {
      await visit(page, "/new?kind=product");
      await page.getByRole("textbox", { name: "name" }).fill("Pu-erh");
      await page.getByRole("textbox", { name: "price" }).fill("1");
      await hq.put({ kind: "product", name: "Pu-erh", price: 2 });
      await expectWrites(() => click("Create"), "Another entry already has this value");
      await click("Cancel");
    },
  },
  {
    title: "A bulk edit of all matches skips the orders that have another value, no longer match, or are gone.",
    calls: ["bulk-edit-dialog acts.perform", "conditional-write api.transact"],
    run: async ({ hq, page, dialog, click, enter, expectWrites, teas }) => {
      const orders: string[] = [];
      for (let number = 1; number <= 53; number += 1)
        orders.push(await hq.put({ kind: "order", number, product: teas.assam, state: "open" }));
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
      // This order is paid at the last moment: after the web UI has reread it, but before the web UI's write reaches
      // the node.
      const late = others.pop() ?? "";
      const atLastMoment = [() => hq.patch(late, { state: "paid" })];
      await page.route("**/api/v1/transactions", async (route) => {
        await atLastMoment.pop()?.();
        await route.continue();
      });
      const edited = Object.fromEntries([fourth, ...others].map((uuid) => [uuid, { customer: "Ada" }]));
      await expectWrites(enter, "4 entries were left alone", { ...edited, [late]: { state: "paid" } });
    },
  },
  {
    title: "A bulk deletion skips a ticked row that has changed in the table behind the dialog.",
    calls: ["bulk-actions acts.perform"],
    run: async ({ hq, page, click, expectWrites, teas }) => {
      await visit(page, "/data?kind=product&sort=name");
      for (const name of ["Gunpowder", "Jasmine"]) await page.getByLabel(`Select ${name}`).check();
      await click("Delete");
      await hq.patch(teas.jasmine, { price: 77.25 });
      await cellOf(page, "Jasmine", "price").getByText("77.25").waitFor();
      await expectWrites(() => click("Delete 2 entries"), "in the meantime: Jasmine", {
        [teas.gunpowder]: null,
      });
    },
  },
  {
    title: "Restoring does nothing if someone else has restored the entry, even if they have deleted it again.",
    calls: ["deleted-list acts.perform"],
    run: async ({ hq, page, click, expectWrites, freeze, teas }) => {
      await visit(page, "/history/deleted");
      await page.getByRole("button", { name: "Restore Gunpowder" }).waitFor();
      await freeze(/\/history\/deleted\?.*limit=50$/);
      const again = { kind: "product", name: "Gunpowder", price: 3 };
      await hq.ask("POST", "/v1/transactions", {
        operations: [{ op: "create", uuid: teas.gunpowder, attributes: again, again: true }],
      });
      await expectWrites(() => click("Restore Gunpowder"), "Could not restore Gunpowder");
      await hq.remove(teas.gunpowder);
      await expectWrites(() => click("Restore Gunpowder"), "restored the entry and deleted it again");
    },
  },
  {
    title: "Restoring one entry of a larger deletion does not bring back older values.",
    calls: ["deleted-list acts.perform"],
    run: async ({ hq, page, click, expectWrites, freeze }) => {
      const chai = await hq.put({ kind: "product", name: "Chai", price: 1 });
      const mate = await hq.put({ kind: "product", name: "Mate", price: 1 });
      await hq.ask("POST", "/v1/transactions", { operations: [chai, mate].map((uuid) => ({ op: "delete", uuid })) });
      await visit(page, "/data");
      await page.getByLabel("Select all rows").waitFor();
      await visit(page, "/history/deleted");
      await page.getByRole("button", { name: "Restore Chai" }).waitFor();
      await freeze(/\/history\/deleted\?.*limit=50$/);
      const attributes = { kind: "product", name: "Chai", price: 2 };
      await hq.ask("POST", "/v1/transactions", { operations: [{ op: "create", uuid: chai, attributes, again: true }] });
      await expectWrites(() => click("Restore Chai"), "Could not restore Chai");
      await hq.remove(chai);
      await expectWrites(() => click("Restore Chai"), "restored the entry and deleted it again");
    },
  },
  {
    title: "A revert keeps a value that has changed since its preview.",
    calls: ["revert-button acts.perform", "revert-button api.revert"],
    run: async ({ hq, page, dialog, click, expectWrites, teas }) => {
      await hq.patch(teas.lapsang, { price: 40 });
      await visit(page, `/history?entry=${teas.lapsang}`);
      await page.getByRole("row", { name: /to 40/ }).getByRole("button").click();
      await dialog.getByText("This undoes one transaction").waitFor();
      await hq.patch(teas.lapsang, { price: 41 });
      await expectWrites(() => click("Revert and replace values"), "“Lapsang” keeps its price");
      await page.keyboard.press("Escape");
    },
  },
  {
    title: "An import shows its plan again, and its undo keeps later changes.",
    calls: ["import-page acts.perform", "import-page runImport", "undo-act undoImport"],
    run: async ({ hq, page, click, expectWrites, teas }) => {
      await visit(page, "/import?kind=product");
      const buffer = Buffer.from("name,price\nLapsang,50\nMatcha,51\n");
      await page.getByLabel("File to import").setInputFiles({ name: "prices.csv", mimeType: "text/csv", buffer });
      await page.getByRole("checkbox", { name: /^price / }).check();
      await page.getByRole("row", { name: "Lapsang price from 41 to 50" }).waitFor();
      await hq.patch(teas.lapsang, { price: 42 });
      await expectWrites(() => click("Replace values in 2 entries"), "Nothing was imported");
      await page.getByRole("row", { name: "Lapsang price from 42 to 50" }).waitFor();
      await expectWrites(() => click("Replace values in 2 entries"), "Imported prices.csv:", {
        [teas.lapsang]: { price: 50 },
        [teas.matcha]: { price: 51 },
      });
      await click(/^Undo… the import/);
      await hq.patch(teas.lapsang, { price: 43 });
      await expectWrites(() => click("Undo and replace the imported values"), "“Lapsang” keeps its price", {
        [teas.matcha]: { price: 15.5 },
      });
    },
  },
  {
    title: "Ctrl+Z after an import keeps later changes.",
    calls: ["undo-bar acts.undo", "undo-act undoImport"],
    run: async ({ hq, page, click, expectWrites, teas }) => {
      const buffer = Buffer.from("name,price\nOolong,70\nSencha,71\n");
      await page.getByLabel("File to import").setInputFiles({ name: "more.csv", mimeType: "text/csv", buffer });
      await page.getByRole("checkbox", { name: /^price / }).check();
      await expectWrites(() => click("Replace values in 2 entries"), "Imported more.csv:", {
        [teas.oolong]: { price: 70 },
        [teas.sencha]: { price: 71 },
      });
      await hq.patch(teas.oolong, { price: 72 });
      await expectWrites(() => page.keyboard.press("ControlOrMeta+Z"), "“Oolong” keeps its price", {
        [teas.sencha]: { price: 17.5 },
      });
    },
  },
  {
    title: "A conflict is not resolved if it has got other versions than those on its card.",
    calls: ["decision-card acts.perform", "decision-card api.resolve"],
    run: async ({ cluster, hq, standby, page, click, expectWrites, freeze, teas }) => {
      await disagreeOnPrice(cluster);
      await visit(page, "/conflicts");
      await page.getByRole("button", { name: "Use 13.5" }).waitFor();
      await freeze(/\/conflicts\?limit=/);
      await hq.pause(standby);
      await hq.patch(teas.assam, { price: 60 });
      await standby.patch(teas.assam, { price: 61 });
      await hq.resume(standby);
      await eventually(
        () => hq.entry(teas.assam),
        ({ attributes }) => attributes.price === 61,
      );
      await expectWrites(() => click("Use 13.5"), "The conflict has changed since it was displayed");
    },
  },
];
