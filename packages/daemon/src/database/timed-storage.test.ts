import { memoryStorage, StorageError } from "@concordat/storage";
import { expect, it, vi } from "vitest";
import { timedStorage } from "./timed-storage.js";

// Writes and pulls read before they commit, so after a PostgreSQL failover they may fail without ever attempting a
// commit.
it.each(["getMany", "snapshot"] as const)(
  "reports a fatal storage error from %s, but not a recoverable one",
  async (read) => {
    const inner = memoryStorage();
    await inner.open();
    const store = await inner.openStore("main");
    vi.spyOn(inner, "openStore").mockResolvedValue(store);
    const observe = vi.fn();
    const timed = await timedStorage(inner, observe).openStore("main");
    const errors = [false, true].map((isFinal) => new StorageError("store_io", "The read failed.", { isFinal }));
    for (const error of errors) {
      vi.spyOn(store, read).mockRejectedValueOnce(error);
      await expect(timed[read]([])).rejects.toBe(error);
    }
    expect(observe.mock.calls).toEqual([[0, errors[1]]]);
  },
);

// A wrapper that drops one of these still works, so no other test would notice.
it("forwards findKeys, waitForTurn and the options of a snapshot", async () => {
  const inner = memoryStorage();
  await inner.open();
  const turn = { release: vi.fn() };
  const optional = { findKeys: vi.fn(async () => []), waitForTurn: vi.fn(async () => turn) };
  const store = Object.assign(await inner.openStore("main"), optional);
  vi.spyOn(inner, "openStore").mockResolvedValue(store);
  const snapshot = vi.spyOn(store, "snapshot");
  const timed = await timedStorage(inner, vi.fn()).openStore("main");
  const { signal } = new AbortController();
  await timed.findKeys?.([], 5);
  await (await timed.snapshot({ turn: await timed.waitForTurn?.(signal) })).close();
  expect(optional.findKeys).toHaveBeenCalledWith([], 5);
  expect(optional.waitForTurn).toHaveBeenCalledWith(signal);
  expect(snapshot).toHaveBeenCalledWith({ turn });
});
