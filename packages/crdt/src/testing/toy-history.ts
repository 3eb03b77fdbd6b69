import * as fc from "fast-check";
import { type NamedKind, randomUuid, type ServerUuid, type Uuid } from "../index.js";
import { ToyReplica, type ToyWrite } from "./toy-replica.js";

/** One step in a history: a write, a pull or a purge on one replica. */
export type ToyStep =
  | {
      readonly kind: "write";
      readonly at: number;
      readonly entry: number;
      readonly write: ToyWrite;
      readonly wallMicros: number;
    }
  | { readonly kind: "pull"; readonly at: number; readonly from: number }
  | { readonly kind: "purge"; readonly at: number };

export const REPLICAS = 4;
const ENTRIES = 2;

const uuidOf = <U extends Uuid | ServerUuid>(seed: number): U => randomUuid<U>(new Uint8Array(16).fill(seed));

/** The UUIDs of the entries that generated histories write to. */
export const ENTRY_UUIDS: readonly Uuid[] = Array.from({ length: ENTRIES }, (_, index) => uuidOf<Uuid>(100 + index));

/** Creates replicas that share one empty domain. The first replica creates the domain. */
export const toyReplicas = (): ToyReplica[] => {
  const founder = new ToyReplica(uuidOf<ServerUuid>(1));
  founder.found();
  const copies = Array.from({ length: REPLICAS - 1 }, (_, index) => new ToyReplica(uuidOf<ServerUuid>(index + 2)));
  for (const copy of copies) copy.pull(founder);
  return [founder, ...copies];
};

const small = fc.option(fc.nat(3), { nil: undefined });
const name = fc.constantFrom("a", "b");

/**
 * These custom merge type names are chosen so that one sorts before the built-in type names and the other sorts between
 * them.
 */
const mergeKind = fc.constantFrom<NamedKind>("a.example/max", "m.example/text");

const write: fc.Arbitrary<ToyWrite> = fc.oneof(
  { weight: 6, arbitrary: fc.constant<ToyWrite>({ kind: "create" }) },
  { weight: 2, arbitrary: fc.constant<ToyWrite>({ kind: "delete" }) },
  { weight: 4, arbitrary: fc.record({ kind: fc.constant("register" as const), name, value: small }) },
  {
    weight: 4,
    arbitrary: fc.record({
      kind: fc.constant("element" as const),
      name,
      element: fc.constantFrom("x", "y"),
      present: fc.boolean(),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({ kind: fc.constant("key" as const), name, key: fc.constantFrom("k", "l"), value: small }),
  },
  {
    weight: 4,
    arbitrary: fc.record({ kind: fc.constant("count" as const), name, amount: fc.integer({ min: -3, max: 3 }) }),
  },
  {
    weight: 4,
    arbitrary: fc.record({
      kind: fc.constant("total" as const),
      name,
      by: fc.constantFrom("ann", "ann", "bob"),
      steps: fc.integer({ min: 1, max: 2 }),
      total: fc.integer({ min: -1, max: 1 }),
    }),
  },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant("named" as const), name, mergeKind, value: small }) },
);

const replica = fc.nat(REPLICAS - 1);

/** Generates a step. Each write gets a random wall clock time, so clocks stall, jump and disagree. */
const step: fc.Arbitrary<ToyStep> = fc.oneof(
  fc.record({
    kind: fc.constant("write" as const),
    at: replica,
    entry: fc.nat(ENTRIES - 1),
    write,
    wallMicros: fc.nat(30),
  }),
  fc.record({ kind: fc.constant("pull" as const), at: replica, from: replica }),
);

export const toyHistory = fc.array(step, { minLength: 1, maxLength: 60, size: "max" });

const SHARED_START: readonly ToyStep[] = [
  ...ENTRY_UUIDS.map((_, entry) => ({
    kind: "write" as const,
    at: 0,
    entry,
    write: { kind: "create" as const },
    wallMicros: 0,
  })),
  ...Array.from({ length: REPLICAS - 1 }, (_, index) => ({ kind: "pull" as const, at: index + 1, from: 0 })),
];

