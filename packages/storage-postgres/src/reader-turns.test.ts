import { randomUUID } from "node:crypto";
import type { Snapshot, Store } from "@concordat/storage";
import { describe, expect, inject, it, onTestFinished } from "vitest";
import { postgresStorage } from "./postgres-storage.js";
import { ReaderTurns, type Turn } from "./reader-turns.js";

const url = inject("postgresUrl");
const key = Buffer.from("key");
const write = (store: Store, value: string): Promise<void> =>
  store.commit({ operations: [{ key, value: Buffer.from(value) }] });
const read = async (from: Snapshot): Promise<string> => Buffer.from((await from.getMany([key]))[0] ?? []).toString();

describe("ReaderTurns", () => {
  it.each([
    [1, 1, 1],
    [4, 1, 1],
    [8, 5, 1],
    [16, 12, 2],
  ])("with %i sessions, admits %i bulk readers and then %i streams", async (sessionsMax, bulk, stream) => {
    const turns = new ReaderTurns(sessionsMax);
    const admitted = { bulk: 0, stream: 0 };
    for (const reader of ["bulk", "stream"] as const)
      for (let at = 0; at < 40; at++) void turns.take(reader, undefined).then(() => admitted[reader]++);
    await Promise.resolve();
    expect(admitted).toEqual({ bulk, stream });
  });

  it.each([1, 2, 3, 4, 16])("with %i sessions, lends turns until one session is left", async (sessionsMax) => {
    const turns = new ReaderTurns(sessionsMax);
    let admitted = 0;
    for (let at = 0; at < 40; at++) void turns.take("bulk", undefined).then(() => admitted++);
    while (turns.lendTo("bulk"));
    await Promise.resolve();
    expect(admitted).toBe(Math.max(1, sessionsMax - 1));
  });

  it("admits a stream next to a borrowed turn", async () => {
    const turns = new ReaderTurns(4);
    const bulk = [turns.take("bulk", undefined), turns.take("bulk", undefined)];
    turns.lendTo("bulk");
    expect(await Promise.all([...bulk, turns.take("stream", undefined)])).toHaveLength(3);
  });

  it("passes a turn on once, in order, and skips a reader that has given up", async () => {
    const turns = new ReaderTurns(4);
    const first: Turn = await turns.take("bulk", undefined);
    const cancel = new AbortController();
    const cancelled = turns.take("bulk", cancel.signal);
    const admitted: string[] = [];
    for (const name of ["second", "third"]) void turns.take("bulk", undefined).then(() => admitted.push(name));
    cancel.abort("gave up");
    await expect(cancelled).rejects.toBe("gave up");
    first.release();
    first.release();
    await Promise.resolve();
    expect(admitted).toEqual(["second"]);
  });
});

describe.runIf(url !== undefined)("long readers on a PostgreSQL server", () => {
  /** By default, the store has one turn for a bulk reader, one turn for a stream, and two sessions for short reads. */
  const openStore = async (snapshotsMax = 4): Promise<Store> => {
    const storage = postgresStorage(`${url}?schema=turns_${randomUUID().slice(0, 8)}`, { snapshotsMax });
    await storage.open();
    onTestFinished(() => storage.close());
    const store = await storage.openStore("main");
    await write(store, "first");
    return store;
  };

  it("leaves sessions to a stream and to two short reads while bulk readers queue", async () => {
    const store = await openStore();
    const running = await store.snapshot({ reader: "bulk" });
    const queued: Promise<string>[] = [];
    const others: Snapshot[] = [];
    for (const reader of ["stream", undefined, undefined] as const) {
      await write(store, `before ${others.length}`);
      queued.push(store.snapshot({ reader: "bulk" }).then((one) => read(one).finally(() => one.close())));
      others.push(await store.snapshot({ reader }));
      expect(await read(running)).toBe("first");
    }
    expect(await Promise.all(others.map(read))).toEqual(["before 0", "before 1", "before 2"]);
    await write(store, "last");
    await Promise.all([running, ...others].map((one) => one.close()));
    expect(await Promise.all(queued)).toEqual(["last", "last", "last"]);
  });

  it("lets any number of bulk readers of the same state share a turn", async () => {
    const store = await openStore();
    const snapshots: Snapshot[] = [];
    for (let at = 0; at < 3; at++) snapshots.push(await store.snapshot({ reader: "bulk" }));
    expect(await Promise.all(snapshots.map(read))).toEqual(["first", "first", "first"]);
  });

  it("lends free sessions to the readers behind a stalled reader, and keeps one for writes", async () => {
    const store = await openStore();
    const readers: Snapshot[] = [];
    for (const next of ["second", "third", "fourth"]) {
      readers.push(await store.snapshot({ reader: "bulk" }));
      await write(store, next);
    }
    readers.push(await store.snapshot());
    expect(await Promise.all(readers.map(read))).toEqual(["first", "second", "third", "fourth"]);
  });

  it("ends a stalled reader once no session is free for the next reader, and spares other idle snapshots", async () => {
    const store = await openStore(3);
    const short = await store.snapshot();
    await write(store, "second");
    const turn = await store.waitForTurn?.();
    const stalled = await store.snapshot({ turn });
    turn?.release();
    await write(store, "third");
    const borrower = await store.snapshot({ reader: "bulk" });
    await write(store, "fourth");
    expect(await read(await store.snapshot({ reader: "bulk" }))).toBe("fourth");
    await expect(read(stalled)).rejects.toMatchObject({ code: "store_io", isFinal: false });
    expect([await read(short), await read(borrower)]).toEqual(["first", "third"]);
  });

  it("rejects the queued readers when the store is closed", async () => {
    const store = await openStore();
    await store.snapshot({ reader: "bulk" });
    await write(store, "second");
    const queued = Promise.allSettled([store.snapshot({ reader: "bulk" }), store.snapshot({ reader: "bulk" })]);
    await store.close();
    expect(await queued).toMatchObject([{ reason: { code: "store_closed" } }, { reason: { code: "store_closed" } }]);
  });
});
