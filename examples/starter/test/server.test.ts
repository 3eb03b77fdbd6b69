import { createReadStream } from "node:fs";
import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { memoryStorage, openReplica } from "concordat";
import { expect, onTestFinished, test } from "vitest";
import { ISSUER } from "../demo/chain.ts";
import { backUp } from "../server/backups.ts";
import { bookTransfers } from "../server/headquarters.ts";
import { parseSettings } from "../server/settings.ts";
import { kinds } from "../shared/kinds.ts";
import { sendStock } from "../shared/stock.ts";
import { openTestShop } from "./test-shop.ts";

test("a transfer arrives once, even if headquarters books it twice", async () => {
  const { node, tea, ann, syncTills, stockIn } = await openTestShop();
  const untilBooked = () => expect.poll(() => node.kinds.transfer.count({ status: "booked" })).toBe(1);
  void bookTransfers(node);
  await ann.db.transact((tx) => sendStock(tx, { area: "north", to: "south", product: tea, quantity: 3 }));
  await syncTills();
  await untilBooked();
  await node.kinds.transfer.modifyAll({ status: "booked" }, { status: "sent" });
  await untilBooked();
  expect([await stockIn("north"), await stockIn("south")]).toEqual([7, 3]);
});

test("the last 14 daily backups are kept, and can be restored", async () => {
  const { node } = await openTestShop();
  const directory = await mkdtemp(join(tmpdir(), "backups-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  for (let day = 10; day <= 25; day += 1) await backUp(node, directory, new Date(`2026-03-${day}`));
  expect(await readdir(directory)).toHaveLength(14);

  const copy = await openReplica({ storage: memoryStorage(), kinds });
  onTestFinished(() => copy.close());
  await copy.restore({ backup: createReadStream(join(directory, "2026-03-25.concordat")) });
  expect(await copy.kinds.product.count()).toBe(1);
});

test("a real shop refuses the demonstration issuer", () => {
  const env = { DATA_DIR: "data", BACKUP_DIR: "backups", SHOP: "north", AUDIENCE: "till-sync" };
  expect(() => parseSettings({ ...env, VITE_ISSUER: ISSUER })).toThrow("demonstration issuer");
  expect(parseSettings({ ...env, VITE_ISSUER: "https://login.example.com" })).toMatchObject({ shop: "north" });
});
