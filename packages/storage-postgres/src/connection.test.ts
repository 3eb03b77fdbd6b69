import pg from "pg";
import { expect, inject, onTestFinished, test, vi } from "vitest";
import { postgresStorage } from "./index.js";

const url = inject("postgresUrl");

// The driver's own queue is deprecated, and its warning would appear in the node's log.
test.skipIf(url === undefined)("concurrent reads of a snapshot reach the driver one at a time", async () => {
  const storage = postgresStorage(`${url}?schema=concurrent_reads`);
  await storage.open();
  onTestFinished(() => storage.close());
  const store = await storage.openStore("main");
  const keys = [1, 2, 3].map((byte) => Uint8Array.of(byte));
  await store.commit({ operations: keys.map((key) => ({ key, value: key })) });
  const snapshot = await store.snapshot();

  const send = pg.Client.prototype.query;
  let [pending, pendingMax] = [0, 0];
  const spy = vi.spyOn(pg.Client.prototype, "query").mockImplementation(function (this: pg.Client, ...args) {
    pending += 1;
    pendingMax = Math.max(pendingMax, pending);
    return Promise.resolve(Reflect.apply(send, this, args)).finally(() => {
      pending -= 1;
    });
  });
  onTestFinished(() => spy.mockRestore());
  const values = await Promise.all(keys.map((key) => snapshot.getMany([key])));

  expect(values.map(([value]) => value?.[0])).toEqual([1, 2, 3]);
  expect(pendingMax).toBe(1);
});
