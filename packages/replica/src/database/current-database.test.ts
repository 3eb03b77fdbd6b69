import { memoryStorage, type Storage } from "@concordat/storage";
import { beforeEach, describe, expect, test } from "vitest";
import { outcomeOf } from "../api/failed-outcome.js";
import type { Replica } from "../api/replica.js";
import { hasReplica, openReplica } from "../open-replica.js";
import { restoreStorage } from "../restore-storage.js";

/** Wraps a storage so that it appears to have lost the name of its current database. */
const forgetful = (inner: Storage): Storage => {
  let isForgotten = true;
  return {
    open: async () => {
      const current = await inner.open();
      return isForgotten ? undefined : current;
    },
    makeCurrent: async (name) => {
      await inner.makeCurrent(name);
      isForgotten = false;
    },
    names: () => inner.names(),
    openStore: (name) => inner.openStore(name),
    drop: (name) => inner.drop(name),
    close: () => inner.close(),
  };
};

const titlesIn = async (replica: Replica): Promise<unknown[]> => {
  const titles: unknown[] = [];
  for await (const { attributes } of replica.entries()) titles.push(attributes.title);
  return titles;
};

const backupOf = async (replica: Replica): Promise<Uint8Array[]> => {
  const pieces: Uint8Array[] = [];
  for await (const piece of replica.backup()) pieces.push(piece.slice());
  return pieces;
};

async function* inPieces(pieces: readonly Uint8Array[]): AsyncGenerator<Uint8Array> {
  yield* pieces;
}

describe("storage with no pointer to the current database", () => {
  let storage: Storage;
  let backup: Uint8Array[];

  beforeEach(async () => {
    storage = memoryStorage();
    const replica = await openReplica({ storage });
    await replica.create({ title: "first" });
    backup = await backupOf(replica);
    await replica.create({ title: "later" });
    await replica.close();
  });

  test("opens the only non-empty database if no database is marked as current", async () => {
    const lost = forgetful(storage);
    expect(await hasReplica(lost)).toBe(true);
    const replica = await openReplica({ storage: lost });
    expect(await titlesIn(replica)).toEqual(expect.arrayContaining(["first", "later"]));
    await replica.close();
    const [name] = await namesIn(storage);
    expect(await storage.open()).toBe(name);
    await storage.close();
  });

  test("creates a new database if no database is marked as current and all are empty", async () => {
    const empty = memoryStorage();
    await (await openReplica({ storage: empty })).close();
    expect(await hasReplica(forgetful(empty))).toBe(false);
    await (await openReplica({ storage: forgetful(empty) })).close();
    expect(await namesIn(empty)).toHaveLength(2);
  });

  test("open and restore fail without deleting anything if several databases contain data and none is current", async () => {
    const restored = await restoreStorage({ storage, backup: inPieces(backup), discardLocalChanges: true });
    expect(restored.kind).toBe("restored");
    const names = await namesIn(storage);
    expect(names).toHaveLength(2);
    const refusal = { code: "current_unknown", message: expect.stringContaining(`${names[0]} (entries: 2)`) };
    await expect(openReplica({ storage: forgetful(storage) })).rejects.toMatchObject(refusal);
    await expect(hasReplica(forgetful(storage))).rejects.toMatchObject(refusal);
    const restoring = restoreStorage({
      storage: forgetful(storage),
      backup: inPieces(backup),
      discardLocalChanges: true,
    });
    await expect(restoring).rejects.toMatchObject(refusal);
    expect(await namesIn(storage)).toEqual(names);
  });

  test("a backup can be restored into a storage in which no database is marked as current", async () => {
    const outcome = await outcomeOf(restoreStorage({ storage: forgetful(storage), backup: inPieces(backup) }));
    expect(outcome).toMatchObject({ kind: "would-discard", entries: 1 });
  });
});

const namesIn = async (storage: Storage): Promise<readonly string[]> => {
  await storage.open();
  const names = await storage.names();
  await storage.close();
  return names;
};
