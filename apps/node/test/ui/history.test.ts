import {
  connect,
  memoryStorage,
  openReplica,
  type PartnerOptions,
  type Replica,
  type Uuid,
} from "@concordat/concordat";
import { channelPair } from "@concordat/protocol";
import { describe, expect, it, onTestFinished } from "vitest";
import { barriersOnAnyScreen } from "../testing/barriers.js";
import { hasChromium } from "../testing/chromium.js";
import { cellOf, pageOpener, tabAndEnter, visit } from "../testing/data-pages.js";
import { eventually } from "../testing/eventually.js";

const openShop = async (history = true) => {
  const attributes = { secret: { history: false } } as const;
  const replica = await openReplica({ storage: memoryStorage(), attributes, history });
  onTestFinished(() => replica.close());
  const create = (name: string, price: number) => replica.create({ kind: "tea", name, price, secret: "old" });
  return {
    replica,
    assam: await create("Assam", 9),
    sencha: await create("Sencha", 12),
    mate: await create("Mate", 5),
  };
};

const priceOf = async (replica: Replica, uuid: Uuid) => (await replica.get(uuid))?.attributes.price;

describe.runIf(hasChromium)("the history in the web UI", () => {
  const open = pageOpener();

  it("previews reverting a script's erroneous writes, and reverts only the previewed changes", async () => {
    const { replica, assam, sencha, mate } = await openShop();
    const by = "price-job";
    await replica.transact((tx) => Promise.all([assam, sencha].map((uuid) => tx.modify(uuid, { price: 0 }))), { by });
    await replica.transact((tx) => tx.delete(mate), { by });
    await replica.transact((tx) => tx.modify(sencha, { price: 13 }), { by: "ann" });
    const page = await open(replica, "/history");
    await page.getByRole("row", { name: /Changed tea Sencha price from 0 to 13 app ann/ }).waitFor();
    expect(await barriersOnAnyScreen(page)).toEqual([]);

    await tabAndEnter(page.getByRole("link", { name: "app price-job" }).first());
    await tabAndEnter(page.getByRole("button", { name: "Revert all matches…" }));
    const dialog = page.getByRole("dialog");
    await dialog.getByRole("row", { name: /Assam .*Replace price from 0 to 9/ }).waitFor();
    await dialog.getByRole("row", { name: /Mate .*Restore/ }).waitFor();
    await dialog.getByText("Sencha keeps its price, because someone has changed it in the meantime.").waitFor();
    expect(await barriersOnAnyScreen(page)).toEqual([]);
    expect(await priceOf(replica, assam)).toBe(0);
    const { result: later } = await replica.transact((tx) => tx.create({ name: "After the preview", price: 1 }), {
      by,
    });

    await tabAndEnter(dialog.getByRole("button", { name: "Revert and replace values" }));
    await page.getByText("Reverted all matching transactions").waitFor();
    const prices = () => Promise.all([assam, sencha, mate, later].map((uuid) => priceOf(replica, uuid)));
    expect(await prices()).toEqual([9, 13, 5, 1]);
    await page.keyboard.press("Control+Z");
    await page.getByText("Undone: Partly reverted").waitFor();
    expect(await prices()).toEqual([0, 13, undefined, 1]);
  });

  it("lists and reverts the transactions of one site", async () => {
    const { replica, assam } = await openShop();
    const site = await openReplica({ storage: memoryStorage() });
    onTestFinished(() => site.close());
    const linkTo = (partner: Replica, origin: string, own: string): PartnerOptions => ({
      origin,
      type: "mutual-pull",
      automaticRefresh: true,
      connect: async () => {
        const [near, far] = channelPair({ partners: [origin, own] });
        void partner.accept(far);
        return near;
      },
    });
    replica.addPartner({ ...linkTo(site, "shop-7", "hq"), site: { reads: ["shop"], writes: ["shop"] } });
    site.addPartner(linkTo(replica, "hq", "shop-7"));
    await eventually(async () => site.status().site, Boolean);
    const order = await site.create({ name: "Order", price: 1 });
    await replica.waitFor(site.token());
    const page = await open(replica, "/history");

    const hubRow = page.getByRole("row", { name: /Assam/ });
    await hubRow.waitFor();
    await page.getByRole("textbox", { name: "Site" }).fill("shop-7");
    await page.keyboard.press("Enter");
    await hubRow.waitFor({ state: "detached" });
    await page.getByRole("button", { name: "Revert all matches…" }).click();
    await page.getByRole("button", { name: "Revert and delete 1 entry" }).click();

    await page.getByText("Reverted all matching transactions").waitFor();
    expect([await priceOf(replica, order), await priceOf(replica, assam)]).toEqual([undefined, 9]);
  });

  it("shows entry and transaction history, and restores a deleted entry including values excluded from history", async () => {
    const { replica, assam } = await openShop();
    await replica.modify(assam, { price: 10 });
    await replica.delete(assam);
    const page = await open(replica, `/entry/${assam}`);
    const row = page.getByRole("region", { name: "History" }).getByRole("row", { name: /price from 9 to 10/ });
    await row.waitFor();
    expect(await barriersOnAnyScreen(page)).toEqual([]);
    await row.getByRole("link", { name: /^[0-9a-f]{8}$/ }).click();
    await page.getByRole("heading", { level: 1, name: "Changed price of 1 entry" }).waitFor();
    expect(await barriersOnAnyScreen(page)).toEqual([]);

    await visit(page, "/history");
    await tabAndEnter(page.getByRole("link", { name: "Deleted entries" }));
    await page.getByRole("rowheader", { name: "Assam tea" }).waitFor();
    expect(await barriersOnAnyScreen(page)).toEqual([]);
    await tabAndEnter(page.getByRole("button", { name: "Restore Assam" }));
    await page.getByText("No deleted entries").waitFor();
    expect((await replica.get(assam))?.attributes).toEqual({ kind: "tea", name: "Assam", price: 10, secret: "old" });
  });

  it("restores a single deleted entry without restoring the other entries that were deleted with it", async () => {
    const replica = await openReplica({ storage: memoryStorage(), history: true });
    onTestFinished(() => replica.close());
    const [alone, ...together] = await Promise.all(["Assam", "Sencha", "Mate"].map((name) => replica.create({ name })));
    await replica.delete(alone as Uuid);
    await replica.transact((tx) => Promise.all(together.map((uuid) => tx.delete(uuid))));
    const page = await open(replica, "/history/deleted");
    for (const name of ["Sencha", "Assam"]) {
      await tabAndEnter(page.getByRole("button", { name: `Restore ${name}` }));
      await page.getByRole("rowheader", { name }).waitFor({ state: "detached" });
    }
    const { entries } = await replica.list();
    expect(entries.map(({ uuid }) => uuid).toSorted()).toEqual([alone, together[0]].toSorted());
  });

  it("undoes a recorded edit with a revert, even after a reload, and can also undo an unrecorded edit", async () => {
    const { replica, assam } = await openShop();
    const page = await open(replica, "/data?kind=tea");
    await cellOf(page, "Assam", "price").focus();
    await page.keyboard.type("11\n");
    await page.getByText("Changed price of Assam").waitFor();
    await page.reload();
    await page.getByRole("button", { name: "Undo" }).click();
    await page.getByText("Undone: Changed price of Assam").waitFor();
    expect(await priceOf(replica, assam)).toBe(9);
    const [revert, edit] = (await replica.history({ entry: assam })).transactions;
    expect([revert?.revert?.undone[0]?.id, edit?.isReverted]).toEqual([edit?.id, true]);

    await cellOf(page, "Assam", "secret").focus();
    await page.keyboard.type("new\n");
    await page.getByText("Changed secret of Assam").waitFor();
    await page.keyboard.press("Control+Z");
    await page.getByText("Undone: Changed secret of Assam").waitFor();
    expect((await replica.get(assam))?.attributes.secret).toBe("old");
  });

  it("undoes the resolution of a conflict", async () => {
    const { replica, assam } = await openShop();
    const other = await openReplica({ storage: memoryStorage() });
    onTestFinished(() => other.close());
    const connection = connect(replica, other);
    await other.waitFor(replica.token());
    connection.disconnect();
    await replica.modify(assam, { price: 13.5 });
    await other.modify(assam, { price: 14.9 });
    connect(replica, other);
    const page = await open(replica, "/conflicts");
    await page.getByRole("button", { name: "Keep 14.9" }).waitFor();
    await page.getByRole("button", { name: "Use 13.5" }).click();
    await page.getByRole("button", { name: "Undo" }).click();
    await page.getByText("Undone: Resolved a conflict: Use 13.5").waitFor();
    expect(await priceOf(replica, assam)).toBe(14.9);
  });

  it("explains how to turn history on", async () => {
    const { replica } = await openShop(false);
    const page = await open(replica, "/history");
    await page.getByText("await replica.setHistory({ enabled: true })").waitFor();
    expect(await barriersOnAnyScreen(page)).toEqual([]);
    await replica.setHistory({ enabled: true });
    await page.getByText("No changes yet").waitFor();
  });
});
