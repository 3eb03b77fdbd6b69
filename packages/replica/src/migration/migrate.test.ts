import { type Operation, type Storage, StorageError } from "@concordat/storage";
import { expect, onTestFinished, test, vi } from "vitest";
import { SILENT_LOG } from "../api/ports.js";
import { UNCHECKED_ORIGINS } from "../database/checked-origins.js";
import { Database } from "../database/database.js";
import { ALL_ENTRIES, metaKey, numberBytes } from "../database/key-space.js";
import { KNOWN_SUPPLIERS } from "../database/known-suppliers.js";
import { localNoteOperations, readLocalNotes } from "../database/local-notes.js";
import { FORMAT, FORMAT_VERSION, PURGED_SEQUENCE } from "../database/meta.js";
import { storedEntryLimits } from "../database/rows.js";
import { openUnmaintained, storedSchema } from "../open-replica.js";
import { backupOf, inPieces } from "../testing/backups.js";
import { fillingDisk } from "../testing/filling-disk.js";
import { exposedStorage, rawRows } from "../testing/raw-rows.js";
import {
  createEntries,
  expectSound,
  pullOnce,
  refreshFrom,
  restart,
  type TestNode,
  testNode,
} from "../testing/test-topology.js";
import { invalidateIndexes } from "./invalidate-indexes.js";
import { MIGRATION, migrate } from "./migrate.js";
import type { MigrationStep } from "./migration-step.js";
import { stepOverRows } from "./step-over-rows.js";

const OBSOLETE = metaKey("partner-limits");

/** Turns a current database into one of version 0.1. */
const AGEING: readonly Operation[] = [
  FORMAT.write(3),
  { key: OBSOLETE, value: numberBytes(1) },
  ...[PURGED_SEQUENCE, UNCHECKED_ORIGINS, KNOWN_SUPPLIERS].map((row) => row.write(undefined)),
];

const withDatabase = async <T>(storage: Storage, work: (database: Database) => Promise<T>): Promise<T> => {
  const name = (await storage.open()) as string;
  try {
    return await work((await Database.open(name, await storage.openStore(name), storedEntryLimits())) as Database);
  } finally {
    await storage.close();
  }
};

/** Returns a closed node with an old database, which has pulled three entries from a partner. */
const oldNode = async () => {
  const disk = fillingDisk();
  const room = { diskBytes: 2 ** 30, reusableBytes: 0 };
  const openStore = disk.openStore.bind(disk);
  disk.openStore = async (name) => Object.assign(await openStore(name), { room: async () => room });
  const storage = exposedStorage(disk);
  const attributes = { title: { index: true } };
  const [partner, node] = [await testNode("partner", { attributes }), await testNode("old", { attributes, storage })];
  await refreshFrom(node, partner);
  onTestFinished(async () => void (await Promise.all([partner.replica.close(), node.replica.close()])));
  for (const title of ["a", "b", "c"]) await partner.replica.create({ title });
  await pullOnce(node, partner);
  await node.replica.close();
  await withDatabase(storage, ({ store }) => store.commit({ operations: AGEING }));
  return { disk, node, partner, room, storage };
};

const expectConverted = async (node: TestNode, { store }: Pick<Database, "store">): Promise<void> => {
  expect(await FORMAT.read(store)).toBe(FORMAT_VERSION);
  expect(await store.getMany([MIGRATION.key, OBSOLETE])).toEqual([undefined, undefined]);
  expect(await PURGED_SEQUENCE.read(store)).toBe(0);
  expect(await UNCHECKED_ORIGINS.read(store)).toBeGreaterThan(0);
  expect((await KNOWN_SUPPLIERS.read(store))?.suppliers).toMatchObject([{ state: "presumed" }]);
  expect(node.replica.status().migrationProblem).toBeUndefined();
  await node.replica.create({ title: "a" });
  expect((await node.replica.query({ where: { title: "a" } })).entries).toHaveLength(2);
  await expectSound([node]);
};

test("converts an old database when the replica opens", async () => {
  const { node, storage } = await oldNode();
  await restart(node);
  await expectConverted(node, storage);
});

test("logs the start of a conversion before its first commit, but not that of a retry", async () => {
  const { disk, storage } = await oldNode();
  const log = { ...SILENT_LOG, info: vi.fn() };
  await withDatabase(storage, async (database) => {
    disk.commitsLeft = 0;
    for (const _ of ["first", "retry"]) await expect(migrate(database, { log })).rejects.toThrow("The disk is full.");
  });
  expect(log.info.mock.calls.map(([event]) => event)).toEqual(["migration_started"]);
});

