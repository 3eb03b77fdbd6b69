// Rebuilds the machine of an application that stores its data in PostgreSQL, as the guide on PostgreSQL describes.
import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type * as Postgres from "@concordat/concordat/postgres";
import { startPostgres } from "@concordat/storage-postgres/testing";
import { afterAll, describe, expect, it, onTestFinished } from "vitest";
import { runCommand } from "../testing/command.js";
import { freePort } from "../testing/free-port.js";
import { concordat, importDependency } from "./order-database.js";

const { postgresStorage }: typeof Postgres = await importDependency("concordat/postgres");
const { memoryStorage, openReplica, serve, sharedReplica } = concordat;

const server = await startPostgres({ fsync: false });
afterAll(() => server?.stop());

const kinds = { note: { text: { type: "string" } } } as const;
const isLmdbFile = (name: string): boolean => /^(CURRENT$|db-)/.test(name);
let schemaCount = 0;

const newDatabase = (): string => {
  schemaCount += 1;
  return `${server?.url}?schema=application_${schemaCount}`;
};

/** Starts a member of a cluster, backs it up with one note, adds another note, and loses the machine. */
const loseMachine = async () => {
  const cwd = await mkdtemp(join(tmpdir(), "concordat-application-"));
  onTestFinished(() => rm(cwd, { recursive: true, maxRetries: 3 }));
  const [directory, origin] = [join(cwd, "data"), `repl://127.0.0.1:${await freePort()}`];
  const start = async (url: string) => {
    const getDb = sharedReplica({ directory, kinds, storage: () => postgresStorage(url) });
    onTestFinished(getDb.close);
    const db = await getDb();
    return { db, ...(await serve(db, { directory, origin, memberFile: join(cwd, "node.member") })) };
  };
  const run = (...args: string[]) => runCommand([...args, "-c", directory], { cwd });
  const [url, backup] = [newDatabase(), join(cwd, "backup")];
  const { certificate, db, members } = await start(url);
  const other = await openReplica({ storage: memoryStorage(), kinds });
  await (await serve(other, { directory: join(cwd, "other") })).members.join(await members.invite());
  await other.close();
  await db.kinds.note.create({ text: "Before the backup" });
  expect(await run("backup", backup, "--with-identity")).toMatchObject({ exitCode: 0 });
  await db.kinds.note.create({ text: "After the backup" });
  await db.close();
  await rm(directory, { recursive: true });

  const expectMember = async (at: string, noteCount: number): Promise<void> => {
    const rebuilt = await start(at);
    expect([await rebuilt.db.kinds.note.count(), rebuilt.certificate]).toEqual([noteCount, certificate]);
  };
  const restore = (...options: string[]) => run("restore", backup, ...options);
  return { directory, expectMember, restore, run, url };
};

describe.runIf(server)("an application on PostgreSQL", () => {
  it("is rebuilt with one command if its database is lost too", async () => {
    const { directory, expectMember, restore, run } = await loseMachine();
    const url = newDatabase();
    const restored = await restore("--with-identity", "--postgres", url);
    expect(restored).toMatchObject({ exitCode: 0, stderr: expect.stringContaining("Wrote the PostgreSQL database.") });
    expect((await readdir(directory)).filter(isLmdbFile)).toEqual([]);
    expect((await run("backup", "second")).stderr).toContain("start the application");
    await expectMember(url, 1);
    expect(JSON.parse((await restore("--postgres", url, "--json")).stderr).error.code).toBe("daemon_already_running");
  });

  it("is told how to continue after a restore into LMDB", async () => {
    const { expectMember, restore } = await loseMachine();
    expect((await restore("--with-identity")).stderr).toMatch(/Wrote the LMDB database.*--postgres URL/);
    const url = newDatabase();
    expect((await restore("--postgres", url)).stderr).toContain("also has an LMDB database");
    await expectMember(url, 1);
  });

  it("keeps a database that has survived its machine", async () => {
    const { directory, expectMember, restore, url } = await loseMachine();
    expect(await restore("--with-identity")).toMatchObject({ exitCode: 0 });
    for (const name of (await readdir(directory)).filter(isLmdbFile))
      await rm(join(directory, name), { recursive: true });
    await expectMember(url, 2);
  });

  it("restores no identity if the URL is empty, or its server cannot be reached", async () => {
    const { directory, restore } = await loseMachine();
    expect(await restore("--with-identity", "--postgres", "")).toMatchObject({ exitCode: 2 });
    const failed = await restore(
      "--with-identity",
      "--postgres",
      `postgres://a:secret@127.0.0.1:${await freePort()}/a`,
    );
    expect(failed).toMatchObject({ exitCode: 1, stderr: expect.not.stringContaining("secret") });
    expect(await readdir(directory).catch(() => [])).toEqual([]);
  });
});
