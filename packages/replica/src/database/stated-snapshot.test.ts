import { NO_LINEAGE, type ServerUuid } from "@concordat/crdt";
import { DEFAULT_LIMITS } from "@concordat/protocol";
import { memoryStorage, type Store } from "@concordat/storage";
import { expect, it } from "vitest";
import { systemRandom } from "../runtime/system-ports.js";
import { CommitBuilder } from "./commit-builder.js";
import { Database } from "./database.js";
import { identityOperations } from "./meta.js";
import { readHead } from "./snapshot-reads.js";
import { takeStatedSnapshot } from "./stated-snapshot.js";
import { readStoredRuv } from "./stored-ruv.js";

const SERVER = "00000000-0000-4000-8000-00000000000a" as ServerUuid;

/**
 * A store with two hooks. `before` runs just before each snapshot is taken. `after` runs when a commit has been stored,
 * but its promise has not resolved yet.
 */
class HookedStore implements Store {
  readonly supports;
  before: () => Promise<void> = async () => {};
  after: () => Promise<void> = async () => {};

  constructor(private readonly inner: Store) {
    this.supports = inner.supports;
  }

  getMany: Store["getMany"] = (keys) => this.inner.getMany(keys);
  close: Store["close"] = () => this.inner.close();
  snapshot: Store["snapshot"] = async () => {
    await this.before();
    return this.inner.snapshot();
  };
  commit: Store["commit"] = async (batch) => {
    await this.inner.commit(batch);
    await this.after();
  };
}

const open = async () => {
  const storage = memoryStorage();
  await storage.open();
  const store = new HookedStore(await storage.openStore("one"));
  const identity = {
    domainUuid: SERVER,
    serverUuid: SERVER,
    refreshFrom: undefined,
  } as unknown as Database["identity"];
  const database = new Database("one", store, identity, DEFAULT_LIMITS, systemRandom);
  await new CommitBuilder(database).commit(identityOperations(identity));
  const commitAt = (seen: number): Promise<void> => {
    const builder = new CommitBuilder(database);
    builder.beginFeed();
    builder.setRow(SERVER, { seen, purged: 0, lineage: NO_LINEAGE });
    return builder.commit();
  };
  return { database, store, commitAt };
};

/** Asserts that the version vector and head returned with a snapshot match the stored values. */
const expectTrue = async (database: Database, seen: number): Promise<void> => {
  const { snapshot, ruv, head } = await takeStatedSnapshot(database);
  const stored = await readStoredRuv(snapshot);
  expect([...ruv]).toEqual([...stored.ruv]);
  expect(head).toEqual(await readHead(snapshot));
  expect(ruv.get(SERVER)?.seen).toBe(seen);
  await snapshot.close();
};

it("the version vector is read from memory when no commit is in progress", async () => {
  const { database, commitAt } = await open();
  await commitAt(1);
  await expectTrue(database, 1);
  await commitAt(2);
  await expectTrue(database, 2);
});

it("the version vector matches the snapshot even if a commit happens while the snapshot is being taken", async () => {
  const { database, store, commitAt } = await open();
  await commitAt(1);
  store.before = () => commitAt(2);
  await expectTrue(database, 2);
});

it("the snapshot includes a commit that has been written but whose promise has not resolved yet", async () => {
  const { database, store, commitAt } = await open();
  await commitAt(1);
  store.after = () => expectTrue(database, 2);
  await commitAt(2);
});

it("after a failed commit, the version vector is read from the snapshot", async () => {
  const { database, store, commitAt } = await open();
  await commitAt(1);
  store.after = () => Promise.reject(new Error("the disk went away"));
  await expect(commitAt(2)).rejects.toThrow("went away");
  await expectTrue(database, 2);
});
