import { asConflict, randomUuid, type Uuid, uuidToBytes } from "@concordat/crdt";
import { DEFAULT_LIMITS, decodeEntry, encodeEntry } from "@concordat/protocol";
import { faultyStorage, memoryStorage, type Operation, type Row } from "@concordat/storage";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import {
  entryKey,
  feedKey,
  metaKey,
  numberBytes,
  numberOfKey,
  quietKey,
  writeNumber,
} from "../../database/key-space.js";
import { NOT_IN_FEED, ruvRowBytes, ruvRowOf, storedEntryOf } from "../../database/rows.js";
import { openReplica } from "../../index.js";
import {
  changed,
  type ExposedStorage,
  exposedStorage,
  pick,
  type RawRows,
  rawRows,
  removed,
} from "../../testing/raw-rows.js";
import {
  createEntries,
  expectSound,
  pullOnce,
  refreshFrom,
  restart,
  type TestNode,
  testNode,
} from "../../testing/test-topology.js";

let storage: ExposedStorage;
let node: TestNode;

/** Sets up entries and a tombstone from two servers, a cursor, and the node's own version vector row. */
beforeEach(async () => {
  const other = await testNode("other");
  await createEntries(other, 3, "other's");
  storage = exposedStorage();
  node = await testNode("a", { storage });
  await refreshFrom(node, other);
  await createEntries(other, 1, "pulled");
  await pullOnce(node, other);
  const [gone] = await createEntries(node, 4);
  await node.replica.delete(gone as Uuid);
  await other.replica.close();
  await expectSound([node]);
});

afterEach(async () => {
  await node.replica.close();
});

const isCopied = ({ value }: Row): boolean => storedEntryOf(value).sequence === NOT_IN_FEED;

const hasChanged = (row: Row): boolean => !isCopied(row);

type Damage = (rows: RawRows) => readonly Operation[];

const inflict = async (damage: Damage): Promise<void> =>
  storage.store.commit({ operations: damage(await rawRows(storage.store)) });

/** Returns the row of the newest server, which is this node. */
const ownRow = ({ r }: RawRows) => pick(r, -1);

const ownRowAt = (rows: RawRows, at: (seen: number) => number): Operation => {
  const { server, row } = ruvRowOf(ownRow(rows).value);
  const seen = at(row.seen);
  return { key: ownRow(rows).key, value: ruvRowBytes(server, { ...row, seen, lineage: { ...row.lineage, at: seen } }) };
};

