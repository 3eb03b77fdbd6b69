// A supplier sends editions of a list, which are imported on either of two full nodes or at a site. In between, people
// change and delete entries on any node, and weeks pass, so that the deletions are purged.
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { openCluster } from "./testing/importing-cluster.js";

const SKUS = ["A", "B", "C", "D", "E", "F"];
const COLUMNS = ["name", "price"] as const;

type Row = Readonly<Partial<Record<(typeof COLUMNS)[number], string | number | undefined>>>;
type Rows = Readonly<Record<string, Row>>;

const KINDS = { product: { area: { type: "string" }, sku: { type: "string" }, price: { type: "integer" } } } as const;

const node = fc.nat(2);
const row = fc.record({ name: fc.constantFrom("Tea", "Mate"), price: fc.constantFrom(100, 110, 120, undefined) });
const change = fc.oneof(
  fc.constant("delete" as const),
  fc.record({ name: fc.constantFrom("Tea", "Edited") }),
  fc.record({ price: fc.constantFrom(100, 110, 500) }),
);
const month = fc.record({
  /** The rows that are new or have changed. */
  changed: fc.dictionary(fc.constantFrom(...SKUS), row, { minKeys: 1, noNullPrototype: true }),
  importsOn: node,
  changes: fc.array(fc.record({ on: node, sku: fc.constantFrom(...SKUS), change }), { maxLength: 4 }),
  purges: fc.boolean(),
});

const csvOf = (rows: Rows): string =>
  `sku,name,price\n${Object.entries(rows)
    .map(([sku, { name, price = "" }]) => `${sku},${name},${price}\n`)
    .join("")}`;

/** The database's value wins where both sides have changed a cell, and a deleted entry stays deleted. */
const merge = (base: Rows, file: Rows, stored: Rows): Rows => {
  const merged = { ...stored };
  for (const [sku, cells] of Object.entries(file)) {
    const [was, here] = [base[sku], stored[sku]];
    if (was === undefined) merged[sku] = cells;
    else if (here)
      merged[sku] = Object.fromEntries(COLUMNS.map((one) => [one, (here[one] === was[one] ? cells : here)[one]]));
  }
  return merged;
};

test("with the previous edition, an import is a three-way merge, and without it, no existing value changes", async () => {
  const seen = { stops: 0, skippedRows: 0 };
  await fc.assert(
    fc.asyncProperty(fc.boolean(), fc.array(month, { minLength: 3, maxLength: 5 }), async (history, months) => {
      const { hub, meet, nodes, purgeAll } = await openCluster(KINDS, history, "north");
      const products = async ({ replica } = hub) =>
        (await replica.list()).entries.filter(({ attributes }) => attributes.sku !== undefined);
      const read = async (at = hub): Promise<Rows> => {
        const rows = (await products(at)).map(({ attributes: { sku, name, price } }) => [sku, { name, price }]);
        expect(new Set(rows.map(([sku]) => sku)).size).toBe(rows.length);
        return Object.fromEntries(rows);
      };
      let last: Rows = {};
      for (const { changed, importsOn, changes, purges } of months) {
        const [edition, before, importer = hub] = [{ ...last, ...changed }, await read(), nodes[importsOn]];
        const load = (more: object) =>
          importer.load(csvOf(edition), { kind: "product", area: "north", key: "sku", ...more });

        const unasked = await load({ dryRun: true }).catch(
          (error) => void expect(error.remedy).toContain("--previous"),
        );
        if (unasked) expect(unasked.updated).toBe(0);
        // Only a list without any known row is taken for a first import.
        if (unasked?.created) expect(Object.keys(edition).filter((sku) => before[sku])).toEqual([]);
        else await load({}).catch(() => (seen.stops += 1));
        expect(await read(importer)).toEqual(before);

        const previous = await hub.edition(csvOf(last));
        seen.skippedRows += (await load({ previous, keepChanges: true })).skipped.deleted;
        await meet();
        for (const one of nodes) expect(await read(one)).toEqual(merge(last, edition, before));
        last = edition;

        for (const { on, sku, change } of changes) {
          const { replica } = nodes[on] ?? hub;
          const { uuid } = (await products()).find(({ attributes }) => attributes.sku === sku) ?? {};
          if (uuid) await (change === "delete" ? replica.delete(uuid) : replica.modify(uuid, change));
          await meet();
        }
        if (purges) await purgeAll();
        if (purges) expect(hub.replica.status().totals.tombstones).toBe(0);
      }
      await Promise.all(nodes.map(({ replica }) => replica.close()));
    }),
    { numRuns: Number(process.env.CONCORDAT_PROPERTY_RUNS ?? 15) },
  );
  expect(Math.min(seen.stops, seen.skippedRows)).toBeGreaterThan(0);
}, 3_600_000);
