import {
  type AttributeState,
  type ChangeId,
  deletedEntry,
  type EntryState,
  type LiveEntry,
  mergeRegisters,
  type NamedKind,
  newestChangesByServer,
  type RegisterState,
  type ServerUuid,
  type Uuid,
  type Value,
  writtenRegister,
} from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import { memoryStorage } from "@concordat/storage";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { outcomeOf } from "../api/failed-outcome.js";
import { REMOVE, restoreStorage } from "../index.js";
import { claimOf, dialLiar, LIAR } from "../testing/lying-partner.js";
import {
  closeAll,
  expectConverged,
  expectSound,
  heal,
  pullOnce,
  refreshFrom,
  type TestNode,
  testNode,
} from "../testing/test-topology.js";

const MAX: NamedKind = "example.com/max";
const OTHER = "33333333-3333-4333-8333-333333333333" as ServerUuid;
const uuid = "22222222-2222-4222-8222-222222222222" as Uuid;
const DAY_MS = 86_400_000;

/**
 * Two nodes in one domain that do not support the merge type. A simulated third node supports the type, and sends its
 * changes to `near`.
 */
let near: TestNode;
let far: TestNode;

beforeEach(async () => {
  near = await testNode("near");
  far = await testNode("far");
  await refreshFrom(far, near);
});

afterEach(async () => {
  await heal([near, far]);
  await expectConverged([near, far]);
  await closeAll([near, far]);
});

/** Returns a change ID that is earlier than all writes by the test nodes. */
const at = (offset: number, server = LIAR): ChangeId => ({ ts: 1_600_000_000_000_000 + offset, server });
const version = (changeId: ChangeId, value: Value | undefined, over?: RegisterState): RegisterState =>
  writtenRegister(over, changeId, value === undefined ? undefined : encodeValue(value));
const high = (register: RegisterState): AttributeState => ({ named: new Map([[MAX, register]]) });
const entryOf = (attributes: Record<string, AttributeState>, createdAt = at(0)): LiveEntry => ({
  kind: "live",
  uuid,
  createdAt,
  conflictOf: undefined,
  attributes: new Map(Object.entries(attributes)),
});

/** Applies `states` on `near`, as if a supplier had sent them. */
const supply = async (...states: readonly EntryState[]): Promise<void> => {
  const servers = [LIAR, OTHER, near.replica.serverUuid, far.replica.serverUuid];
  near.clock.advance(1);
  const rows = [LIAR, OTHER].map((server) =>
    claimOf(server, Math.max(1, ...states.map((state) => newestChangesByServer(state).get(server) ?? 0))),
  );
  await outcomeOf(near.replica.pullFrom(dialLiar(near, { states, begin: { servers, rows } })));
};

/** Returns a register with two concurrent versions. */
const apart = (): RegisterState => mergeRegisters(version(at(1), 9), version(at(2, OTHER), { a: [1, 2.5] }));

const shown = async ({ replica }: TestNode, id = uuid) => {
  const entry = await replica.get(id);
  return entry && { attributes: entry.attributes, unread: entry.unread };
};

describe("an attribute of an unknown merge type", () => {
  test("an attribute of an unknown merge type is reported as unreadable, and replicates unchanged", async () => {
    await supply(entryOf({ high: high(apart()), title: { register: version(at(1), "x") } }));
    await pullOnce(far, near);
    const expected = {
      attributes: { title: "x" },
      unread: { high: { merge: MAX, versions: [{ a: [1, 2.5] }, 9] } },
    };
    for (const node of [near, far]) expect(await shown(node)).toEqual(expected);
    expect(await far.replica.digest()).toEqual(await near.replica.digest());
  });

  test("concurrent versions of an unknown merge type are not listed as a conflict", async () => {
    await supply(entryOf({ high: high(apart()) }));
    expect((await near.replica.conflicts()).conflicts).toEqual([]);
  });

  test("a replicated value of an unknown merge type replaces only the values that its writer had seen", async () => {
    const before = apart();
    await supply(entryOf({ high: high(before) }));
    await pullOnce(far, near);
    const { version: old } = (await far.replica.get(uuid)) ?? {};
    await supply(entryOf({ high: high(version(at(3), 10, version(at(1), 9))) }));
    expect((await shown(near))?.unread).toEqual({ high: { merge: MAX, versions: [10, { a: [1, 2.5] }] } });
    await supply(entryOf({ high: high(version(at(4), 11, mergeRegisters(before, version(at(3), 10)))) }));
    await pullOnce(far, near);
    expect((await shown(far))?.unread).toEqual({ high: { merge: MAX, versions: [11] } });
    expect((await far.replica.get(uuid))?.version).not.toBe(old);
  });

  test("refreshes and backups include attributes of an unknown merge type", async () => {
    await supply(entryOf({ high: high(apart()) }));
    const copy = await testNode("copy");
    await refreshFrom(copy, near);
    const storage = memoryStorage();
    await restoreStorage({ storage, backup: near.replica.backup() });
    const restored = await testNode("restored", { storage });
    for (const node of [copy, restored]) expect(await shown(node)).toEqual(await shown(near));
    await expectSound([copy, restored]);
    await closeAll([copy, restored]);
  });

  test("a removed attribute of an unknown merge type is absent, and the purge keeps its removal", async () => {
    await supply(entryOf({ high: high(version(at(2), undefined, version(at(1), 9))) }));
    expect(await shown(near)).toEqual({ attributes: {}, unread: {} });
    await pullOnce(far, near);
    for (const node of [near, far]) {
      node.clock.advance(8 * DAY_MS);
      expect(await node.replica.purge()).toMatchObject({ kind: "purged", entries: 0 });
    }
  });

  test("a value of an unknown merge type satisfies a required attribute", async () => {
    await near.replica.setSchema({ high: { required: true } });
    await supply(entryOf({ high: high(apart()) }));
    expect((await near.replica.conflicts()).conflicts).toEqual([]);
    await supply(entryOf({ high: high(version(at(9), undefined, apart())) }));
    expect((await near.replica.conflicts()).conflicts).toMatchObject([{ kind: "invalid" }]);
  });
});

