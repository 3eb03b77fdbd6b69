// Tests how a shared replica follows the life cycle of its host: builds, edits, failures and shutdowns.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { freePort } from "../../../apps/node/test/testing/free-port.js";
import { DIST, loadCopy } from "./testing/package-copy.js";
import { temporaryFolder } from "./testing/temporary-folder.js";

const [first, second] = [await loadCopy(), await loadCopy()];
const later = await loadCopy((code) => code.replace(/\bRELEASE = ".*"/, 'RELEASE = "99.0.0"'));

const kinds = first.defineKinds({ note: { text: { type: "string" } } });
const edited = first.defineKinds({ note: { ...kinds.note, rank: { type: "integer", index: true } } });
const INVALID = { code: "invalid_argument" };

const share: typeof first.sharedReplica = (options) => {
  const getDb = first.sharedReplica(options);
  onTestFinished(getDb.close);
  return getDb;
};

it("opens on demand, and once for all copies of the package and all paths to the directory", async () => {
  const [folder, link, onOpen] = [temporaryFolder(), join(temporaryFolder(), "link"), vi.fn()];
  symlinkSync(folder, link);
  const getA = share({ directory: join(folder, "data"), kinds, onOpen });
  const getB = second.sharedReplica({ directory: join(link, "data/"), kinds, onOpen });
  await getA.close();
  expect(readdirSync(folder)).toEqual([]);
  expect(new Set(await Promise.all([getA(), getB(), getA()])).size).toBe(1);
  expect(onOpen).toHaveBeenCalledOnce();
  expect(() => later.sharedReplica({ directory: join(folder, "data") })).toThrow("99.0.0");
});

it("forgets a failure and a closed replica, and lets onOpen get the replica", async () => {
  const listeners = process.listenerCount("SIGTERM");
  const onOpen = vi.fn(
    async (): Promise<unknown> =>
      (await getDb()).transact(async (tx) => tx.kinds.note.create({ text: (await getDb()).serverUuid })),
  );
  const getDb = share({ directory: temporaryFolder(), kinds, lockTimeoutMs: 0, onOpen });
  onOpen.mockRejectedValueOnce(new Error("The migration failed."));
  await expect(getDb()).rejects.toThrow("The migration failed.");
  void (await getDb()).close();
  expect(await (await getDb()).kinds.note.count()).toBe(2);
  await getDb.close();
  expect(process.listenerCount("SIGTERM")).toBe(listeners);
});

it("waits for a lock until lockTimeoutMs has passed", async () => {
  const [directory, storage] = [temporaryFolder(), vi.fn(first.lmdbStorage)];
  const holder = await first.openReplica({ storage: first.lmdbStorage(directory) });
  await expect(share({ directory, lockTimeoutMs: 0 })()).rejects.toMatchObject({ code: "storage_locked" });
  const waiting = share({ directory, storage })();
  await expect.poll(() => storage.mock.calls.length).toBeGreaterThan(1);
  await holder.close();
  expect((await waiting).domainUuid).toBe(holder.domainUuid);
});

it("applies edited kinds to the open replica, even after an invalid edit or during a transaction", async () => {
  const directory = temporaryFolder();
  const db = await share({ directory, kinds })();
  const { note } = db.kinds;
  await note.create({ text: "One" });
  const live = note.live()[Symbol.asyncIterator]();
  await live.next();
  await expect(share({ directory, kinds: { note: { text: { type: "strin" as never } } } })()).rejects.toMatchObject({
    code: "invalid_schema",
  });
  const getEdited = second.sharedReplica({ directory, kinds: edited });
  await db.transact(async () => expect(await getEdited()).toBe(db));
  const { kinds: current } = await getEdited();
  await current.note.create({ text: "Two", rank: 2 });
  expect([await current.note.count({ rank: 2 }), await note.count()]).toEqual([1, 2]);
  expect((await live.next()).value.entries).toHaveLength(2);
  expect((await db.verify()).problems).toEqual([]);
});

it.each([".next/standalone/data", ".output", ".svelte-kit/data"])(
  "rejects %s, of which lmdbStorage only warns",
  async (path) => {
    const directory = join(temporaryFolder(), path);
    await expect(share({ directory })()).rejects.toMatchObject(INVALID);
    expect(existsSync(directory)).toBe(false);
    first.lmdbStorage(directory);
    expect(await once(process, "warning")).toMatchObject([{ code: "CONCORDAT_BUILD_OUTPUT" }]);
  },
);

