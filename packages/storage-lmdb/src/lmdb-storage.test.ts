import { chmod, copyFile, mkdir, mkdtemp, readdir, readFile, rename, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isDatabaseName } from "@concordat/storage";
import { systemAbilities } from "@concordat/storage/operating-system";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { hasFileModes } from "../../../scripts/testing/platform-limits.js";
import { lmdbStorage } from "./lmdb-storage.js";

let parent: string;
let directory: string;

beforeEach(async () => {
  parent = await mkdtemp(join(tmpdir(), "storage-lmdb-files-"));
  directory = join(parent, "deep", "down");
});

afterEach(() => rm(parent, { recursive: true }));

const operations = [{ key: Buffer.from("key"), value: Buffer.from("value") }];

const rights = async (path: string): Promise<string> => ((await stat(path)).mode & 0o777).toString(8);

it("can be closed twice at once, and is unlocked when either call resolves", async () => {
  const storage = lmdbStorage(directory);
  await storage.open();
  await storage.openStore("main");
  const closings = [storage.close(), storage.close()];
  await Promise.race(closings);
  await storage.open();
  await Promise.all(closings);
  await storage.close();
  await expect(storage.names()).rejects.toMatchObject({ code: "store_closed" });
});

describe("files", () => {
  it.runIf(hasFileModes)("creates files that only their owner can read", async () => {
    const storage = lmdbStorage(directory);
    await storage.open();
    await (await storage.openStore("main")).commit({ operations });
    await storage.makeCurrent("main");
    expect(await rights(directory)).toBe("700");
    const files = await readdir(directory);
    expect(files.sort()).toEqual(["CURRENT", "LOCK", "LOCK-lock", "main.mdb", "main.mdb-lock"]);
    expect(await Promise.all(files.map((file) => rights(join(directory, file))))).toEqual(files.map(() => "600"));
    await storage.close();
  });

  it.runIf(hasFileModes)("uses an existing directory without changing its mode", async () => {
    await mkdir(directory, { recursive: true });
    await chmod(directory, 0o750);
    const storage = lmdbStorage(directory);
    await storage.open();
    await storage.close();
    expect(await rights(directory)).toBe("750");
  });

  it("creates no files before open is called", async () => {
    lmdbStorage(directory);
    expect(await readdir(parent)).toEqual([]);
  });

  it("removes the files of a dropped database", async () => {
    const storage = lmdbStorage(directory);
    await storage.open();
    await (await storage.openStore("main")).close();
    await storage.drop("main");
    expect((await readdir(directory)).sort()).toEqual(["LOCK", "LOCK-lock"]);
    await storage.close();
  });

  it("ignores a dropped database's log when a new database reuses the name", async () => {
    const storage = lmdbStorage(directory);
    await storage.open();
    const store = await storage.openStore("main");
    for (const _ of [1, 2]) await store.commit({ operations });
    await copyFile(join(directory, "main.journal"), join(parent, "log"));
    await store.close();
    await storage.drop("main");
    expect((await readdir(directory)).sort()).toEqual(["LOCK", "LOCK-lock"]);
    await copyFile(join(parent, "log"), join(directory, "main.journal"));
    const again = await storage.openStore("main");
    await again.commit({ operations: [{ key: Buffer.from("other"), value: Buffer.from("value") }] });
    await again.close();
    expect(await (await storage.openStore("main")).getMany([Buffer.from("key")])).toEqual([undefined]);
    await storage.close();
  });

  it("neither lists nor modifies unrelated files in the directory", async () => {
    await mkdir(directory, { recursive: true });
    for (const name of ["notes.txt", "Upper.mdb", "main.mdb.old"]) await writeFile(join(directory, name), "");
    const storage = lmdbStorage(directory);
    await storage.open();
    expect(await storage.names()).toEqual([]);
    await storage.close();
    expect(await readdir(directory)).toContain("Upper.mdb");
  });
});