describe("a write to an attribute of an unknown merge type", () => {
  beforeEach(() => supply(entryOf({ high: high(apart()), title: { register: version(at(1), "x") } })));

  const unread = { high: { merge: MAX, versions: [{ a: [1, 2.5] }, 9] } };

  test("rejects a write to an attribute of an unknown merge type, but allows writes to other attributes", async () => {
    for (const value of [10, { add: [10] }, { increment: 1 }]) {
      await expect(near.replica.modify(uuid, { high: value })).rejects.toMatchObject({
        code: value === 10 ? "unknown_merge_kind" : "invalid_change",
      });
    }
    const put = near.replica.transact((tx) => tx.put(uuid, { high: 10 }));
    await expect(put).rejects.toMatchObject({ code: "unknown_merge_kind", message: expect.stringContaining(MAX) });
    await near.replica.modify(uuid, { title: "y" });
    expect(await shown(near)).toEqual({ attributes: { title: "y" }, unread });
  });

  test("put preserves an omitted attribute whose merge type is unknown, because the writer could not read it", async () => {
    await near.replica.transact((tx) => tx.put(uuid, { body: "new" }));
    expect(await shown(near)).toEqual({ attributes: { body: "new" }, unread });
  });

  test("an attribute of an unknown merge type can be removed, and then written with another type", async () => {
    await near.replica.modify(uuid, { high: REMOVE });
    expect(await shown(near)).toEqual({ attributes: { title: "x" }, unread: {} });
    await near.replica.modify(uuid, { high: 10 });
    await pullOnce(far, near);
    expect(await shown(far)).toEqual({ attributes: { title: "x", high: 10 }, unread: {} });
  });

  test("removing an attribute of an unknown merge type keeps concurrently written versions", async () => {
    await near.replica.modify(uuid, { high: REMOVE });
    await supply(entryOf({ high: high(version(at(9, OTHER), 12, version(at(2, OTHER), { a: [1, 2.5] }))) }));
    expect((await shown(near))?.unread).toEqual({ high: { merge: MAX, versions: [12] } });
  });
});

describe("resolving a conflict in an entry with an unknown merge type", () => {
  const lost = async (register: RegisterState): Promise<string> => {
    const entry = entryOf({ title: { register: version(at(0), "x") } });
    await supply(deletedEntry(entry, at(1, OTHER)), { ...entry, attributes: new Map([["high", high(register)]]) });
    const { conflicts } = await near.replica.conflicts();
    expect(conflicts).toMatchObject([{ kind: "deletion" }]);
    return conflicts[0]?.id ?? "";
  };

  test("resolving a conflict restores a single unreadable version unchanged", async () => {
    const id = await lost(version(at(2), { a: [1, 2.5] }));
    expect((await near.replica.conflict(id))?.losers).toMatchObject([
      { attributes: { title: "x" }, unread: { high: { merge: MAX, versions: [{ a: [1, 2.5] }] } } },
    ]);
    const { result } = await near.replica.resolveConflict(id, { action: "restore" });
    expect(await shown(near, result)).toEqual({
      attributes: { title: "x" },
      unread: { high: { merge: MAX, versions: [{ a: [1, 2.5] }] } },
    });
  });

  test("resolving a conflict restores concurrent versions of an unknown merge type without merging them", async () => {
    const id = await lost(mergeRegisters(version(at(2), 1), version(at(3, OTHER), 2)));
    const { result } = await near.replica.resolveConflict(id, { action: "restore" });
    expect(await shown(near, result)).toEqual({
      attributes: { title: "x" },
      unread: { high: { merge: MAX, versions: [2, 1] } },
    });
    expect((await near.replica.conflicts()).conflicts).toEqual([]);
  });
});
