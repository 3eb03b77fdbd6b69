import { type ClientStorage, type ClientStore, REVISION } from "../api/client-storage.js";

type Rows = Readonly<Record<string, string | undefined>>;

/** Opens the store for the current check. With `suffix`, opens a separate store. */
type Open = (suffix?: string) => Promise<ClientStore>;

/**
 * Runs the conformance suite for a storage adapter, and rejects with the first requirement that the adapter violates.
 * The suite needs no test framework, so it can run on the device. It leaves behind a few stores whose names start with
 * `conformance`.
 *
 * @returns the requirements that were checked.
 *
 * @example
 * ```ts
 * import { memoryClientStorage } from "@concordat/client";
 * import { checkClientStorage } from "@concordat/client/conformance";
 *
 * console.log(await checkClientStorage(memoryClientStorage()));
 * ```
 */
export const checkClientStorage = async (storage: ClientStorage): Promise<readonly string[]> => {
  const run = Math.random().toString(36).slice(2);
  for (const [at, [requirement, check]] of Object.entries(CHECKS).entries()) {
    const opened: ClientStore[] = [];
    const open: Open = async (suffix = "") => {
      const store = await storage.open(`conformance ${run} ${at} ["/sync","zoë"]${suffix}`);
      opened.push(store);
      return store;
    };
    try {
      await check(open, async () => void (await opened.pop()?.close()));
    } catch (cause) {
      throw new Error(`The storage violates this requirement: ${requirement}. ${String(cause)}`, { cause });
    } finally {
      for (const store of opened) await store.close();
    }
  }
  return Object.keys(CHECKS);
};

const write = (store: ClientStore, rows: Rows, revision?: string): Promise<boolean> =>
  store.write(new Map(Object.entries(rows)), { key: REVISION, value: revision });

const expectEqual = (found: unknown, expected: unknown): void => {
  const [one, other] = [found, expected].map((value) => JSON.stringify(value) ?? "undefined");
  if (one !== other) throw new Error(`Expected ${other?.slice(0, 200)}, but got ${one?.slice(0, 200)}.`);
};

const expectRows = async (store: ClientStore, rows: Rows, keys?: readonly string[]): Promise<void> =>
  expectEqual([...(await store.read(keys))].sort(), Object.entries(rows).sort());

const NOTICE_TIMEOUT_MS = 30_000;

const CHECKS: Readonly<Record<string, (open: Open, closeLast: () => Promise<void>) => Promise<void>>> = {
  "a new store is empty": async (open) => expectRows(await open(), {}),

  "rows are written, replaced and removed": async (open) => {
    const store = await open();
    expectEqual(await write(store, { a: "1", b: "2", c: "3" }), true);
    expectEqual(await write(store, { a: "4", b: undefined, missing: undefined }), true);
    await expectRows(store, { a: "4", c: "3" });
  },

  "reading by key returns only the rows that exist": async (open) => {
    const store = await open();
    await write(store, { a: "1", b: "2" });
    await expectRows(store, { b: "2" }, ["missing", "b"]);
    await expectRows(store, {}, []);
  },

  "reading all rows omits at most the rows with the given prefixes": async (open) => {
    const [store, needed] = [await open(), { a: "1", b: "2", b0: "3", c: "4", ä: "5" }];
    await write(store, { ...needed, "b/": "6", "b/1": "7", "~1": "8" });
    const rows = [...(await store.read(undefined, ["~", "b/"]))].filter(([key]) => !/^(~|b\/)/.test(key));
    expectEqual(rows.sort(), Object.entries(needed).sort());
  },

  "the listed keys are those of the rows": async (open) => {
    const store = await open();
    await write(store, { a: "1", "~b": "", c: undefined });
    if (store.keys) expectEqual([...(await store.keys())].sort(), ["a", "~b"]);
  },

  "empty, large and non-ASCII strings are kept exactly": async (open) => {
    const [store, rows] = [await open(), { a: "", A: "007", "ä/1": "'\"%😀\n", large: "x".repeat(1_000_000) }];
    await write(store, rows);
    await expectRows(store, rows);
  },

  "nothing is written unless the expected row matches": async (open) => {
    const store = await open();
    expectEqual(await write(store, { a: "1" }, "1"), false);
    await write(store, { revision: "1" });
    expectEqual([await write(store, { a: "2" }), await write(store, { a: "3" }, "2")], [false, false]);
    await expectRows(store, { revision: "1" });
  },

  "exactly one of several concurrent writes with the same expected row succeeds": async (open) => {
    const stores = [await open(), await open(), await open()];
    const outcomes = await Promise.all(stores.map((store, at) => write(store, { revision: `${at}`, [at]: "won" })));
    const winner = outcomes.indexOf(true);
    expectEqual(outcomes.lastIndexOf(true), winner);
    await expectRows(await open(), { revision: `${winner}`, [winner]: "won" });
  },

  "a write fails after another client has replaced or removed the expected row": async (open) => {
    const [store, other] = [await open(), await open()];
    for (const revisions of [["2"], ["2", "3"], [undefined]]) {
      await write(store, { revision: "1" }, (await store.read([REVISION])).get(REVISION));
      for (const [at, revision] of revisions.entries()) await write(other, { revision }, revisions[at - 1] ?? "1");
      expectEqual(await write(store, { revision: "late", a: "1" }, "1"), false);
      await expectRows(other, {}, ["a"]);
    }
  },

  "exactly one of several clients that have read the same row can replace it": async (open) => {
    const stores = [await open(), await open(), await open()];
    for (const round of ["a", "b", "c"]) {
      const [read] = await Promise.all(stores.map((store) => store.read([REVISION])));
      const replace = (store: ClientStore, at: number) => write(store, { revision: round + at }, read?.get(REVISION));
      expectEqual((await Promise.all(stores.map(replace))).filter(Boolean).length, 1);
    }
  },

  "a write succeeds after another client has restored the expected row": async (open) => {
    const [store, other] = [await open(), await open()];
    await write(store, { revision: "1" });
    await write(other, { revision: "2" }, "1");
    await other.write(new Map([[REVISION, "1"]]), { key: "a", value: undefined });
    expectEqual(await write(store, { revision: "3" }, "1"), true);
    await expectRows(other, { revision: "3" });
  },

  "a read never sees a partial write": async (open) => {
    const [writer, reader] = [await open(), await open()];
    for (const value of ["1", "2", "3", "4"]) {
      const rows = Object.fromEntries(Array.from({ length: 20 }, (_, key) => [key, value]));
      const [, read] = await Promise.all([write(writer, rows), reader.read()]);
      expectEqual([0, 20].includes([...read.values()].filter((one) => one === value).length), true);
    }
  },

  "rows persist after the store is closed": async (open, closeLast) => {
    await write(await open(), { a: "1" });
    await closeLast();
    await expectRows(await open(), { a: "1" });
  },

  "stores with different names do not share data": async (open) => {
    await write(await open("a"), { a: "1" });
    await expectRows(await open("A"), {});
  },

  "a watcher is notified of writes by other clients": async (open) => {
    const [writer, watcher] = [await open(), await open()];
    if (watcher.watch === undefined) return;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const told = new Promise<boolean>((resolve) => {
      watcher.watch?.(() => resolve(true));
      timer = setTimeout(resolve, NOTICE_TIMEOUT_MS, false);
    });
    await write(writer, { a: "1" });
    expectEqual(await told.finally(() => clearTimeout(timer)), true);
    await expectRows(watcher, { a: "1" });
  },
};
