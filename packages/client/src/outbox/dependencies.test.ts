import type { Uuid } from "@concordat/replica/portable";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Operation, ValueChange } from "../api/messages.js";
import { groupIntoItems, regroup } from "./dependencies.js";
import type { LocalTransaction } from "./rows.js";

const UUIDS = ["a", "b", "c", "d"] as Uuid[];

const change = fc.constantFrom<Record<string, ValueChange>>(
  { title: { merge: "register", value: "new" } },
  { parent: { merge: "register", value: "a" } },
  { stock: { merge: "counter", increment: 1 } },
  { stock: { merge: "counter", increment: -1 } },
  { tags: { merge: "set", add: ["red"], remove: [] } },
);

const operation = fc
  .record({ op: fc.constantFrom("create", "modify", "modify", "delete"), uuid: fc.constantFrom(...UUIDS), change })
  .map(({ change, op, uuid }) => ({ op, kind: "task", uuid, changes: op === "delete" ? {} : change }) as Operation);

const rejectionsOf = (transactions: readonly Operation[][]): LocalTransaction[] =>
  transactions.map((operations, at) => ({ operations, nonce: at, madeMicros: at }));

test("regrouping after any removal gives the same items as grouping from scratch", async () => {
  const transactions = fc.array(fc.array(operation, { minLength: 1, maxLength: 2 }), { minLength: 1, maxLength: 6 });
  await fc.assert(
    fc.property(transactions, fc.nat(), fc.boolean(), (operations, at, isWhole) => {
      const rejections = rejectionsOf(operations);
      const items = groupIntoItems(rejections);
      const removed = items[at % items.length]?.slice(0, isWhole ? undefined : 1);
      const rest = rejections.filter((one) => !removed?.includes(one));
      expect(regroup(items, rest)).toEqual(groupIntoItems(rest));
    }),
    { numRuns: 3_000 },
  );
});

test("the removal of one item keeps the arrays of the others, so that their descriptions stay valid", () => {
  const rejections = rejectionsOf(UUIDS.map((uuid) => [{ op: "delete", kind: "task", uuid, changes: {} }]));
  const items = regroup([], rejections);
  expect(regroup(items, rejections.slice(1)).map((item) => items.indexOf(item))).toEqual([1, 2, 3]);
});
