import { memoryStorage } from "@concordat/storage";
import { expect, onTestFinished, test, vi } from "vitest";
import { internalsOf } from "../internals/internals-of.js";
import { openReplica } from "../open-replica.js";
import { comparedEntries } from "./compared-entries.js";

test("a comparison visits every entry, and lets the store yield to readers after every few entries", async () => {
  const db = await openReplica({ storage: memoryStorage() });
  onTestFinished(() => db.close());
  await db.transact((tx) => Promise.all(Array.from({ length: 300 }, (_, at) => tx.create({ at }))));
  const { database } = internalsOf(db).queries;
  const { calls } = vi.spyOn(database.store, "getMany").mock;
  const stepsByTurn = new Map<number, number>();
  const step = <T>(result: T): T => {
    stepsByTurn.set(calls.length, (stepsByTurn.get(calls.length) ?? 0) + 1);
    return result;
  };
  const pages = comparedEntries(database, database, { select: step, compare: (_, held) => step(held?.uuid) });
  const found = new Set<string>();
  for await (const uuids of pages) for (const uuid of uuids) found.add(uuid);
  expect(found.size).toBe(300);
  expect(Math.max(...stepsByTurn.values())).toBeLessThanOrEqual(32);
});