describe("CURRENT", () => {
  it("replaces CURRENT atomically, and ignores a partly written replacement", async () => {
    const storage = lmdbStorage(directory);
    await storage.open();
    await storage.openStore("one");
    await storage.makeCurrent("one");
    await storage.close();
    await writeFile(join(directory, "CURRENT.tmp"), "tw");
    expect(await storage.open()).toBe("one");
    await storage.openStore("two");
    await storage.makeCurrent("two");
    await storage.close();
    expect(await storage.open()).toBe("two");
    await storage.close();
  });

  it.each([
    ["without a log", ""],
    ["with one log file", "\nwith journals, which older versions do not read"],
  ])(
    "reads CURRENT from a version %s, and upgrades the file at the first commit, so that the older version rejects it",
    async (_version, format) => {
      const storage = lmdbStorage(directory);
      await storage.open();
      await (await storage.openStore("old")).commit({ operations });
      await storage.close();
      await writeFile(join(directory, "CURRENT"), `old${format}\n`);
      expect(await storage.open()).toBe("old");
      await (await storage.openStore("old")).commit({ operations });
      await storage.close();
      const current = await readFile(join(directory, "CURRENT"), "utf8");
      // The older version reads the whole file as a database name, which is then invalid.
      expect(isDatabaseName(current.trimEnd().replace(format, ""))).toBe(false);
      expect(await storage.open()).toBe("old");
      expect(await (await storage.openStore("old")).getMany([Buffer.from("key")])).toHaveLength(1);
      await storage.close();
    },
  );

  it("reports store_corrupt if CURRENT is corrupt or points to a missing database, and recovers after makeCurrent", async () => {
    await mkdir(directory, { recursive: true });
    const storage = lmdbStorage(directory);
    for (const content of ["", "\0\0\0", "../elsewhere", "missing\n", "restored\nwith two jour"]) {
      await writeFile(join(directory, "CURRENT"), content);
      const current = (await storage.open()) as string;
      await expect(storage.openStore(current)).rejects.toMatchObject({ code: "store_corrupt" });
      expect(await storage.names()).not.toContain(current);
      await storage.openStore("restored");
      await storage.makeCurrent("restored");
      await storage.close();
    }
    expect(await storage.open()).toBe("restored");
    await storage.close();
  });
});

describe("a database written by a newer version", () => {
  const LATER = "\nin a way that this version does not know\n";

  it("reports a database from a newer version, and never opens or drops it", async () => {
    const storage = lmdbStorage(directory);
    await storage.open();
    await (await storage.openStore("main")).commit({ operations });
    await storage.makeCurrent("main");
    await storage.close();
    await writeFile(join(directory, "CURRENT"), `main${LATER}`);
    const content = await readFile(join(directory, "main.mdb"));

    expect(await storage.open()).toBe("main");
    await expect(storage.openStore("main")).rejects.toMatchObject({ code: "store_corrupt", isNewer: true });
    await storage.openStore("restored");
    await storage.makeCurrent("restored");
    await storage.close();

    expect(await storage.open()).toBe("restored");
    expect(await storage.names()).toEqual(["restored"]);
    const actions = [() => storage.openStore("main"), () => storage.makeCurrent("main"), () => storage.drop("main")];
    for (const action of actions) await expect(action()).rejects.toThrow(join(directory, "main.set-aside"));
    await storage.close();
    expect(content.equals(await readFile(join(directory, "main.mdb")))).toBe(true);

    await rename(join(directory, "main.set-aside"), join(directory, "CURRENT"));
    expect(await readFile(join(directory, "CURRENT"), "utf8")).toBe(`main${LATER}`);
    expect(await storage.open()).toBe("main");
    expect([...(await storage.names())].sort()).toEqual(["main", "restored"]);
    await storage.close();
  });
});

describe("a database that was set aside", () => {
  it("reuses a database after setAside if the CURRENT file still points to it, or is restored to point to it", async () => {
    const storage = lmdbStorage(directory);
    await storage.open();
    await (await storage.openStore("main")).close();
    await storage.makeCurrent("main");
    expect(await storage.setAside?.("main")).toContain(join(directory, "main.mdb"));
    await storage.close();
    expect(await storage.open()).toBe("main");
    expect(await storage.names()).toEqual(["main"]);
    await storage.setAside?.("main");
    await storage.openStore("other");
    await storage.makeCurrent("other");
    expect(await storage.names()).toEqual(["other"]);
    await storage.close();
    await copyFile(join(directory, "main.set-aside"), join(directory, "CURRENT"));
    expect(await storage.open()).toBe("main");
    await (await storage.openStore("main")).close();
    await storage.close();
  });
});