const found: readonly (readonly [name: string, problem: RegExp, damage: Damage])[] = [
  [
    "a missing entry",
    /feed key space refers to entry \S+, which does not match/,
    ({ e }) => [removed(pick(e.filter(hasChanged)))],
  ],
  [
    "a missing entry without a feed row",
    /found \d+ entries, 1 tombstones/,
    ({ e }) => [removed(pick(e.filter(isCopied)))],
  ],
  ["a missing feed row", /feed row of entry \S+ is missing/, ({ f }) => [removed(pick(f))]],
  [
    "a feed row for the wrong entry",
    /feed row of entry \S+ is missing/,
    ({ f }) => [{ ...pick(f), value: pick(f, 1).value }],
  ],
  [
    "a quiet row without the entry's last change",
    /does not lead to the last change/,
    ({ f }) => [{ key: quietKey(numberOfKey(pick(f, -1).key)), value: numberBytes(1) }],
  ],
  ["a quiet row that is left over", /keep an entry at a feed number/, ({ f }) => [{ ...pick(f), key: quietKey(1) }]],
  ["a malformed feed row", /Malformed feed row/, ({ f }) => [{ ...pick(f), value: new Uint8Array(3) }]],
  [
    "two feed rows for one entry",
    /feed key space refers to entry/,
    ({ f }) => [{ key: feedKey(99), value: pick(f).value }],
  ],
  ["a feed beyond the newest commit", /is beyond the newest commit/, ({ c }) => [removed(pick(c, -1))]],
  ["a truncated record", /cannot be decoded/, ({ e }) => [{ ...pick(e), value: pick(e).value.slice(0, -2) }]],
  ["a malformed entry value", /Malformed entry row/, ({ e }) => [{ ...pick(e), value: new Uint8Array(2) }]],
  ["a malformed entry key", /Malformed entry row/, ({ e }) => [{ ...pick(e), key: pick(e).key.slice(0, 9) }]],
  [
    "a corrupted byte in a value",
    /totals|cannot be decoded/,
    ({ e }) => [changed(pick(e), (value) => value.fill(0xff, -1))],
  ],
  [
    "a record under the wrong UUID",
    /contains the record of another entry/,
    ({ e }) => {
      const uuid = randomUuid<Uuid>(new Uint8Array(16).fill(7));
      const { sequence } = storedEntryOf(pick(e).value);
      return [
        removed(pick(e)),
        { key: entryKey(uuid), value: pick(e).value },
        { key: feedKey(sequence), value: uuidToBytes(uuid) },
      ];
    },
  ],
  [
    "a later creation that is not under its derived UUID",
    /is marked as a later creation of/,
    ({ e, r }) => {
      const stored = storedEntryOf(pick(e).value);
      const servers = r.map(({ value }) => ruvRowOf(value).server);
      const state = decodeEntry(stored.record, servers, DEFAULT_LIMITS);
      const marked = { ...asConflict(state), uuid: state.uuid };
      const record = encodeEntry(marked, (server) => servers.indexOf(server));
      return [{ ...pick(e), value: Buffer.concat([numberBytes(stored.sequence), record]) }];
    },
  ],
  ["a missing server row", /Row 0 of the version vector is missing/, ({ r }) => [removed(pick(r))]],
  ["a missing last server row", /cannot be decoded/, (rows) => [removed(ownRow(rows))]],
  ["a truncated server row", /Row 0 of the version/, ({ r }) => [{ ...pick(r), value: pick(r).value.slice(1) }]],
  ["a duplicate server", /lists a server twice/, ({ r }) => [{ ...pick(r), value: pick(r, 1).value }]],
  [
    "a version vector ahead of the clock",
    /covers this server up to .* the stored clock/,
    (rows) => [ownRowAt(rows, (at) => at + 1e9)],
  ],
  [
    "a version vector behind the node's own changes",
    /one of its changes is at/,
    (rows) => [ownRowAt(rows, (at) => at - 1)],
  ],
  [
    "a lineage with the wrong end",
    /lineage of this server ends at 1,/,
    (rows) => {
      const { server, row } = ruvRowOf(ownRow(rows).value);
      return [{ ...ownRow(rows), value: ruvRowBytes(server, { ...row, lineage: { ...row.lineage, at: 1 } }) }];
    },
  ],
  ["a clock that went back", /stored clock \(0\)/, () => [{ key: metaKey("clock"), value: new Uint8Array(8) }]],
  [
    "totals that are one entry short",
    /totals are 1 entries, 1 tombstones/,
    ({ m }) => [changed(pick(m.filter(({ value }) => value.length === 24)), (value) => writeNumber(1, value, 0))],
  ],
  ["malformed totals", /metadata is missing or damaged/, () => [{ key: metaKey("totals"), value: new Uint8Array(1) }]],
  ["missing metadata", /metadata is missing\./, ({ m }) => m.map(removed)],
  [
    "an unknown storage format",
    /has format 16777217/,
    () => [{ key: metaKey("format"), value: Uint8Array.of(0, 0, 0, 0, 1, 0, 0, 1) }],
  ],
  ["a commit without a name", /Malformed commit row/, ({ c }) => [{ ...pick(c), value: new Uint8Array(0) }]],
  [
    "a row in an unknown key space",
    /unknown key prefix: the byte 122/,
    () => [{ key: Uint8Array.of(122, 1), value: new Uint8Array(1) }],
  ],
  [
    "a row before the first key space",
    /prefix: the byte 3/,
    () => [{ key: Uint8Array.of(3), value: new Uint8Array(1) }],
  ],
  [
    "a version vector that has purged more than it has seen",
    /has purged .* up to/,
    ({ r }) => {
      const { server, row } = ruvRowOf(pick(r).value);
      return [{ ...pick(r), value: ruvRowBytes(server, { ...row, purged: row.seen + 1 }) }];
    },
  ],
  [
    "a local commit with the wrong lineage",
    /different lineages for this server/,
    (rows) => {
      const { server, row } = ruvRowOf(ownRow(rows).value);
      const lineage = { ...row.lineage, hash: row.lineage.hash ^ 1n };
      return [{ ...ownRow(rows), value: ruvRowBytes(server, { ...row, lineage }) }];
    },
  ],
  ["a truncated cursor", /Malformed cursor row/, ({ k }) => [{ ...pick(k), value: new Uint8Array(3) }]],
];

