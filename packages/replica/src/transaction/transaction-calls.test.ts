import { memoryStorage } from "@concordat/storage";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { openReplica, type Replica, type Transaction } from "../index.js";
import { withLimits } from "../testing/with-limits.js";

let replica: Replica;

beforeEach(async () => {
  replica = await openReplica({ storage: memoryStorage() });
});

afterEach(() => replica.close());

describe("a transaction that waits on something outside the database", () => {
  const never = new Promise(() => undefined);
  const waits = expect.objectContaining({
    code: "invalid_change",
    message: expect.stringContaining("waited 0.1 s"),
  });

  test("an idle transaction is rolled back with an error, and later transactions continue", () =>
    withLimits({ idleTransactionMsMax: 100 }, async () => {
      let outer: Transaction | undefined;
      const stuck = replica.transact(async (tx) => {
        outer = tx;
        await tx.create({ title: "an order" });
        await never;
      });
      const next = replica.create({ title: "another order" });
      await expect(stuck).rejects.toEqual(waits);
      await next;
      expect((await replica.list()).entries.map(({ attributes }) => attributes.title)).toEqual(["another order"]);
      await expect(outer?.create({})).rejects.toMatchObject({ message: expect.stringContaining("already ended") });
    }));

  test("an idle transaction does not prevent the replica from closing", () =>
    withLimits({ idleTransactionMsMax: 100 }, async () => {
      const stuck = replica.transact(() => never);
      await Promise.all([expect(stuck).rejects.toEqual(waits), replica.close()]);
    }));

  test("a transaction that keeps running operations has no time limit", () =>
    withLimits({ idleTransactionMsMax: 100 }, async () => {
      const { result } = await replica.transact(async (tx) => {
        const end = performance.now() + 300;
        let writes = 0;
        for (; performance.now() < end; writes += 1) {
          await tx.create({ writes });
          await new Promise((done) => setTimeout(done, 5));
        }
        return writes;
      });
      expect(replica.status().totals.liveEntries).toBe(result);
    }));
});

test("a transaction rejects further calls after its callback has thrown", async () => {
  let outer: Transaction | undefined;
  const failed = replica.transact((tx) => {
    outer = tx;
    throw new Error("out of stock");
  });
  await expect(failed).rejects.toThrow("out of stock");
  await expect(outer?.create({})).rejects.toMatchObject({ message: expect.stringContaining("already ended") });
});
