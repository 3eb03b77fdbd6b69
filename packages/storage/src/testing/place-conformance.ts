import { describe, expect, it } from "vitest";
import type { Storage } from "../storage.js";
import { bytes, commit, put, rejection, texts } from "./sample-bytes.js";
import type { Subject } from "./storage-fixture.js";

export const describePlace = (subject: Subject): void => {
  const names = async (storage: Storage): Promise<string[]> => [...(await storage.names())].sort();

  describe("databases", () => {
    it("creates a database when it is opened, and keeps the content of databases separate", async () => {
      const { storage } = subject();
      expect(await names(storage)).toEqual([]);
      const one = await storage.openStore("one");
      const two = await storage.openStore("two-2");
      await Promise.all([commit(one, put("a", "1")), commit(two, put("a", "2"))]);
      expect(await names(storage)).toEqual(["one", "two-2"]);
      expect(texts(await one.getMany([bytes("a")]))).toEqual(["1"]);
      expect(texts(await two.getMany([bytes("a")]))).toEqual(["2"]);
    });

    it("accepts only database names of 1 to 64 characters from [a-z0-9-]", async () => {
      const { storage } = subject();
      for (const name of ["", "A", "a b", "a/b", "..", ".", "a.mdb", "ä", "a\n", "x".repeat(65)]) {
        await expect(storage.openStore(name)).rejects.toMatchObject(rejection("database_name"));
        await expect(storage.makeCurrent(name)).rejects.toMatchObject(rejection("database_name"));
        await expect(storage.drop(name)).rejects.toMatchObject(rejection("database_name"));
      }
      for (const name of ["0", "-", "x".repeat(64)]) await (await storage.openStore(name)).close();
      expect(await names(storage)).toEqual(["-", "0", "x".repeat(64)]);
    });

    it("rejects opening a database that is already open", async () => {
      const { storage } = subject();
      const store = await storage.openStore("main");
      await expect(storage.openStore("main")).rejects.toMatchObject(rejection("database_in_use"));
      await store.close();
      await (await storage.openStore("main")).close();
    });

    it("drops a database unless it is current or open, and ignores a missing one", async () => {
      const { storage } = subject();
      const current = await storage.openStore("current");
      const open = await storage.openStore("open");
      await storage.makeCurrent("current");
      await current.close();
      await expect(storage.drop("current")).rejects.toMatchObject(rejection("database_in_use"));
      await expect(storage.drop("open")).rejects.toMatchObject(rejection("database_in_use"));
      await storage.drop("missing");
      await commit(open, put("a", "1"));
      await open.close();
      await storage.drop("open");
      expect(await names(storage)).toEqual(["current"]);
      const reopened = await storage.openStore("open");
      expect(texts(await reopened.getMany([bytes("a")]))).toEqual([undefined]);
    });

    it("makeCurrent selects one database at a time, and requires that database to exist", async () => {
      const { storage } = subject();
      await expect(storage.makeCurrent("missing")).rejects.toMatchObject(rejection("database_name"));
      await storage.openStore("one");
      await storage.openStore("two");
      await storage.makeCurrent("one");
      await storage.makeCurrent("two");
      await storage.drop("missing");
      await expect(storage.drop("two")).rejects.toMatchObject(rejection("database_in_use"));
      expect(await names(storage)).toEqual(["one", "two"]);
    });
  });

  describe("opening and closing the storage", () => {
    it("rejects every call before open and after close, and can be reopened", async () => {
      const { storage } = subject();
      await storage.openStore("main");
      await storage.close();
      await storage.close();
      await expect(storage.names()).rejects.toMatchObject(rejection("store_closed"));
      await expect(storage.openStore("main")).rejects.toMatchObject(rejection("store_closed"));
      await expect(storage.makeCurrent("main")).rejects.toMatchObject(rejection("store_closed"));
      await expect(storage.drop("main")).rejects.toMatchObject(rejection("store_closed"));
      await storage.open();
      await (await storage.openStore("main")).close();
    });

    it("waits for pending commits and closes all open stores when the storage is closed", async () => {
      const { storage } = subject();
      const store = await storage.openStore("main");
      const committing = commit(store, put("a", "1"));
      await storage.close();
      await committing;
      await expect(store.getMany([bytes("a")])).rejects.toMatchObject(rejection("store_closed"));
    });

    it("rejects opening a storage that is already open", async ({ skip }) => {
      const { storage, reopen } = subject();
      await expect(storage.open()).rejects.toMatchObject(rejection("storage_locked"));
      if (reopen === undefined) return skip("this adapter cannot open the same storage twice");
      const other = await reopen();
      await expect(other.open()).rejects.toMatchObject(rejection("storage_locked"));
      const store = await storage.openStore("main");
      await commit(store, put("a", "1"));
      await storage.close();
      await other.open();
      await expect(storage.open()).rejects.toMatchObject(rejection("storage_locked"));
      await other.close();
      await storage.open();
    });

    it("preserves the databases, their content and the name of the current database after reopening", async ({
      skip,
    }) => {
      const { storage, reopen } = subject();
      if (reopen === undefined) return skip("this adapter keeps no data after it is closed");
      const first = await storage.openStore("first");
      await commit(first, put("a", "1"), put("b", ""));
      await commit(first, put("a", "2"));
      await storage.openStore("second");
      await storage.makeCurrent("second");
      await storage.makeCurrent("first");
      await storage.close();
      const again = await reopen();
      expect(await again.open()).toBe("first");
      expect(await names(again)).toEqual(["first", "second"]);
      const found = await again.openStore("first");
      expect(texts(await found.getMany(["a", "b"].map(bytes)))).toEqual(["2", ""]);
      await again.close();
      expect(await storage.open()).toBe("first");
    });

    it("has no current database in a new storage", async ({ skip }) => {
      const { storage, reopen } = subject();
      if (reopen === undefined) return skip("this adapter keeps no data after it is closed");
      await storage.openStore("main");
      await storage.close();
      const again = await reopen();
      expect(await again.open()).toBeUndefined();
      await again.close();
    });
  });
};
