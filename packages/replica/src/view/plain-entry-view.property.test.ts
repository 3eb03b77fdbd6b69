// Generates entries whose attributes mix every merge type, concurrent values, removals and hidden notes, and that may
// have been created twice. Under every schema, the fast reader must return what the general reader returns.
import {
  ASSIGNED,
  type AttributeState,
  COUNTED,
  elementKey,
  FOLLOWS,
  JOINT,
  type LiveEntry,
  mergeRegisters,
  type NamedKind,
  type RegisterState,
  type ServerUuid,
  STANDING,
  type Uuid,
  type Value,
  versionsOf,
  writtenRegister,
} from "@concordat/crdt";
import { encodeEntry, encodeValue, readEntry } from "@concordat/protocol";
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { entryKindsOf } from "../api/entry-kinds.js";
import { constraintsOf } from "../constraint/constraints.js";
import { visibleEntry, visibleState } from "../merge-type/visible-state.js";
import { WRITE_PLANS } from "../runtime/write-plans.js";
import { max } from "../testing/custom-merge-types.js";
import { entryOutline } from "./entry-outline.js";
import { entryView } from "./entry-view.js";
import { kindView, listedView } from "./kind-view.js";
import { plainEntryView } from "./plain-entry-view.js";
import { hasConflicts } from "./visible-conflicts.js";

const SERVERS = ["22222222-2222-4222-8222-222222222222", "11111111-1111-4111-8111-111111111111"] as ServerUuid[];
const UUID = "66666666-6666-4666-8666-666666666666" as Uuid;
const TIME = "2026-01-02T03:04:05.000Z";

/** The second kind stands for another version of the application, which has changed the types and the merge types. */
const KINDS = entryKindsOf(
  {
    order: {
      title: { type: "string", required: true },
      count: { merge: "counter" },
      tags: { type: "string", merge: "set", default: [] },
      notes: { type: "integer", merge: "map" },
      days: { type: "date", merge: "set" },
      best: { merge: max },
    },
    other: {
      title: { type: "integer", default: 7 },
      count: { type: "number" },
      tags: { type: "json" },
      notes: { type: "string", merge: "set" },
      days: { type: "date" },
    },
  },
  "order",
);

const SCHEMAS = [{}, { more: { merge: "counter" }, when: { type: "date" } }, { tags: { merge: "set" } }] as const;
const MERGES = SCHEMAS.map((schema) => constraintsOf(schema, "earliest", KINDS).merges);

const changeId = fc.record({ ts: fc.integer({ min: 10, max: 14 }), server: fc.constantFrom(...SERVERS) });
const scalar = fc.constantFrom<Value>("a", "b", 1, -2, 2.5, TIME);
const value = fc.oneof(scalar, fc.constantFrom<Value>(["a"], ["b", 1], [TIME], { a: 1 }, { b: "a" }, {}));

/** Generates a register with one value, a removal, or two concurrent versions. */
const registerOf = (values: fc.Arbitrary<Value>) => {
  const bytes = fc.option(values.map(encodeValue), { nil: undefined });
  return fc.tuple(changeId, bytes, bytes, fc.nat(3)).map(([{ ts, server }, first, second, shape]) => {
    const rival = { ts: ts - 1, server: SERVERS.find((other) => other !== server) as ServerUuid };
    const earlier = writtenRegister(undefined, rival, second);
    const written = writtenRegister(shape === 0 ? earlier : undefined, { ts, server }, first);
    return shape === 1 ? mergeRegisters(earlier, written) : written;
  });
};

const mapOf = <K, V>(key: fc.Arbitrary<K>, item: fc.Arbitrary<V>) =>
  fc.array(fc.tuple(key, item), { minLength: 1, maxLength: 3 }).map((pairs) => new Map(pairs));

const named = (kind: NamedKind, values: fc.Arbitrary<Value>) =>
  registerOf(values).map((register) => ({ named: new Map([[kind, register]]) }));

const element = fc.record({ changeId, present: fc.boolean() });
const total = fc.record({ ts: fc.integer({ min: 10, max: 14 }), increments: fc.nat(9), decrements: fc.nat(9) });
const rows = fc.constantFrom<Value>([["+till", 1, 3]], [["-a", 2, -1]], "malformed");

const part: fc.Arbitrary<AttributeState> = fc.oneof(
  registerOf(value).map((register) => ({ register })),
  mapOf(scalar.map(encodeValue).map(elementKey), element).map((elements) => ({ set: { elements } })),
  mapOf(fc.constantFrom("a", "b"), registerOf(scalar)).map((keys) => ({ map: { keys } })),
  mapOf(fc.constantFrom(...SERVERS), total).map((totals) => ({ counter: { totals } })),
);

const note: fc.Arbitrary<AttributeState> = fc.oneof(
  named(JOINT, fc.tuple(fc.constantFrom(0, 11, 12, 13), fc.nat(3))),
  named(COUNTED, rows),
  named(ASSIGNED, rows),
  named(FOLLOWS, scalar),
  named(STANDING, fc.constant([["a", 12, 9, SERVERS[0] as string, false]])),
  named(max.name as NamedKind, scalar),
);

/** A counter that has been assigned, and that clients have changed. */
const notedCounter: fc.Arbitrary<AttributeState> = fc.record({
  counter: fc.record({ totals: mapOf(fc.constantFrom(...SERVERS), total) }),
  named: mapOf(fc.constantFrom(ASSIGNED, COUNTED), registerOf(rows)),
});

