// Mixes imports with undos on two nodes, while the history is turned on and off. The data must always equal a model in
// which each import is either in effect or not.
import { defineKinds, type Uuid } from "@concordat/replica";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { undoImport } from "../write/import-runs.js";
import { openCluster } from "./testing/importing-cluster.js";

const kinds = defineKinds({
  product: { sku: { type: "string", unique: true }, price: { type: "integer" }, stock: { merge: "counter" } },
});
const INITIAL = { tea: { price: 480, stock: 10 }, coffee: { price: 650, stock: 20 } };

const values = fc.record({ price: fc.integer({ min: 1, max: 3 }), stock: fc.constantFrom(0, 30, 100) });
const file = fc.dictionary(fc.constantFrom("tea", "coffee"), values, { minKeys: 1, noNullPrototype: true });
const step = fc.oneof(
  { weight: 3, arbitrary: fc.record({ file }) },
  { weight: 3, arbitrary: fc.record({ undoes: fc.nat(3), isRemote: fc.boolean() }) },
  fc.record({ history: fc.boolean() }),
);

test("each import is either in effect or not", { timeout: 600_000 }, () =>
  fc.assert(
    fc.asyncProperty(fc.boolean(), fc.array(step, { maxLength: 12, size: "max" }), async (history, steps) => {
      const { hub, meet, other } = await openCluster(kinds, history);
      for (const [sku, own] of Object.entries(INITIAL)) await hub.replica.create({ kind: "product", sku, ...own });
      /** The imports in effect, each with the cells that it has written. */
      const imports: { id: Uuid; written: Record<string, object> }[] = [];
      const expected = (sku: string): typeof INITIAL.tea =>
        Object.assign({}, INITIAL[sku as "tea"], ...imports.map(({ written }) => written[sku]));
      for (const one of steps) {
        if ("history" in one) await hub.replica.setHistory({ enabled: one.history });
        else if ("file" in one) {
          const rows = Object.entries(one.file);
          const text = `sku,price,stock\n${rows.map(([sku, { price, stock }]) => `${sku},${price},${stock}\n`).join("")}`;
          const written = rows.map(([sku, cells]) => {
            const differs = ([name, value]: [string, number]) => value !== expected(sku)[name as "price"];
            return [sku, Object.fromEntries(Object.entries(cells).filter(differs))];
          });
          const { id } = await hub.load(text, { kind: "product", replace: true });
          if (id) imports.push({ id, written: Object.fromEntries(written) });
        } else if (imports.length > 0) {
          const [undone] = imports.splice(-1 - (one.undoes % imports.length), 1);
          await undoImport((one.isRemote ? other : hub).replica, undone?.id as Uuid);
        }
        await meet();
        const lines = ["coffee", "tea"].map((sku) => `${sku} ${expected(sku).price} ${expected(sku).stock}`);
        expect(await other.values("sku", "price", "stock")).toEqual(lines);
      }
    }),
    { numRuns: 30 },
  ),
);
