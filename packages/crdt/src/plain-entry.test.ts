import { expect, test } from "vitest";
import {
  type AttributeState,
  type ChangeId,
  conflictsIn,
  type EntryState,
  isPlainEntry,
  NO_CONTEXT,
  purgeableSince,
  type RegisterState,
  randomUuid,
  type ServerUuid,
  type Uuid,
} from "./index.js";

const server = randomUuid<ServerUuid>(new Uint8Array(16).fill(1));
const uuid = randomUuid<Uuid>(new Uint8Array(16).fill(2));
const at = (ts: number): ChangeId => ({ ts, server });
const bytes = Uint8Array.of(1);

const register = (more: Partial<RegisterState> = {}): RegisterState => ({
  changeId: at(2),
  value: bytes,
  context: NO_CONTEXT,
  siblings: [],
  ...more,
});

const entry = (state: AttributeState, conflictOf?: Uuid): EntryState => ({
  kind: "live",
  uuid,
  createdAt: at(1),
  conflictOf,
  attributes: new Map([
    ["another", { register: register() }],
    ["title", state],
  ]),
});

test("classifies an entry as plain if each of its registers has a single value", () => {
  const plain = entry({ register: register() });
  expect(isPlainEntry(plain)).toBe(true);
  expect(isPlainEntry({ ...plain, attributes: new Map() } as EntryState)).toBe(true);
  expect(conflictsIn(plain)).toEqual([]);
  expect(purgeableSince(plain)).toBeUndefined();
});

const others: readonly (readonly [string, EntryState])[] = [
  [
    "a tombstone",
    {
      kind: "tombstone",
      uuid,
      createdAt: at(1),
      conflictOf: undefined,
      deletion: register({ value: undefined }),
      attributes: new Map(),
    },
  ],
  ["the loser of a UUID conflict", entry({ register: register() }, uuid)],
  ["a removed attribute", entry({ register: register({ value: undefined }) })],
  [
    "an attribute with siblings",
    entry({ register: register({ siblings: [{ changeId: at(1), value: bytes, context: NO_CONTEXT }] }) }),
  ],
  ["a set", entry({ set: { elements: new Map() } })],
  ["a map", entry({ map: { keys: new Map() } })],
  ["a counter", entry({ counter: { totals: new Map() } })],
  ["a custom merge type", entry({ named: new Map([["example.com/max", register()]]) })],
  [
    "a custom merge type next to a register",
    entry({ register: register(), named: new Map([["example.com/max", register()]]) }),
  ],
  ["two merge types in one attribute", entry({ register: register(), set: { elements: new Map() } })],
];

for (const [name, state] of others) {
  test(`does not treat an entry as plain if it is or contains ${name}`, () => {
    expect(isPlainEntry(state)).toBe(false);
  });
}