const changesIn = (register: RegisterState): string[] =>
  versionsOf(register).map(({ changeId }) => `${changeId.ts} ${changeId.server}`);

const attribute: fc.Arbitrary<AttributeState> = fc
  .oneof(
    { weight: 4, arbitrary: fc.tuple(part) },
    { weight: 2, arbitrary: fc.tuple(part, note) },
    { weight: 1, arbitrary: fc.tuple(part, part, note) },
    { weight: 1, arbitrary: fc.tuple(part, part) },
    { weight: 1, arbitrary: fc.tuple(note) },
    { weight: 1, arbitrary: fc.tuple(notedCounter) },
  )
  .map((parts): AttributeState => Object.assign({}, ...parts))
  // A change writes an attribute either as a register or as a map, but never as both.
  .filter(({ map, register }) => {
    const written = new Set(register ? changesIn(register) : []);
    return ![...(map?.keys.values() ?? [])].flatMap(changesIn).some((change) => written.has(change));
  });

const attributes = fc
  .tuple(
    mapOf(fc.constantFrom("title", "count", "tags", "notes", "days", "best", "more", "when"), attribute),
    fc.constantFrom("order", "other", undefined),
  )
  .map(([states, kind]) => {
    const register = writtenRegister(undefined, { ts: 5, server: SERVERS[0] as ServerUuid }, encodeValue(kind ?? ""));
    return kind === undefined ? states : new Map([...states, ["kind", { register }]]);
  });

const creations = fc.array(attributes, { minLength: 1, maxLength: 2 }).map((all) =>
  all.map(
    (states, at): LiveEntry => ({
      kind: "live",
      uuid: UUID,
      createdAt: { ts: 4 + at, server: SERVERS[at] as ServerUuid },
      conflictOf: at === 0 ? undefined : UUID,
      attributes: states,
    }),
  ),
);

test("the fast reader equals the general reader for every merge type, conflict and changed type", async () => {
  let reads = 0;
  let fastReads = 0;
  await fc.assert(
    fc.property(fc.array(creations, { minLength: 10, maxLength: 10 }), (entries) => {
      for (const [entry, merges] of entries.flatMap((entry) => MERGES.map((merges) => [entry, merges] as const))) {
        const record = encodeEntry(visibleEntry(entry, merges) as LiveEntry, (server) => SERVERS.indexOf(server));
        const general = entryView(readEntry(record, SERVERS) as LiveEntry, merges);
        const { kind: named, days } = general.attributes;
        expect(entryOutline(readEntry(record, SERVERS), merges, "days")?.attributes).toEqual({ kind: named, days });
        const buffer = record.slice();
        const untyped = plainEntryView(merges, SERVERS, buffer);
        buffer.fill(0xc1);
        if (untyped !== undefined) {
          expect(untyped).toStrictEqual(general);
          expect(Object.keys(untyped?.attributes ?? {})).toEqual(Object.keys(general.attributes));
        }
        for (const kind of KINDS.byName.values()) {
          if (untyped) expect(kindView(untyped, kind)).toStrictEqual(kindView(general, kind));
          const typed = plainEntryView(merges, SERVERS, record, 0, record.length, undefined, kind);
          reads += 1;
          if (typed === undefined) continue;
          fastReads += 1;
          expect(typed ?? undefined).toStrictEqual(listedView(general, kind));
        }
      }
    }),
  );
  expect(fastReads).toBeGreaterThan(0.7 * reads);
});

/** Returns every result that depends on `soleTypeOf`. */
const readEverything = (state: LiveEntry, merges: (typeof MERGES)[number]): unknown[] => {
  const view = entryView(state, merges);
  const converted = [...state.attributes].map(([name, one]) => visibleState(one, merges.get(name)));
  return [view, converted, hasConflicts(state, merges), [...KINDS.byName.values()].map((kind) => kindView(view, kind))];
};

test("the short cuts for ordinary attributes change no value and hide no conflict", async () => {
  onTestFinished(() => {
    WRITE_PLANS.areEnabled = true;
  });
  await fc.assert(
    fc.property(fc.array(creations, { minLength: 20, maxLength: 20 }), (entries) => {
      const readAll = (areEnabled: boolean): unknown[] => {
        WRITE_PLANS.areEnabled = areEnabled;
        return MERGES.map((merges) =>
          entries.map((one) => readEverything(visibleEntry(one, merges) as LiveEntry, merges)),
        );
      };
      expect(readAll(true)).toEqual(readAll(false));
    }),
  );
});

test("a counter that a hundred writers have changed stays on the fast path", () => {
  const servers = Array.from(
    { length: 100 },
    (_, at) => `${String(at).padStart(8, "0")}${UUID.slice(8)}` as ServerUuid,
  );
  const totals = new Map(servers.map((server, at) => [server, { ts: 20 + at, increments: 3, decrements: 1 }]));
  const createdAt = { ts: 4, server: servers[0] as ServerUuid };
  const attributes = new Map([["count", { counter: { totals } }]]);
  const state: LiveEntry = { kind: "live", uuid: UUID, createdAt, conflictOf: undefined, attributes };
  const record = encodeEntry(state, (server) => servers.indexOf(server));
  const [merges] = MERGES as [(typeof MERGES)[number]];
  expect(plainEntryView(merges, servers, record)).toStrictEqual(entryView(state, merges));
  expect(plainEntryView(merges, servers, record)?.attributes).toEqual({ count: 200 });
});
