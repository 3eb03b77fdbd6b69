import { expect, test } from "vitest";
import { ISSUER } from "../demo/chain.ts";
import { ownerRights, tillRights } from "../server/rights.ts";
import { parseSettings } from "../server/settings.ts";
import { openTestShop } from "./test-shop.ts";

const ENV = { DATA_DIR: "data", BACKUP_DIR: "backups", AUDIENCE: "till-sync", VITE_ISSUER: "https://example.com" };

test.each([{ retiredOn: "2026-03-29" }, { isLocked: true }])(
  "a till with %j keeps its unsent sales",
  async (change) => {
    const { node, ann } = await openTestShop();
    await ann.orderTwoTeas("paid");
    await node.kinds.till.modifyAll({ code: "north-1" }, change);
    await expect(ann.db.sync()).rejects.toMatchObject({ code: "unauthorized" });
    expect(ann.db.status().unsent).toBe(1);
  },
);

test("a till's account works only in its shop, and the owner's account only for reports", async () => {
  const { node } = await openTestShop();
  expect(await tillRights(node, "south", { till: "north-1" })).toBeUndefined();
  expect(await tillRights(node, "north", { roles: ["owner"] })).toBeUndefined();
  expect(await ownerRights(node, { till: "north-1", roles: "former-owner" })).toBeUndefined();
  expect((await ownerRights(node, { roles: ["owner"] }))?.reads).toContain("north");
});

test("a real shop rejects the demonstration issuer", () => {
  expect(() => parseSettings({ ...ENV, SHOP: "north", VITE_ISSUER: ISSUER })).toThrow("demonstration issuer");
  expect(parseSettings({ ...ENV, SHOP: "north" })).toMatchObject({ shop: "north" });
});

test("headquarters needs a key for its backups", () => {
  expect(() => parseSettings({ ...ENV, ORIGIN: "repl://hq.example.com:8444" })).toThrow("BACKUP_RECIPIENT");
});