describe("verify detects damage:", () => {
  for (const [name, problem, damage] of found) {
    test(name, async () => {
      await inflict(damage);
      const report = await node.replica.verify();
      expect(report.problems.join("\n")).toMatch(problem);
    });
  }
});

test("verify reports no problems for an intact database, and counts the entries that it checked", async () => {
  const { sha256 } = await node.replica.digest();
  const sound = { entriesChecked: 8, problems: [], sha256 };
  expect(await node.replica.verify()).toEqual(sound);
  await restart(node);
  expect(await node.replica.verify()).toEqual(sound);
});

test("verify reports its progress, and can be cancelled", async () => {
  await createEntries(node, 600);
  const seen: number[] = [];
  await node.replica.verify({ onProgress: ({ entries }) => seen.push(entries) });
  expect(seen.at(-1)).toBe(608);
  expect(seen.length).toBeGreaterThan(1);
  await expect(node.replica.verify({ signal: AbortSignal.abort() })).rejects.toThrow();
});

test("verify throws on any failed disk read instead of reporting damage", async () => {
  let left = Number.POSITIVE_INFINITY;
  const storage = faultyStorage(memoryStorage(), ({ operation }) => {
    if (operation !== "get_many" && operation !== "scan") return undefined;
    left -= 1;
    return left === 0 ? { kind: "error", code: "store_io" } : undefined;
  });
  const replica = await openReplica({ storage });
  await replica.create({ title: "whole" });
  for (let read = 1; left <= 0 || read === 1; read += 1) {
    left = read;
    const found = await replica.verify().catch((error) => error.code);
    expect(found, `read ${read}`).toEqual(left <= 0 ? "store_io" : expect.objectContaining({ problems: [] }));
  }
  await replica.close();
});

test("verify reports at most a hundred problems", async () => {
  await createEntries(node, 150);
  await inflict(({ f }) => f.map(removed));
  expect((await node.replica.verify()).problems).toHaveLength(100);
});

describe("a database without valid metadata", () => {
  const corrupt: readonly (readonly [name: string, damage: Damage])[] = [
    ["without metadata", ({ m }) => m.map(removed)],
    ["with another format", () => [{ key: metaKey("format"), value: new Uint8Array(8).fill(1) }]],
    ["with incomplete metadata", () => [{ key: metaKey("server"), value: undefined }]],
    ["with a gap in the server table", ({ r }) => [removed(pick(r))]],
    ["for an unfinished copy", () => [{ key: metaKey("refresh-from"), value: new Uint8Array(16) }]],
  ];

  for (const [name, damage] of corrupt) {
    test(`opening fails ${name}, and the storage is released`, async () => {
      const before = await rawRows(storage.store);
      await inflict(damage);
      await expect(restart(node)).rejects.toMatchObject({ code: "database_corrupt" });
      await expect(restart(node)).rejects.toMatchObject({ code: "database_corrupt" });
      const current = await storage.open();
      const store = await storage.openStore(current ?? "");
      await store.commit({ operations: [...(await rawRows(store)).m.map(removed), ...before.m, ...before.r] });
      await storage.close();
      await restart(node);
      await expectSound([node]);
    });
  }
});