describe("unusable storage", () => {
  it("reports store_corrupt if a database is not an LMDB file", async () => {
    const storage = lmdbStorage(directory);
    await storage.open();
    const file = join(directory, "main.mdb");
    await (await storage.openStore("main")).close();
    const whole = await readFile(file);
    const noSecondPage = Buffer.from(whole).fill(0, 4096);
    const otherVersion = Buffer.from(whole);
    otherVersion[28] = 1;
    const noPageSize = Buffer.from(whole);
    noPageSize.writeUInt32LE(0, 48);
    for (const content of [
      Buffer.alloc(16_384, "not a database "),
      whole.subarray(0, 30),
      whole.subarray(0, 4100),
      noSecondPage,
      otherVersion,
      noPageSize,
    ]) {
      await writeFile(file, content);
      await expect(storage.openStore("main")).rejects.toMatchObject({ code: "store_corrupt" });
    }
    await rm(file);
    await (await storage.openStore("main")).commit({ operations });
    await storage.close();
  });

  // Without sparse files, most of the file may be unused space, which can be truncated without losing data.
  it.runIf(systemAbilities().hasSparseFiles)(
    "reports store_corrupt with the remaining size if a database is truncated",
    async () => {
      const storage = lmdbStorage(directory);
      await storage.open();
      const file = join(directory, "main.mdb");
      const store = await storage.openStore("main");
      const rows = Array.from({ length: 200 }, (_, n) => ({
        key: Buffer.from(`key ${n}`),
        value: Buffer.alloc(1_000),
      }));
      await store.commit({ operations: rows });
      await store.close();
      const whole = await readFile(file);
      for (const part of [0.1, 0.5, 0.9]) {
        const bytes = Math.floor(whole.length * part);
        await writeFile(file, whole.subarray(0, bytes));
        const opening = storage.openStore("main");
        await expect(opening).rejects.toMatchObject({ code: "store_corrupt" });
        await expect(opening).rejects.toThrow(`${bytes} bytes`);
      }
      await writeFile(file, whole);
      await (await storage.openStore("main")).close();
      await storage.close();
    },
  );

  it("reports store_corrupt with the file path if the middle of the log is corrupt", async () => {
    const storage = lmdbStorage(directory);
    await storage.open();
    const store = await storage.openStore("main");
    for (const _ of [1, 2, 3]) await store.commit({ operations });
    const [file, log] = [join(directory, "main.mdb"), join(directory, "main.journal")];
    const [killed, damaged] = [await readFile(file), await readFile(log)];
    await store.close();
    damaged[30] = 0xff;
    await writeFile(file, killed);
    await writeFile(log, damaged);
    const opening = storage.openStore("main");
    await expect(opening).rejects.toMatchObject({ code: "store_corrupt" });
    await expect(opening).rejects.toThrow(log);
    await storage.close();
  });

  it("accepts an empty database file, which a crash during creation can leave", async () => {
    const storage = lmdbStorage(directory);
    await storage.open();
    await writeFile(join(directory, "main.mdb"), "");
    await (await storage.openStore("main")).commit({ operations });
    await storage.close();
  });

  it("rejects a mapBytesMax that cannot be mapped", () => {
    for (const mapBytesMax of [0, -1, 0.5, Number.NaN, 2 ** 50])
      expect(() => lmdbStorage(directory, { mapBytesMax })).toThrow(RangeError);
  });

  it("reports store_io with the directory path if the directory's parent is a file", async () => {
    await writeFile(join(parent, "deep"), "");
    const refusal = lmdbStorage(directory).open();
    await expect(refusal).rejects.toMatchObject({ code: "store_io" });
    await expect(refusal).rejects.toThrow(directory);
  });
});
