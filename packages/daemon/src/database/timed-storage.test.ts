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
