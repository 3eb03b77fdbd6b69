import { expect, onTestFinished, test, vi } from "vitest";
import { defineKinds, openReplica } from "../index.js";
import { LiveWindow } from "../query/live-query.js";
import { LiveReferences } from "../query/live-references.js";
import { TotalsQuery } from "../query/totals-query.js";
import { countingStorage, readsOf } from "../testing/counted-reads.js";

const kinds = defineKinds({
  product: { title: { type: "string" } },
  sale: { product: { reference: "product" }, cents: { type: "integer" } },
  note: { text: { type: "string" } },
});

test("a change to another kind makes live queries and totals read only that change, and rebuild no result", async () => {
  const db = await openReplica({ storage: countingStorage(), kinds });
  onTestFinished(() => db.close());
  const { note, product, sale } = db.kinds;
  const tea = await product.create({ title: "Tea" });
  for (let cents = 0; cents < 50; cents += 1) await sale.create({ product: tea, cents });

  const update = vi.spyOn(LiveReferences.prototype, "update");
  const take = vi.spyOn(LiveWindow.prototype, "take");
  const rowsOf = vi.spyOn(TotalsQuery.prototype, "rowsOf");
  onTestFinished(() => void vi.restoreAllMocks());
  const where = { product: { where: { title: "Tea" } } };
  const followers = [sale.live({ where, include: { product: true } }), sale.liveTotals({ where, of: "cents" })].map(
    (results) => results[Symbol.asyncIterator](),
  );
  for (const follower of followers) await follower.next();
  const next = Promise.all(followers.map((follower) => follower.next()));

  const writes = 3;
  const reads = await readsOf(async () => {
    for (let at = 0; at < writes; at += 1) {
      update.mockClear();
      await note.create({ text: "Unrelated" });
      await expect.poll(() => update.mock.calls.length).toBe(followers.length);
    }
  });
  expect.soft(reads.entries).toBeLessThanOrEqual(writes * followers.length);
  expect.soft(new Set(await Promise.all(take.mock.results.map(({ value }) => value))).size).toBe(1);
  expect.soft(rowsOf).toHaveBeenCalledOnce();

  await sale.create({ product: tea, cents: 1 });
  expect(await next).toMatchObject([{ value: { added: [{}] } }, { value: [{ count: 51 }] }]);
});
