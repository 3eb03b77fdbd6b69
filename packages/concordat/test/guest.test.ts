// Tests that the built library can share a process with a bundler's output, with other libraries and with itself.
import { execFile } from "node:child_process";
import { readdirSync } from "node:fs";
import { promisify } from "node:util";
import { memoryClientStorage, openClient } from "@concordat/client";
import { describe, expect, it, onTestFinished } from "vitest";
import { DIST, type Library, loadCopy, readLibrary } from "./testing/package-copy.js";
import { temporaryFolder } from "./testing/temporary-folder.js";

const [first, second] = [await loadCopy(), await loadCopy()];
const later = await loadCopy((code) => code.replace(/\bRELEASE = ".*"/, 'RELEASE = "99.0.0"'));

const kinds = first.defineKinds({
  note: { area: { type: "string", index: true }, title: { type: "string", required: true, unique: true } },
});
const rightsOf = () => ({ user: "ann", reads: ["a"], writes: ["a"], kinds: ["note" as const] });

const open = async (library: Library, storage = library.memoryStorage()) => {
  const db = await library.openReplica({ storage, kinds, history: true });
  onTestFinished(() => db.close());
  return db;
};

/** Runs a module in a new process, and returns the JSON that it prints. Its argument is an empty folder. */
const outputOf = async (code: string, folder = temporaryFolder()): Promise<unknown> => {
  const args = ["--input-type=module", "--eval", code, folder];
  return JSON.parse((await promisify(execFile)(process.execPath, args, { cwd: DIST })).stdout);
};

it("contains no expression that a bundler cannot resolve", async () => {
  const unresolvable = /new URL\([^()]*import\.meta\.url|\bimport\((?!"(node:|\.\/|lmdb"))[^)]+\)/g;
  const withoutComments = (code: string): string => code.replace(/^\s*(\/?\*|\/\/).*/gm, "");
  expect((await readLibrary()).flatMap(([, code]) => withoutComments(code).match(unresolvable) ?? [])).toEqual([]);
});

it("changes no global, and leaves no listener behind", async () => {
  const changed = await outputOf(`
    const read = () => new Map([
      ...Reflect.ownKeys(globalThis).map((key) => [String(key), globalThis[key]]),
      ...process.eventNames().map((name) => [String(name), process.listenerCount(name)]),
    ]);
    // Node.js defines some globals only when others are first read.
    read();
    const before = read();
    for (const name of ["archive", "http", "parts", "postgres", "client/index"]) await import("./" + name + ".js");
    const { inspect, lmdbStorage, openReplica, serve } = await import("./index.js");
    const directory = process.argv[1];
    const db = await openReplica({ storage: lmdbStorage(directory) });
    await serve(db, { directory });
    await inspect(db);
    await db.close();
    console.log(JSON.stringify([...read()].filter(([key, value]) => !Object.is(before.get(key), value)).map(([key]) => key).sort()));
  `);
  expect(changed).toEqual(["Symbol(concordat.registry)"]);
});

it("@concordat/identity alone keeps the crypto engine that the application has given PKI.js", async () => {
  const engine = await outputOf(`
    import { randomBytes } from "node:crypto";
    globalThis[process.pid] = { pkijs: { engine: { name: "hardware" } } };
    const { createIdentity } = await import("@concordat/identity");
    createIdentity({ origin: "repl://localhost:8444", nowMs: Date.now(), randomBytes });
    console.log(JSON.stringify(globalThis[process.pid].pkijs.engine.name));
  `);
  expect(engine).toBe("hardware");
});

it("asks for a restart after other code has loaded lmdb again, and keeps the database in service", async () => {
  const folder = temporaryFolder();
  const codes = await outputOf(
    `
    import { createRequire } from "node:module";
    import { lmdbStorage, openReplica } from "./index.js";
    const open = () => openReplica({ storage: lmdbStorage(process.argv[1]) });
    let db = await open();
    const id = await db.create({ kind: "note", title: "One" });
    await db.close();
    db = await open();
    const require = createRequire(import.meta.url);
    for (const file of Object.keys(require.cache)) delete require.cache[file];
    require("lmdb");
    const read = await db.get(id).catch((error) => error);
    await db.close();
    console.log(JSON.stringify([read.code, (await open().catch((error) => error)).code]));
    process.exit();
  `,
    folder,
  );
  expect(codes).toEqual(["storage_unavailable", "storage_unavailable"]);
  expect(await (await open(first, first.lmdbStorage(folder))).kinds.note.count()).toBe(1);
});

describe("another copy of the package", () => {
  it("recognizes errors, without confusing a subclass with its base class", async () => {
    const error = await (await open(first)).kinds.note.create({ title: 1 as never }).catch((thrown: unknown) => thrown);
    class Subclass extends second.ReplicaError {}
    expect([second.ReplicaError, second.StorageError, Subclass].map((type) => error instanceof type)).toEqual([
      true,
      false,
      false,
    ]);
    expect(new Subclass("closed", "") instanceof Subclass).toBe(true);
  });

  it("stores a client's write, and rejects its duplicate", async () => {
    const db = await open(first);
    await db.kinds.note.create({ area: "a", title: "Taken" });
    const route = second.createSync(db, { rightsOf, onWarning: () => undefined });
    const client = await openClient({
      url: "http://localhost/sync",
      user: "ann",
      kinds,
      storage: memoryClientStorage(),
      autoSync: false,
      fetch: (url, init) => route(new Request(url, init)),
    });
    onTestFinished(() => client.close());
    for (const title of ["New", "Taken"]) await client.kinds.note.create({ area: "a", title });
    await client.sync();
    expect([await db.kinds.note.count(), client.status()]).toMatchObject([
      2,
      { unsent: 0, rejected: [{ code: "unique_violation" }] },
    ]);
  });

  it("serves the HTTP API with the right actor and status codes", async () => {
    const db = await open(first);
    const api = second.createApi({ access: "unchecked", replica: db, version: "1" });
    const post = async (): Promise<number> => {
      const body = JSON.stringify({ attributes: { kind: "note", title: "Tea" } });
      const request = new Request("http://localhost/v1/entries", {
        method: "POST",
        headers: { "content-type": "application/json" },
        body,
      });
      first.setActor(request, "user ann");
      return (await api.fetch(request)).status;
    };
    expect([await post(), await post()]).toEqual([201, 409]);
    expect((await db.history({ by: "user ann" })).transactions).toHaveLength(1);
  });
});

describe("another release", () => {
  it("is rejected at once by the functions that need a replica's internals", async () => {
    const [db, directory] = [await open(later), temporaryFolder()];
    const calls = [
      async () => first.createSync(db, { rightsOf }),
      async () => first.createApi({ access: "unchecked", replica: db, version: "1" }),
      () => first.serve(db, { directory }),
      () => first.inspect(db),
    ];
    for (const call of calls)
      await expect(call()).rejects.toMatchObject({
        code: "invalid_argument",
        message: expect.stringContaining("99.0.0"),
      });
    expect(readdirSync(directory)).toEqual([]);
  });

  it("works with this release's kinds, storage, actingAs and connect", async () => {
    const [ours, theirs] = [await open(first), await open(later, first.lmdbStorage(temporaryFolder()))];
    await first.actingAs(theirs, "ann").kinds.note.create({ title: "Tea" });
    first.connect(ours, theirs);
    await ours.waitFor(theirs.token());
    expect(await ours.kinds.note.count()).toBe(1);
  });
});
