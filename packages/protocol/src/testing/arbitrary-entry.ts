import {
  type AttributeState,
  type ChangeId,
  type ClientTotal,
  type CounterState,
  type CounterTotal,
  compareChangeIds,
  type EntryState,
  elementKey,
  mergeRegisters,
  type NamedKind,
  type RegisterState,
  type ServerUuid,
  type SetElement,
  type Uuid,
  uuidFromBytes,
  writtenRegister,
} from "@concordat/crdt";
import * as fc from "fast-check";
import { anyCharacter } from "../../../../scripts/testing/any-character.js";
import { encodeValue } from "../messagepack/value.js";
import { arbitraryScalar, arbitraryValue } from "./arbitrary-value.js";

/** The server table for `arbitraryEntry`. It is deliberately not in UUID order. */
export const SERVERS: readonly ServerUuid[] = [0xc0, 0x01, 0xff, 0x70].map((byte) =>
  uuidFromBytes<ServerUuid>(new Uint8Array(16).fill(byte)),
);

export const indexOfServer = (server: ServerUuid): number => SERVERS.indexOf(server);

const arbitraryUuid: fc.Arbitrary<Uuid> = fc
  .uint8Array({ minLength: 16, maxLength: 16 })
  .map((bytes) => uuidFromBytes<Uuid>(bytes));

const arbitraryServer = fc.constantFrom(...SERVERS);

const arbitraryTs = fc.oneof(
  fc.integer({ min: 1_700_000_000_000_000, max: 1_700_000_000_000_009 }),
  fc.maxSafeNat(),
  fc.nat({ max: 3 }),
);

const arbitraryChangeId: fc.Arbitrary<ChangeId> = fc.record({ ts: arbitraryTs, server: arbitraryServer });

/** Generates mostly scalars, because a record has dozens of values and nested values are slow to generate. */
const arbitraryStored = fc.oneof({ weight: 7, arbitrary: arbitraryScalar }, { weight: 1, arbitrary: arbitraryValue });

const arbitraryBytes = fc.option(
  arbitraryStored.map((value) => encodeValue(value)),
  { nil: undefined },
);

/**
 * Generates a register from merged writes by several servers. Each write has seen either none or all of the earlier
 * ones.
 */
const arbitraryWrites = (value: fc.Arbitrary<Uint8Array | undefined>): fc.Arbitrary<RegisterState> =>
  fc
    .array(fc.record({ changeId: arbitraryChangeId, value, overAll: fc.boolean() }), { minLength: 1, maxLength: 4 })
    .map((writes) => {
      const ascending = [...writes].sort((left, right) => compareChangeIds(left.changeId, right.changeId));
      let merged: RegisterState | undefined;
      for (const { changeId, value, overAll } of ascending) {
        if (merged && merged.changeId.ts >= changeId.ts) continue;
        const written = writtenRegister(overAll ? merged : undefined, changeId, value);
        merged = merged ? mergeRegisters(merged, written) : written;
      }
      return merged as RegisterState;
    });

const arbitraryRegister = arbitraryWrites(arbitraryBytes);

const arbitraryElement: fc.Arbitrary<SetElement> = fc.record({ changeId: arbitraryChangeId, present: fc.boolean() });

const arbitraryElementKey = arbitraryStored.map((value) => elementKey(encodeValue(value)));

const arbitraryTotal: fc.Arbitrary<CounterTotal> = fc.record({
  ts: arbitraryTs,
  increments: fc.maxSafeNat(),
  decrements: fc.nat({ max: 3 }),
});

const arbitraryMap = <K, V>(
  key: fc.Arbitrary<K>,
  value: fc.Arbitrary<V>,
  minLength: number,
  maxLength = 5,
): fc.Arbitrary<Map<K, V>> => fc.array(fc.tuple(key, value), { minLength, maxLength }).map((pairs) => new Map(pairs));

const arbitraryName = fc.oneof(
  fc.constantFrom("name", "mail", "member", "__proto__", "Ωmega", "\uE000", "𐀀"),
  fc.string({ unit: anyCharacter, minLength: 1, maxLength: 40 }),
);

const arbitraryClientTotal: fc.Arbitrary<ClientTotal> = fc.record({
  ts: arbitraryTs,
  server: arbitraryServer,
  step: fc.oneof(fc.nat(2), fc.maxSafeNat()),
  total: fc.oneof(fc.integer({ min: -2, max: 2 }), fc.maxSafeInteger()),
});

const arbitraryCounter: fc.Arbitrary<CounterState> = fc.oneof(
  arbitraryMap(arbitraryServer, arbitraryTotal, 1).map((totals) => ({ totals })),
  fc
    .tuple(arbitraryMap(arbitraryServer, arbitraryTotal, 0, 2), arbitraryMap(arbitraryName, arbitraryClientTotal, 1, 3))
    .map(([totals, clients]) => ({ totals, clients })),
);

/** These custom merge types sort before, between and after the built-in ones. */
const arbitraryKind = fc.constantFrom<NamedKind>("a.b/c", "example.com/max", "n.example/x_y", "zz.example/z.1");

const arbitraryAttribute: fc.Arbitrary<AttributeState> = fc
  .record({
    register: fc.option(arbitraryRegister, { nil: undefined }),
    set: fc.option(
      arbitraryMap(arbitraryElementKey, arbitraryElement, 1).map((elements) => ({ elements })),
      { nil: undefined },
    ),
    map: fc.option(
      arbitraryMap(fc.oneof(arbitraryName, fc.constant("")), arbitraryRegister, 1).map((keys) => ({ keys })),
      { nil: undefined },
    ),
    counter: fc.option(arbitraryCounter, { nil: undefined }),
    // Custom merge types are generated less often, because they are encoded like registers.
    named: fc.option(arbitraryMap(arbitraryKind, arbitraryRegister, 1, 2), { nil: undefined, freq: 1 }),
  })
  .filter(({ register, set, map, counter, named }) => Boolean(register ?? set ?? map ?? counter ?? named));

const arbitraryIdentity = {
  uuid: arbitraryUuid,
  createdAt: arbitraryChangeId,
  conflictOf: fc.option(arbitraryUuid, { nil: undefined }),
};

/** Generates any valid entry state, including tombstones and live entries with every merge type. */
export const arbitraryEntry: fc.Arbitrary<EntryState> = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.record({
      kind: fc.constant("live" as const),
      ...arbitraryIdentity,
      attributes: arbitraryMap(arbitraryName, arbitraryAttribute, 0),
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constant("tombstone" as const),
      ...arbitraryIdentity,
      deletion: arbitraryWrites(fc.constant(undefined)),
      attributes: arbitraryMap(arbitraryName, arbitraryAttribute, 0),
    }),
  },
);

const ONLY_REGISTER = { set: undefined, map: undefined, counter: undefined, named: undefined };

/** Generates a typical entry, which is live, has no UUID conflict, and has only registers with a single value. */
export const arbitraryPlainEntry: fc.Arbitrary<EntryState> = fc.record({
  kind: fc.constant("live" as const),
  ...arbitraryIdentity,
  conflictOf: fc.constant(undefined),
  attributes: arbitraryMap(
    arbitraryName,
    arbitraryWrites(arbitraryStored.map((value) => encodeValue(value)))
      .filter(({ siblings }) => siblings.length === 0)
      .map((register) => ({ register, ...ONLY_REGISTER })),
    0,
  ),
});
