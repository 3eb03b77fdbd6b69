// Tests the `concordat` command against the data directory of an application, which runs in the test's process.
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { request } from "node:http";
import { join } from "node:path";
import { faultyStorage, type Storage } from "@concordat/storage";
import { expect, it, onTestFinished, vi } from "vitest";
import { freePort } from "../../../apps/node/test/testing/free-port.js";
import { DIST, loadCopy } from "./testing/package-copy.js";
import { temporaryFolder } from "./testing/temporary-folder.js";

const [library, otherCopy] = [await loadCopy(), await loadCopy()];
const COMMAND = join(DIST, "cli.cjs");
const DAEMON_WORDS = /\bdaemon(?![-_])|server\.toml|\[replication\]|concordat server/;

const validate = (value: unknown) =>
  /^[A-Z]/.test(String(value)) ? { value: String(value) } : { issues: [{ message: "must start with a capital" }] };
const capitalized = { "~standard": { version: 1, vendor: "test", validate } } as const;
const kinds = library.defineKinds({ note: { title: { type: capitalized, required: true } } });

interface Outcome {
  readonly exitCode: unknown;
  readonly stdout: string;
  readonly stderr: string;
}

const startApplication = async (name = "data", storage: (directory: string) => Storage = library.lmdbStorage) => {
  const cwd = temporaryFolder();
  const directory = join(cwd, name);
  const getDb = library.sharedReplica({ directory, kinds, history: true, storage });
  onTestFinished(getDb.close);
  const db = await getDb();
  await db.kinds.note.create({ title: "First" });
  const attempt = (line: string, config = name): Promise<Outcome> =>
    new Promise((resolve) => {
      execFile(process.execPath, [COMMAND, ...line.split(" "), "-c", config], { cwd }, (error, stdout, stderr) =>
        resolve({ exitCode: error?.code ?? 0, stdout, stderr }),
      );
    });
  const run = async (line: string, config = name): Promise<string> => {
    const { exitCode, stdout, stderr } = await attempt(line, config);
    expect(exitCode, `${line}: ${stdout}${stderr}`).toBe(0);
    expect(stdout + stderr).not.toMatch(DAEMON_WORDS);
    return stdout;
  };
  const errorOf = async (line: string) => JSON.parse((await attempt(`${line} --json`)).stderr).error;
  return { attempt, cwd, db, directory, errorOf, getDb, run };
};

it("reads, imports and reverts through the application's kinds and validators", async () => {
  const { attempt, cwd, db, run } = await startApplication();
  expect(await run("status --json")).toContain(db.serverUuid);
  for (const line of ["entry list", "export"]) expect(await run(line)).toContain("First");
  for (const line of ["doctor", "conflicts list", "schema"]) await run(line);
  writeFileSync(join(cwd, "bad.csv"), "title\nlower\n");
  expect((await attempt("import bad.csv --kind note --no-key")).stderr).toContain("must start with a capital");
  writeFileSync(join(cwd, "good.csv"), "title\nSecond\nThird\n");
  await run("import good.csv --kind note --no-key");
  await db.kinds.note.create({ title: "Mistake" });
  const [latest = ""] = (await run("history --json")).split("\n");
  await run(`revert ${JSON.parse(latest).id} --yes`);
  expect(await db.kinds.note.count()).toBe(3);
});

it("restores a backup through a private socket with a long path, and saves the discarded entries", async () => {
  const { db, directory, run } = await startApplication("d".repeat(150));
  expect(statSync(join(directory, "concordat.sock")).mode & 0o777).toBe(0o600);
  await run("backup copy");
  await db.kinds.note.create({ title: "Later" });
  await run("restore copy");
  expect(await db.kinds.note.count()).toBe(1);
  const saved = readdirSync(directory).find((name) => name.startsWith("discarded-"));
  expect(readFileSync(join(directory, String(saved)), "utf8")).toContain("Later");
});

it("reports a full disk until a write succeeds again", async () => {
  let isFull = false;
  const { attempt, db, run } = await startApplication("data", (directory) =>
    faultyStorage(library.lmdbStorage(directory), ({ operation }) =>
      isFull && operation === "commit" ? { kind: "error", code: "store_full" } : undefined,
    ),
  );
  // The condition also ends when another process frees disk space, so each attempt makes a write fail again.
  const statusAfterWrite = async (): Promise<string> => {
    await expect(db.kinds.note.create({ title: "Second" })).rejects.toMatchObject({ code: "store_full" });
    return (await attempt("status --json")).stdout;
  };
  isFull = true;
  await expect.poll(statusAfterWrite).toContain('"disk-full"');
  isFull = false;
  await db.kinds.note.create({ title: "Large".repeat(1_000) });
  expect(await run("status --json")).not.toContain('"disk-full"');
});

it("rejects the commands that need a daemon", async () => {
  const { cwd, errorOf } = await startApplication();
  for (const line of ["stop", "server", "reload", "token list", "join TOKEN"])
    expect(await errorOf(line)).toMatchObject({ code: "needs_daemon" });
  writeFileSync(join(cwd, "kinds.json"), JSON.stringify({ tag: { name: { type: "string" } } }));
  for (const line of ["schema set note.title unique", "schema apply kinds.json"])
    expect(await errorOf(line)).toMatchObject({ code: "method_not_allowed" });
});