test.for([
  { rows: "purge rows", title: "a", count: 5_000, hasCombined: false },
  { rows: "rebuilt indexes", title: "a".repeat(100), count: 1_200, hasCombined: true },
])("does not start without disk space for the $rows", async ({ count, hasCombined, title }) => {
  const { node, room, storage } = await oldNode();
  await restart(node);
  await createEntries(node, count, title);
  await node.replica.close();
  await withDatabase(storage, async (database) => {
    await database.store.commit({ operations: AGEING });
    database.hasCombined = hasCombined;
    // One MiB always stays free. The rest suffices for the metadata, and for the purge rows of 1,200 entries.
    room.diskBytes = 2 ** 20 + 170_000;
    await expect(migrate(database, { log: SILENT_LOG })).rejects.toMatchObject({ code: "store_full" });
    expect(await FORMAT.read(database.store)).toBe(3);
  });
});

test("converts the rows of an old backup", async () => {
  const { node, room } = await oldNode();
  room.diskBytes = 0;
  await restart(node);
  const backup = await backupOf(node);
  const storage = exposedStorage();
  const restored = await testNode("restored", { storage, attributes: node.options.attributes ?? {} });
  onTestFinished(() => restored.replica.close());
  expect(await restored.replica.restore({ backup: inPieces(backup) })).toMatchObject({ kind: "restored" });
  await expectConverted(restored, storage);
});

test("a tool that does not ask for the conversion changes no row, even with another schema", async () => {
  const { storage } = await oldNode();
  const readRows = () => withDatabase(storage, ({ store }) => rawRows(store));
  const before = await readRows();
  const replica = await openUnmaintained({ storage, attributes: { title: { ordered: true } }, rules: "domain" });
  expect(replica.status().totals.liveEntries).toBe(3);
  await expect(replica.create({ title: "d" })).rejects.toMatchObject({ code: "read_only" });
  await replica.close();
  expect(await readRows()).toEqual(before);

  await (await openUnmaintained({ storage }, { converts: true })).close();
  expect(await withDatabase(storage, ({ store }) => FORMAT.read(store))).toBe(FORMAT_VERSION);
});

test("names only the storage's disk space if the storage needs more than the steps", async () => {
  const { storage } = await oldNode();
  const full = new StorageError("store_full", "Not enough disk space: the copy needs 900 MiB.");
  const steps = [{ name: "one", run: () => Promise.reject(full) }];
  const migrated = withDatabase(storage, (database) =>
    migrate(database, { log: SILENT_LOG, migrations: [{ format: 6, steps }] }),
  );
  await expect(migrated).rejects.toThrow(`before it accepts writes. ${full.message}`);
});

test("without disk space, changes nothing, serves reads, and converts once there is space", async () => {
  const { node, partner, room, storage } = await oldNode();
  const before = await withDatabase(storage, ({ store }) => rawRows(store));
  room.diskBytes = 0;
  await restart(node);
  await restart(node);
  const problem = { code: "store_full", message: expect.stringMatching(/Free up at least [\d.]+ MiB/) };
  expect(node.replica.status().migrationProblem).toEqual(problem.message);
  expect((await node.replica.query({ where: { title: "a" } })).entries).toHaveLength(1);
  await expect(node.replica.create({ title: "d" })).rejects.toMatchObject(problem);
  await expect(node.replica.compact()).rejects.toMatchObject(problem);
  await partner.replica.create({ title: "e" });
  await expect(pullOnce(node, partner)).rejects.toMatchObject(problem);
  expect(await rawRows(storage.store)).toEqual(before);

  room.diskBytes = 2 ** 30;
  await vi.waitFor(() => {
    node.clock.advance(60_000);
    expect(node.replica.status().migrationProblem).toBeUndefined();
  });
  await expectConverted(node, storage);
});

test("resumes after an interruption at any commit, and has the new format from its first commit", async () => {
  for (let commits = 1, isInterrupted = true; isInterrupted; commits += 1) {
    const { disk, node, storage } = await oldNode();
    disk.commitsLeft = commits;
    await restart(node);
    isInterrupted = node.replica.status().migrationProblem !== undefined;
    expect(await FORMAT.read(storage.store)).toBe(FORMAT_VERSION);
    expect(isInterrupted || commits > 5).toBe(true);
    await node.replica.close();
    disk.commitsLeft = Number.POSITIVE_INFINITY;
    await restart(node);
    await expectConverted(node, storage);
  }
});

