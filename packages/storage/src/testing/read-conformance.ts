import { beforeEach, describe, expect, it } from "vitest";
import type { Store } from "../store.js";
import { bytes, commit, NO_LIMITS, pattern, put, rejection, remove, rowTexts, text, texts } from "./sample-bytes.js";
import type { Subject } from "./storage-fixture.js";

export const describeReads = (subject: Subject): void => {
  describe("getMany", () => {
    let store: Store;
    beforeEach(async () => {
      store = await subject().storage.openStore("main");
    });

    it("returns values in the order of the keys, including duplicates, and undefined for missing keys", async () => {
      await commit(store, put("b", "2"), put("a", "1"), put("c", ""));
      const keys = ["c", "missing", "a", "b", "a"].map(bytes);
      expect(texts(await store.getMany(keys))).toEqual(["", undefined, "1", "2", "1"]);
    });

    it("returns an empty array for an empty list of keys", async () => {
      expect(await store.getMany([])).toEqual([]);
    });

    it("distinguishes keys that share a prefix or differ only in zero bytes", async () => {
      await commit(store, put("a", "1"), put("a\0", "2"), put("a\0\0", "3"), put("ab", "4"));
      const keys = ["a\0\0", "a\0", "a", "ab", "a\0\0\0", "\0a"].map(bytes);
      expect(texts(await store.getMany(keys))).toEqual(["3", "2", "1", "4", undefined, undefined]);
    });

    it("returns copies of values that the caller may modify", async () => {
      await commit(store, put("key", "value"));
      const [first] = await store.getMany([bytes("key")]);
      first?.fill(0);
      const [second] = await store.getMany([bytes("key")]);
      expect(text(second)).toBe("value");
    });

    it("returns plain Uint8Arrays, whose slices are copies", async () => {
      await commit(store, put("key", "value"));
      const snapshot = await store.snapshot();
      const [row] = (await snapshot.scan({ from: bytes("") }, NO_LIMITS)).rows;
      const [value] = await store.getMany([bytes("key")]);
      await snapshot.close();
      for (const given of [row?.key, row?.value, value]) {
        const kept = text(given);
        given?.slice(0, 2).fill(0);
        expect(text(given)).toBe(kept);
      }
    });

    it("returns bytes that later reads and commits do not modify", async () => {
      await commit(store, put("a", "first"), put("b", "other"));
      const [kept] = await store.getMany([bytes("a")]);
      await commit(store, put("a", "later"));
      await store.getMany([bytes("b"), bytes("a")]);
      expect(text(kept)).toBe("first");
    });

    it("copies the keys before the call returns", async () => {
      await commit(store, put("a", "1"), put("b", "2"));
      const key = bytes("a");
      const reading = store.getMany([key]);
      key.set(bytes("b"));
      expect(texts(await reading)).toEqual(["1"]);
    });

    it("finds the latest keys of several ranges up to a limit, if the store supports findKeys", async () => {
      const findKeys = store.findKeys?.bind(store);
      if (findKeys === undefined) return;
      await commit(store, ...["a", "b", "b\0", "bb", "c", "d", "e", "\xff\xff"].map((key) => put(key, "1")));
      await commit(store, remove("bb"));
      const ranges = [{ from: bytes("e") }, { from: bytes("b"), to: bytes("c") }, { from: bytes("d"), to: bytes("a") }];
      const expected = ["b", "b\0", "e", "\xff\xff"];
      expect(texts(await findKeys(ranges, 10)).sort()).toEqual(expected);
      const limited = texts(await findKeys(ranges, 3));
      expect(limited).toHaveLength(3);
      expect(expected).toEqual(expect.arrayContaining(limited));
      expect(await findKeys([], 10)).toEqual([]);
    });

    it("passes the latest value to the readNow callback, if the store supports readNow", async () => {
      const { readNow } = store;
      if (readNow === undefined) return;
      const read = async (key: string) =>
        readNow.call(store, bytes(key), (buffer, length) => text(buffer?.slice(0, length)));
      const long = "long".repeat(5_000);
      await commit(store, put("a", "first"), put("b", ""), put("long", long));
      expect([await read("a"), await read("b"), await read("missing")]).toEqual(["first", "", undefined]);
      await commit(store, put("a", "2"), remove("b"));
      expect([await read("long"), await read("a"), await read("b")]).toEqual([long, "2", undefined]);
      await expect(read("")).rejects.toMatchObject(rejection("key_length"));
      await store.close();
      await expect(read("a")).rejects.toMatchObject(rejection("store_closed"));
    });

    it("rejects reads with keys of invalid length", async () => {
      await expect(store.getMany([bytes("")])).rejects.toMatchObject(rejection("key_length"));
      const tooLong = pattern(store.supports.keyBytesMax + 1);
      await expect(store.getMany([tooLong])).rejects.toMatchObject(rejection("key_length"));
      const snapshot = await store.snapshot();
      await expect(snapshot.getMany([tooLong])).rejects.toMatchObject(rejection("key_length"));
    });
  });

  describe("snapshot", () => {
    let store: Store;
    beforeEach(async () => {
      store = await subject().storage.openStore("main");
    });

    it("returns the state from when the snapshot was taken, without later commits", async () => {
      await commit(store, put("kept", "1"), put("changed", "1"), put("deleted", "1"));
      const snapshot = await store.snapshot();
      await commit(store, put("changed", "2"), remove("deleted"), put("added", "2"));
      const keys = ["kept", "changed", "deleted", "added"].map(bytes);
      expect(texts(await snapshot.getMany(keys))).toEqual(["1", "1", "1", undefined]);
      expect(rowTexts(await snapshot.scan({ from: bytes("") }, NO_LIMITS))).toEqual([
        "changed=1",
        "deleted=1",
        "kept=1",
      ]);
      expect(texts(await store.getMany(keys))).toEqual(["1", "2", undefined, "2"]);
      await snapshot.close();
    });

    it("a snapshot of an empty store stays empty after a commit", async () => {
      const snapshot = await store.snapshot();
      await commit(store, put("a", "1"));
      expect(await snapshot.scan({ from: bytes("") }, NO_LIMITS)).toEqual({ rows: [], more: false });
      await snapshot.close();
    });

    it("keeps hundreds of snapshots of different states open, up to the store's limit", async () => {
      const snapshots = [];
      const moments = Math.min(300, store.supports.snapshotsMax ?? 300);
      for (let moment = 0; moment < moments; moment++) {
        await commit(store, put("moment", String(moment)));
        snapshots.push(await store.snapshot());
      }
      const seen = await Promise.all(snapshots.map((snapshot) => snapshot.getMany([bytes("moment")])));
      expect(seen.map(([value]) => text(value))).toEqual(snapshots.map((_, moment) => String(moment)));
      await Promise.all(snapshots.map((snapshot) => snapshot.close()));
    });

    it("keeps a snapshot open when another snapshot of the same state is closed", async () => {
      await commit(store, put("a", "1"));
      const [one, other] = await Promise.all([store.snapshot(), store.snapshot()]);
      await one.close();
      await commit(store, put("a", "2"));
      expect(texts(await other.getMany([bytes("a")]))).toEqual(["1"]);
      await other.close();
    });

    it("gives a long reader the last commit, with or without a turn", async () => {
      const turn = await store.waitForTurn?.();
      for (const [at, options] of ([{ turn }, { reader: "bulk" }, { reader: "stream" }] as const).entries()) {
        await commit(store, put("a", String(at)));
        const snapshot = await store.snapshot(options);
        expect(texts(await snapshot.getMany([bytes("a")]))).toEqual([String(at)]);
        await snapshot.close();
      }
      turn?.release();
    });

    it("never exposes a partial commit in a snapshot", async () => {
      await commit(store, put("left", "-1"), put("right", "-1"));
      const writing = Array.from({ length: 40 }, (_, n) =>
        commit(store, put("left", String(n)), put("right", String(n))),
      );
      for (const written of writing) {
        const snapshot = await store.snapshot();
        const [left] = await snapshot.getMany([bytes("left")]);
        await written;
        const [right] = await snapshot.getMany([bytes("right")]);
        expect(text(right)).toBe(text(left));
        const [newLeft, newRight] = await store.getMany([bytes("left"), bytes("right")]);
        expect(text(newRight)).toBe(text(newLeft));
        await snapshot.close();
      }
    });

    it("rejects every call on a snapshot once it or its store is closed", async () => {
      const closed = await store.snapshot();
      await closed.close();
      await closed.close();
      await expect(closed.getMany([bytes("a")])).rejects.toMatchObject(rejection("store_closed"));
      await expect(closed.scan({ from: bytes("") }, NO_LIMITS)).rejects.toMatchObject(rejection("store_closed"));
      const orphan = await store.snapshot();
      await store.close();
      await expect(orphan.getMany([bytes("a")])).rejects.toMatchObject(rejection("store_closed"));
      await expect(orphan.scan({ from: bytes("") }, NO_LIMITS)).rejects.toMatchObject(rejection("store_closed"));
      await orphan.close();
    });
  });
};
