import { expect, test } from "vitest";
import { memoryClientStorage, openClient } from "./index.js";

const validate = (value: unknown) => ({ value: String(value).toLowerCase() });
const kinds = { ticket: { owner: { type: { "~standard": { version: 1, vendor: "test", validate } } } } } as const;

test("lists, live queries and bulk writes match the normal form of an operand", async () => {
  const db = await openClient({ url: "/sync", user: "ann", kinds, autoSync: false, storage: memoryClientStorage() });
  const { ticket } = db.kinds;
  for (const owner of ["ada", "Bob"]) await ticket.create({ owner } as never);
  const where = { owner: "Bob" } as never;
  const [live, totals] = [ticket.live({ where }), ticket.liveTotals({ where })];
  expect((await live[Symbol.asyncIterator]().next()).value?.entries).toHaveLength(1);
  expect((await totals[Symbol.asyncIterator]().next()).value).toMatchObject([{ count: 1 }]);
  expect(await ticket.deleteAll({ owner: { in: ["ada", "Bob"] } } as never)).toBe(2);
});
