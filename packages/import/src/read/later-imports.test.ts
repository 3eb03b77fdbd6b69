import { basename } from "node:path";
import type { Uuid } from "@concordat/replica";
import { expect, test } from "vitest";
import { undoImport } from "../write/undo-import.js";
import { openImporting } from "./testing/importing-replica.js";

const PRODUCTS = { kind: "product", key: "sku" };

const FIRST = "sku,price\ntea,2\njam,3\ncake,4\n";
const LATER = [
  ["has other rows too", "sku,price\ntea,2\njam,3\nnut,5\n", ["jam 3", "nut 5", "tea 2"]],
  ["wrote nothing", "sku,price\ntea,2\njam,3\n", ["jam 3", "tea 2"]],
  ["is a copy", FIRST, ["cake 4", "jam 3", "tea 2"]],
] as const;

test.for(LATER)(
  "an undo names a later file that %s, and repeating that file restores its rows",
  async ([, later, rows]) => {
    for (const enabled of [true, false]) {
      const { load, replica, values } = await openImporting();
      await replica.setHistory({ enabled });
      await load("sku,price\ntea,1\n", PRODUCTS, "earlier.csv");
      const { id } = await load(FIRST, PRODUCTS, "first.csv");
      await load(later, PRODUCTS, "later.csv");
      const { laterFiles } = await undoImport(replica, id as Uuid);
      expect(laterFiles?.map((file) => basename(file))).toEqual(["later.csv"]);
      await load(later, PRODUCTS, "later.csv");
      expect(await values("sku", "price")).toEqual(rows);
    }
  },
);

test("an undo does not name reruns, dry runs, undone imports or other kinds", async () => {
  const { load, replica } = await openImporting();
  const { id } = await load(FIRST, PRODUCTS);
  await load(FIRST, { ...PRODUCTS, kind: "offer" });
  await load(FIRST, PRODUCTS);
  await load(FIRST, { ...PRODUCTS, dryRun: true }, "tried.csv");
  await undoImport(replica, (await load("sku,price\ntea,9\n", PRODUCTS, "undone.csv")).id as Uuid);
  expect(await undoImport(replica, id as Uuid)).not.toHaveProperty("laterFiles");
});