it("invites a node once the application has called serve, and moves the identity with a backup", async () => {
  const { db, directory, errorOf, run } = await startApplication();
  expect(await errorOf("invite")).toMatchObject({
    code: "replication_not_configured",
    remedy: expect.stringContaining("serve("),
  });
  const origin = `repl://127.0.0.1:${await freePort()}`;
  const { certificate } = await otherCopy.serve(db, { directory, origin });
  const [keys, empty] = [temporaryFolder(), temporaryFolder()];
  const other = await library.openReplica({ storage: library.memoryStorage(), kinds });
  onTestFinished(() => other.close());
  await (await library.serve(other, { directory: keys })).members.join((await run("invite")).trim());
  expect(await other.kinds.note.count()).toBe(1);

  await run("backup copy --with-identity");
  await db.close();
  await run("restore copy --with-identity", empty);
  const restored = await library.sharedReplica({ directory: empty, kinds })();
  onTestFinished(() => restored.close());
  expect(await library.serve(restored, { directory: empty, origin })).toMatchObject({ certificate });
});

it("moves a site to a cold spare while headquarters is unreachable", async () => {
  const area = { type: "string", index: true } as const;
  const options = { kinds: library.defineKinds({ order: { area } }), area: "area" };
  const hq = await library.openReplica({ storage: library.memoryStorage(), ...options });
  onTestFinished(() => hq.close());
  const hqOptions = { directory: temporaryFolder(), origin: `repl://127.0.0.1:${await freePort()}` };
  const hqNode = await library.serve(hq, hqOptions);
  const startShop = async (directory: string) => {
    const db = await library.sharedReplica({ directory, ...options })();
    onTestFinished(() => db.close());
    return { db, ...(await library.serve(db, { directory, memberFile: join(temporaryFolder(), "shop.member") })) };
  };
  const { attempt, run } = await startApplication();
  const [first, spare] = [temporaryFolder(), temporaryFolder()];
  const old = await startShop(first);
  await old.members.join(await hqNode.members.invite({ name: "shop-7", reads: ["shop-7"], writes: ["shop-7"] }));
  await hqNode.close();
  await old.db.kinds.order.create({ area: "shop-7" });
  await run("backup copy --with-identity", first);
  await old.db.close();

  // The application has been tried on the spare, so the spare has an empty database.
  await (await startShop(spare)).db.close();
  expect(await attempt("restore copy --with-identity", spare)).toMatchObject({ exitCode: 0 });
  await (await startShop(spare)).db.kinds.order.create({ area: "shop-7" });
  await library.serve(hq, hqOptions);
  await expect.poll(() => hq.kinds.order.count(), { timeout: 60_000 }).toBe(2);
});

it("says why commands cannot reach an application in a directory that all users can write to", async () => {
  const { db, directory, errorOf, getDb } = await startApplication();
  await db.close();
  chmodSync(directory, 0o777);
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => undefined);
  onTestFinished(() => warn.mockRestore());
  await getDb();
  expect(warn.mock.calls).toEqual([
    [expect.stringContaining("0777"), { type: "ConcordatWarning", code: "admin_unavailable" }],
  ]);
  for (const line of ["backup copy", "status"]) expect((await errorOf(line)).message).toContain("0777");
});

it("writes no backup without the requested identity, if a stopped application keeps its keys elsewhere", async () => {
  const { attempt, cwd, db } = await startApplication();
  await library.serve(db, { directory: temporaryFolder() });
  await db.close();
  expect((await attempt("backup copy --with-identity")).stderr).toContain("contains no identity");
  expect(readdirSync(cwd)).toEqual(["data"]);
});

it("keeps the backups that the web UI asks for in the data directory", async () => {
  const { cwd, directory, getDb } = await startApplication();
  const socketPath = join(directory, "concordat.sock");
  const [response] = await once(request({ socketPath, method: "POST", path: "/v1/admin/backups" }).end(), "response");
  await once(response.resume(), "end");
  await getDb.close();
  await getDb();
  expect(readdirSync(cwd)).toEqual(["data"]);
  expect(readdirSync(join(directory, "backups"))).toHaveLength(1);
});

it("does not mistake an empty directory in place of server.toml for a data directory", async () => {
  const { attempt, cwd } = await startApplication();
  mkdirSync(join(cwd, "server.toml"));
  expect((await attempt("server", "server.toml")).stderr).toContain("Pass the path of a server.toml file");
});

it("maintains the database of a stopped application, and otherwise asks to start the application", async () => {
  const { attempt, getDb, run } = await startApplication();
  await getDb.close();
  for (const line of ["backup copy", "verify", "compact", "restore copy"]) await run(line);
  expect(await run("export")).toContain("First");
  for (const line of ["entry list", "doctor"]) {
    const { stdout, stderr } = await attempt(line);
    expect(stdout + stderr).toMatch(/start the application/i);
    expect(stdout + stderr).not.toMatch(DAEMON_WORDS);
  }
  expect(await (await getDb()).kinds.note.count()).toBe(1);
});

it.each([
  ["running", "data"],
  ["stopped", "--config=data"],
])("serves the web UI for a %s application, given %s", async (state, argument) => {
  const { cwd, getDb } = await startApplication();
  if (state === "stopped") await getDb.close();
  const ui = spawn(process.execPath, [COMMAND, "ui", "--no-open", "--port=0", argument], { cwd });
  const exited = once(ui, "exit");
  const [link] = await Promise.race([once(ui.stdout, "data"), exited]);
  ui.kill();
  await exited;
  expect(String(link)).toMatch(/^http:/);
});
