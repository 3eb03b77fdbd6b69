import { expect, test } from "vitest";
import type { ClientStorage, ClientStore } from "../api/client-storage.js";
import { checkClientStorage } from "./check-client-storage.js";
import { memoryClientStorage } from "./memory-storage.js";

// The adapter for IndexedDB is checked in real browsers, by the end-to-end tests.

test("the memory storage passes the conformance suite", async () => {
  expect(await checkClientStorage(memoryClientStorage())).not.toEqual([]);
});

const FLAWS: Readonly<Record<string, (store: ClientStore) => Partial<ClientStore>>> = {
  "ignores the expected row": (store) => ({ write: (rows) => store.write(rows, { key: "none", value: undefined }) }),
  "compares outside the write": (store) => ({
    write: async (rows, { key, value }) =>
      (await store.read([key])).get(key) === value && store.write(rows, { key: "none", value: undefined }),
  }),
  "drops empty strings": (store) => ({
    write: (rows, expected) =>
      store.write(new Map([...rows].map(([key, value]) => [key, value || undefined])), expected),
  }),
};

test.for(Object.keys(FLAWS))("the conformance suite rejects an adapter that %s", async (flaw) => {
  const inner = memoryClientStorage();
  const storage: ClientStorage = {
    open: (name) => inner.open(name).then((store) => ({ ...store, ...FLAWS[flaw]?.(store) })),
  };
  await expect(checkClientStorage(storage)).rejects.toThrow("violates");
});