test("an interrupted step repeats only its last page, and the steps before it do not run again", async () => {
  const { node, storage } = await oldNode();
  await restart(node);
  await createEntries(node, 600);
  await node.replica.close();
  await withDatabase(storage, ({ store }) => store.commit({ operations: AGEING }));
  const pages: number[] = [];
  const first = vi.fn(async () => undefined);
  const scan: MigrationStep["run"] = (database, context) =>
    stepOverRows(database, context, ALL_ENTRIES, async (rows) => {
      if (pages.push(rows.length) === 2) throw new StorageError("store_io", "Interrupted.");
    });
  const steps = [
    { name: "first", run: first },
    { name: "scan", run: scan },
  ];
  const run = () =>
    withDatabase(storage, (database) => migrate(database, { log: SILENT_LOG, migrations: [{ format: 6, steps }] }));
  await expect(run()).rejects.toMatchObject({ code: "store_io" });
  await run();
  await run();
  expect(pages).toEqual([256, 256, 256, 91]);
  expect(first).toHaveBeenCalledOnce();
});

test.for([
  { stored: "format 4", format: 4, step: undefined, expected: ["a", "b", "c"] },
  { stored: "format 5", format: 5, step: undefined, expected: ["c"] },
  { stored: "an interrupted conversion to format 5", format: 5, step: "b", expected: ["b", "c"] },
  { stored: "an interrupted conversion to format 6", format: 6, step: "b", expected: ["b", "c"] },
])("runs only the steps that $stored lacks", async ({ expected, format, step }) => {
  const { storage } = await oldNode();
  const ran: string[] = [];
  const named = (name: string): MigrationStep => ({ name, run: async () => void ran.push(name) });
  const migrations = [
    { format: 5, steps: [named("a"), named("b")] },
    { format: 6, steps: [named("c")] },
  ];
  await withDatabase(storage, async (database) => {
    await database.store.commit({ operations: [FORMAT.write(format), MIGRATION.write(step ? { step } : undefined)] });
    await migrate(database, { log: SILENT_LOG, migrations });
    expect(await FORMAT.read(database.store)).toBe(FORMAT_VERSION);
  });
  expect(ran).toEqual(expected);
});

test("removes the notes of earlier imports, except for their summaries, and keeps all other notes", async () => {
  const { node, storage } = await oldNode();
  const id = "0190f6e4-7d2a-7c3e-9f00-3a5b8c1d2e4f";
  const kept = {
    [`import ${id}`]: `{"id":"${id}","isComplete":false}`,
    [`repeated ${id}`]: "1",
    [`bridge ${id}`]: "owner",
  };
  const obsolete = [
    id,
    "form 1",
    `wrote ${id} 1`,
    `reverted ${id} 1`,
    `undoing ${id}`,
    "keyed a",
    "keyless a",
    "reading a b",
    "unchanged exports",
  ];
  const notes = new Map([...Object.entries(kept), ...obsolete.map((name) => [name, "secret"] as const)]);
  notes.set(`import ${id}`, JSON.stringify({ id, line: 5, isComplete: false, print: "abc" }));
  await withDatabase(storage, ({ store }) =>
    store.commit({ operations: [FORMAT.write(5), ...localNoteOperations(notes)] }),
  );
  await restart(node);
  expect(await readLocalNotes(storage.store, Object.keys(kept))).toEqual(Object.values(kept));
  expect(await readLocalNotes(storage.store, obsolete)).toEqual(obsolete.map(() => undefined));
});

test("checks the space for all steps before it runs the first", async () => {
  const { room, storage } = await oldNode();
  const run = vi.fn(async () => undefined);
  const steps = ["one", "two"].map((name) => ({ name, run, estimateBytes: () => 0.6 * room.diskBytes }));
  const migrated = withDatabase(storage, (database) =>
    migrate(database, { log: SILENT_LOG, migrations: [{ format: 6, steps }] }),
  );
  await expect(migrated).rejects.toMatchObject({ code: "store_full" });
  expect(run).not.toHaveBeenCalled();
});

test("invalidated indexes are rebuilt, and the stored schema stays readable", async () => {
  const { node, storage } = await oldNode();
  const schema = await storedSchema(storage);
  await withDatabase(storage, async (database) => {
    const operations = (await rawRows(database.store)).i.map(({ key }) => ({ key, value: undefined }));
    expect(operations).not.toEqual([]);
    await database.store.commit({ operations });
    await invalidateIndexes(database);
  });
  expect(await storedSchema(storage)).toEqual(schema);
  await restart(node);
  await expectConverted(node, storage);
});