it.each([{ directory: "" }, { storage: {} }, { lockTimeoutMs: Number.NaN }, { admin: "no" }, { onOpen: 1 }])(
  "rejects the option %j at once",
  (wrong) => {
    expect(() => first.sharedReplica({ directory: "data", ...wrong } as never)).toThrow(
      expect.objectContaining(INVALID),
    );
  },
);

it.for([
  ["production", ["note", "tag"]],
  ["development", ["tag"]],
] as const)("in %s, a second call with another kind leaves %j", async ([mode, names]) => {
  vi.stubEnv("NODE_ENV", mode);
  onTestFinished(() => void vi.unstubAllEnvs());
  const directory = temporaryFolder();
  const getDb = share({ directory, kinds });
  await getDb();
  await share({ directory, kinds: { tag: kinds.note } })();
  expect(Object.keys((await getDb()).kinds)).toEqual(names);
});

it("works without the admin socket if it is turned off or cannot be opened", async () => {
  const [directory, warn] = [temporaryFolder(), vi.fn()];
  const socket = join(directory, "concordat.sock");
  const db = await share({ directory, admin: false })();
  expect(existsSync(socket)).toBe(false);
  await db.close();
  writeFileSync(socket, "This is not a socket.");
  await share({ directory, log: { debug: vi.fn(), info: vi.fn(), warn, error: vi.fn() } })();
  expect(warn.mock.calls.map(([event]) => event)).toEqual(["admin_unavailable"]);
});

it.each([
  ["SIGTERM", "no listener", [null, "SIGTERM"]],
  ["SIGTERM", "a listener", [0, null]],
  ["SIGINT", "a listener", [0, null]],
  ["SIGKILL", "no listener", [null, "SIGKILL"]],
] as const)("%s ends a replicating host that has %s, and the next process continues", async (signal, host, exit) => {
  const directory = temporaryFolder();
  const code = `
    import { serve, sharedReplica } from "./index.js";
    const [, directory, origin] = process.argv;
    const getDb = sharedReplica({ directory, onOpen: (db) => serve(db, { directory, origin }) });
    const write = async () => (await getDb()).create({ kind: "note" });
    if (${host === "a listener"}) process.once("${signal}", write);
    console.log(await write());
  `;
  const args = ["--input-type=module", "--eval", code, directory, `repl://127.0.0.1:${await freePort()}`];
  const child = spawn(process.execPath, args, { cwd: DIST, stdio: ["ignore", "pipe", "inherit"] });
  onTestFinished(() => void child.kill("SIGKILL"));
  await once(child.stdout, "data");
  const log = { debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() };
  const next = share({ directory, kinds, log })();
  child.kill(signal);
  expect(await once(child, "exit")).toEqual(exit);
  expect(await (await next).kinds.note.count()).toBe(host === "a listener" ? 2 : 1);
  expect(log.warn).not.toHaveBeenCalled();
});

it.each([
  { directory: undefined },
  { every: "1d" },
  { everyMs: 1_000 },
  { keep: 0 },
  { withIdentity: "yes" },
  { recipients: [] },
  { recipients: [undefined] },
  { recipients: ["AGE-SECRET-KEY-1PRIVATE"] },
])("rejects the backup setting %j at once, without repeating a key", (wrong) => {
  const backup = { directory: "backups", ...wrong } as never;
  expect(() => first.sharedReplica({ directory: "data", backup })).toThrow(
    expect.objectContaining({ ...INVALID, message: expect.not.stringContaining("1PRIVATE") }),
  );
});

it("backups and metrics do not keep a script alive", async () => {
  const code = `
    import { readdirSync } from "node:fs";
    import { setTimeout } from "node:timers/promises";
    import { createMonitoring } from "./http.js";
    import { sharedReplica } from "./index.js";
    const [, directory, backups] = process.argv;
    const getDb = sharedReplica({ directory, admin: false, backup: { directory: backups } });
    const { ok } = await createMonitoring(getDb, { access: "unchecked" })(new Request("http://localhost/metrics"));
    if (!ok) process.exit(1);
    while (!readdirSync(backups).some((name) => name.endsWith(".backup"))) await setTimeout(50);
  `;
  const args = ["--input-type=module", "--eval", code, temporaryFolder(), temporaryFolder()];
  const child = spawn(process.execPath, args, { cwd: DIST, stdio: "inherit" });
  onTestFinished(() => void child.kill("SIGKILL"));
  expect(await once(child, "exit")).toEqual([0, null]);
});
