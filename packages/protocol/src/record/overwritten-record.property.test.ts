import { type AttributeState, type EntryState, mergeEntry, sameBytes, writtenRegister } from "@concordat/crdt";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { encodeEntry, encodeValue, overwrittenRecord, readEntry } from "../index.js";
import { arbitraryEntry, indexOfServer, SERVERS } from "../testing/arbitrary-entry.js";

/** The partner's server table. */
const THEIRS = [...SERVERS].reverse();
const fromTheirs = (index: number): number => indexOfServer(THEIRS[index] as (typeof THEIRS)[number]);

/** Generates a write to one attribute. The writer has seen the current value, only an earlier value, or nothing. */
const arbitraryWrite = fc.record({
  at: fc.nat({ max: 5 }),
  name: fc.string({ minLength: 1, maxLength: 3 }),
  isNew: fc.boolean(),
  knows: fc.constantFrom("all", "all", "all", "all", "less", "nothing"),
  server: fc.constantFrom(...SERVERS),
  later: fc.integer({ min: -1, max: 3 }),
  value: fc.option(
    fc.string().map((text) => encodeValue(text)),
    { nil: undefined, freq: 12 },
  ),
});
type Write = typeof arbitraryWrite extends fc.Arbitrary<infer T> ? T : never;

const writesTo = (entry: EntryState, writes: readonly Write[]): EntryState => {
  const names = [...entry.attributes.keys()];
  const attributes = new Map<string, AttributeState>();
  for (const { at, name, isNew, knows, server, later, value } of writes) {
    const written = isNew ? name : (names[at % names.length] ?? name);
    const before = entry.attributes.get(written)?.register;
    const ts = Math.max(0, Math.min(Number.MAX_SAFE_INTEGER, (before?.changeId.ts ?? 0) + later));
    const known = later > 0 && knows !== "nothing" ? before : undefined;
    const older =
      known && knows === "less" ? { ...known, changeId: { ...known.changeId, ts: known.changeId.ts - 1 } } : known;
    attributes.set(written, { register: writtenRegister(older, { ts, server }, value) });
  }
  return { ...entry, attributes } as EntryState;
};

/** Keeps only the registers, with or without a value, and drops their siblings. */
const registersOf = (entry: EntryState): EntryState => {
  const registers = [...entry.attributes].flatMap(([name, { register }]) =>
    register ? [[name, { register: { ...register, siblings: [] } }] as const] : [],
  );
  return { ...entry, conflictOf: undefined, attributes: new Map(registers) } as EntryState;
};

const merged = (local: EntryState, incoming: EntryState): EntryState | undefined => {
  try {
    return mergeEntry(local, incoming);
  } catch {
    return undefined;
  }
};

test("overwrittenRecord returns the same record as mergeEntry, even if the server tables differ", async () => {
  const counts = { overwritten: 0, added: 0, withContext: 0, told: 0, untold: 0 };
  const expectAsMerged = (entry: EntryState, incoming: EntryState, isOther: boolean): void => {
    const record = encodeEntry(entry, indexOfServer);
    const writes = { record: encodeEntry(incoming, (server) => THEIRS.indexOf(server)), indexOf: fromTheirs };
    const found = overwrittenRecord(record, writes, new Set());
    counts[found ? "told" : "untold"] += 1;
    if (found === undefined) return;
    expect(isOther).toBe(false);
    const expected = merged(readEntry(record, SERVERS), readEntry(writes.record, THEIRS));
    expect(expected && sameBytes(found, encodeEntry(expected, indexOfServer))).toBe(true);
    for (const [name, { register }] of incoming.attributes) {
      counts[entry.attributes.has(name) ? "overwritten" : "added"] += 1;
      if (register && register.context.size > 0) counts.withContext += 1;
      expect(overwrittenRecord(record, writes, new Set([name]))).toBeUndefined();
    }
  };
  await fc.assert(
    fc.property(
      arbitraryEntry,
      fc.array(fc.array(arbitraryWrite, { maxLength: 3 }), { minLength: 8 }),
      (entry, all) => {
        for (const state of [entry, registersOf(entry)]) {
          for (const writes of all) {
            const incoming = writesTo(state, writes);
            expectAsMerged(state, incoming, false);
            const { ts, server } = state.createdAt;
            const createdAt = { ts: ts === 0 ? 1 : ts - 1, server };
            expectAsMerged(state, { ...incoming, createdAt }, true);
          }
        }
        expectAsMerged(entry, entry, entry.attributes.size > 0);
      },
    ),
    { numRuns: 150 },
  );
  expect(Math.min(...Object.values(counts)), JSON.stringify(counts)).toBeGreaterThan(100);
});

test("overwrittenRecord merges later totals of counters as mergeEntry does", async () => {
  const total = fc.record({ ts: fc.nat(3), increments: fc.nat(100_000), decrements: fc.nat(300) });
  const totals = fc.array(fc.tuple(fc.constantFrom(...SERVERS), total), { minLength: 1, maxLength: 6 });
  const raises = fc.array(fc.record({ at: fc.nat(), laterBy: fc.constantFrom(-1, 0, 1, 2, 2 ** 40), total }), {
    minLength: 1,
    maxLength: 2,
  });
  const counters = fc.dictionary(fc.constantFrom("a", "mail", "zz"), fc.tuple(totals, raises), { minKeys: 1 });
  let raised = 0;
  await fc.assert(
    fc.property(arbitraryEntry, counters, fc.array(arbitraryWrite, { maxLength: 1 }), (entry, counters, others) => {
      const stored = new Map(entry.attributes);
      const received = new Map(writesTo(entry, others).attributes);
      for (const [name, [rows, changes]] of Object.entries(counters)) {
        stored.set(name, { counter: { totals: new Map(rows) } });
        const later = changes.map(({ at, laterBy, total }) => {
          // One change in seven is by a server that may have no total yet.
          const [server, { ts }] = rows[at % rows.length] as (typeof rows)[number];
          const writer = at % 7 === 6 ? (SERVERS[0] as typeof server) : server;
          return [writer, { ...total, ts: Math.max(ts + laterBy, 0) }] as const;
        });
        received.set(name, { counter: { totals: new Map(later) } });
      }
      const live = { ...entry, kind: "live", conflictOf: undefined } as const;
      const record = encodeEntry({ ...live, attributes: stored }, indexOfServer);
      const sent = encodeEntry({ ...live, attributes: received }, (server) => THEIRS.indexOf(server));
      const writes = { record: sent, indexOf: fromTheirs };
      const found = overwrittenRecord(record, writes, new Set());
      if (found === undefined) return;
      raised += 1;
      const expected = merged(readEntry(record, SERVERS), readEntry(sent, THEIRS));
      expect(expected && sameBytes(found, encodeEntry(expected, indexOfServer))).toBe(true);
      const excepted = new Set(Object.keys(counters));
      expect(overwrittenRecord(record, writes, excepted)).toBeUndefined();
      expect(overwrittenRecord(record, writes, excepted, undefined, () => true)).toEqual(found);
    }),
    { numRuns: 300 },
  );
  expect(raised).toBeGreaterThan(20);
});