/** Generates histories in which every replica starts with the same entries, so that most writes are concurrent. */
export const sharedHistory: fc.Arbitrary<ToyStep[]> = fc
  .array(step, { minLength: 5, maxLength: 40, size: "max" })
  .map((steps) => [...SHARED_START, ...steps]);

/** Generates histories in which all replicas write to the same locations and relay each other's changes. */
export const contendedHistory: fc.Arbitrary<ToyStep[]> = fc
  .array(
    fc.oneof(
      fc.record({
        kind: fc.constant("write" as const),
        at: replica,
        entry: fc.constant(0),
        write: fc.oneof(
          fc.record({ kind: fc.constant("register" as const), name: fc.constant("a"), value: small }),
          fc.record({
            kind: fc.constant("key" as const),
            name: fc.constant("b"),
            key: fc.constant("k"),
            value: small,
          }),
          fc.record({ kind: fc.constant("named" as const), name: fc.constant("c"), mergeKind, value: small }),
        ),
        wallMicros: fc.nat(30),
      }),
      fc.record({ kind: fc.constant("pull" as const), at: replica, from: replica }),
    ),
    { minLength: 10, maxLength: 60, size: "max" },
  )
  .map((steps) => [...SHARED_START, ...steps]);

/** Writes one of two fields that leave traces, so that late writes often meet them. */
const partWrite: fc.Arbitrary<ToyStep> = fc.record({
  kind: fc.constant("write" as const),
  at: replica,
  entry: fc.constant(0),
  write: fc.oneof(
    fc.record({
      kind: fc.constant("element" as const),
      name: fc.constant("c"),
      element: fc.constant("x"),
      present: fc.boolean(),
    }),
    fc.record({
      kind: fc.constant("key" as const),
      name: fc.constant("d"),
      key: fc.constant("k"),
      value: fc.constantFrom(1, undefined),
    }),
  ),
  wallMicros: fc.nat(30),
});

/** Generates histories in which replicas purge at random times, so that other replicas have to rejoin. */
export const purgedHistory: fc.Arbitrary<ToyStep[]> = fc
  .array(
    fc.oneof(
      { weight: 5, arbitrary: step },
      { weight: 2, arbitrary: partWrite },
      { weight: 1, arbitrary: fc.record({ kind: fc.constant("purge" as const), at: replica }) },
    ),
    { minLength: 10, maxLength: 80, size: "max" },
  )
  .map((steps) => [...SHARED_START, ...steps]);

export const play = (steps: readonly ToyStep[]): ToyReplica[] => {
  const replicas = toyReplicas();
  for (const item of steps) {
    const at = replicas[item.at] as ToyReplica;
    if (item.kind === "pull") at.pull(replicas[item.from] as ToyReplica);
    else if (item.kind === "purge") at.purge();
    else at.write(ENTRY_UUIDS[item.entry] as Uuid, item.write, item.wallMicros);
  }
  return replicas;
};

/** Makes every replica pull from all others, for enough rounds to relay every change. */
export const heal = (replicas: readonly ToyReplica[]): void => {
  for (let round = 0; round < REPLICAS; round += 1) {
    for (const consumer of replicas)
      for (const supplier of replicas) if (consumer !== supplier) consumer.pull(supplier);
  }
};

/** Returns a replica's content as JSON, for comparing replicas. */
export const contentText = (toy: ToyReplica): string =>
  JSON.stringify(
    [...toy.entries].sort(([left], [right]) => (left < right ? -1 : 1)),
    plain,
  );

/** A replacer for `JSON.stringify` that sorts maps and objects by key, and writes bytes as numbers. */
export const plain = (_key: string, value: unknown): unknown => {
  if (value instanceof Map) return [...value].sort(byKey);
  if (value instanceof Uint8Array) return [...value];
  const isObject = typeof value === "object" && value !== null && !Array.isArray(value);
  return isObject ? Object.fromEntries(Object.entries(value).sort(byKey)) : value;
};

const byKey = ([left]: [string, unknown], [right]: [string, unknown]): number => (left < right ? -1 : 1);
