import { once } from "node:events";
import fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { lmdbStorage } from "./lmdb-storage.js";

const IS_WINDOWS = process.platform === "win32";

afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
});

/** Opens a database through a link, with one row in its file and one in its log. */
const openDatabase = async () => {
  const root = fs.mkdtempSync(join(tmpdir(), "concordat-open-files-"));
  const [data, link] = [join(root, "data"), join(root, "link")];
  fs.mkdirSync(data);
  if (!IS_WINDOWS) fs.symlinkSync(data, link);
  const storage = lmdbStorage(IS_WINDOWS ? data : link);
  onTestFinished(() => storage.close().then(() => fs.rmSync(root, { recursive: true })));
  await storage.open();
  const store = await storage.openStore("main");
  await storage.makeCurrent("main");
  const put = (key: number) => store.commit({ operations: [{ key: Uint8Array.of(key), value: Uint8Array.of(key) }] });
  for (const key of [1, 2]) await put(key);
  return { data, link, put, storage, store };
};

const useManualChecks = (): void => void vi.useFakeTimers({ toFake: ["setTimeout", "performance"] });

const replaceWithCopy = (path: string): void => {
  fs.cpSync(path, `${path}.copy`, { recursive: true });
  fs.rmSync(path, { recursive: true });
  fs.renameSync(`${path}.copy`, path);
};

// Windows does not let anybody delete or move these files while they are open.
describe.skipIf(IS_WINDOWS)("an open database", () => {
  it.for<[string, (data: string) => void]>([
    ["its directory is deleted", (data) => fs.rmSync(data, { recursive: true })],
    ["its directory is moved", (data) => fs.renameSync(data, `${data}.old`)],
    ["its directory is replaced", replaceWithCopy],
    ["its file is replaced", (data) => replaceWithCopy(join(data, "main.mdb"))],
    ["its log is deleted", (data) => fs.rmSync(join(data, "main.journal"))],
    ["CURRENT is deleted", (data) => fs.rmSync(join(data, "CURRENT"))],
  ])("rejects changes, but stays readable, if %s", async ([, lose]) => {
    useManualChecks();
    const { data, put, storage, store } = await openDatabase();
    lose(data);
    vi.advanceTimersByTime(1_000);
    await expect(put(3)).rejects.toMatchObject({ code: "store_io", isFinal: false });
    await expect(storage.openStore("other")).rejects.toMatchObject({ code: "store_io" });
    await store.integrity?.check();
    expect(await store.getMany([Uint8Array.of(2), Uint8Array.of(3)])).toEqual([Uint8Array.of(2), undefined]);
  });

  it("notices a copy while the original still exists, and leaves the copy's log alone", async () => {
    const { data, storage, store } = await openDatabase();
    fs.renameSync(data, `${data}.old`);
    fs.cpSync(`${data}.old`, data, { recursive: true });
    // A copy that is made within one tick of the file system's clock has the same times as the original.
    const touching = setInterval(() => fs.chmodSync(join(data, "main.mdb"), 0o600), 50);
    await once(store.integrity?.filesLost as AbortSignal, "abort");
    clearInterval(touching);
    await storage.close();
    await storage.open();
    expect(await (await storage.openStore("main")).getMany([Uint8Array.of(2)])).toEqual([Uint8Array.of(2)]);
  });

  it("does not depend on the link through which it was opened", async () => {
    const { link, put, store } = await openDatabase();
    fs.unlinkSync(link);
    await store.integrity?.check();
    await put(3);
  });
});

it.for(["EIO", "EACCES", "ESTALE", "other inode numbers"])("does not take %s for a lost file", async (code) => {
  useManualChecks();
  const { put } = await openDatabase();
  const { statSync } = fs;
  const stat = vi.spyOn(fs, "statSync").mockImplementation((path) => {
    if (code.startsWith("E")) throw Object.assign(new Error(code), { code });
    return Object.assign(statSync(path, { bigint: true }), { ino: 1n });
  });
  vi.advanceTimersByTime(1_000);
  expect(stat).toHaveBeenCalled();
  await put(3);
});

it("does not examine the files for ordinary commits", async () => {
  useManualChecks();
  const { put } = await openDatabase();
  const spies = [vi.spyOn(fs, "statSync"), vi.spyOn(fs, "fstatSync")];
  for (let key = 3; key < 100; key += 1) await put(key);
  for (const spy of spies) expect(spy).not.toHaveBeenCalled();
});
