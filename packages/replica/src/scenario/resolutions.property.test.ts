import { randomUuid, type Uuid, type Value } from "@concordat/crdt";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import {
  type AttributeChanges,
  type Conflict,
  type ConflictResolution,
  defineKinds,
  type Entry,
  REMOVE,
  type Schema,
} from "../index.js";
import { closeAll, expectConverged, heal, pullOnce, type TestNode, topology } from "../testing/test-topology.js";
import { conflictsOf, expectSameViews, viewsOf } from "../testing/views.js";

const NODES = 3;
const UUIDS = [1, 2, 3].map((byte) => randomUuid<Uuid>(new Uint8Array(16).fill(byte)));
const schema: Schema = {
  name: { unique: true },
  aliases: { unique: true, merge: "set" },
  parent: { reference: true },
  options: { merge: "map" },
  tags: { merge: "set" },
  hits: { merge: "counter" },
};

const kinds = defineKinds({
  thing: {
    name: { type: "string", unique: true },
    aliases: { unique: true, merge: "set" },
    parent: { reference: "thing" },
    options: { merge: "map" },
    tags: { merge: "set" },
    hits: { merge: "counter" },
    title: { type: "string" },
  },
});

type Step =
  | { readonly kind: "write"; readonly at: number; readonly entry: number; readonly changes: AttributeChanges }
  | { readonly kind: "delete" | "return"; readonly at: number; readonly entry: number }
  | { readonly kind: "pull"; readonly at: number; readonly from: number }
  /** A conflict is resolved on one node, or on two nodes that have not seen each other's decision. */
  | { readonly kind: "settle"; readonly at: number; readonly other: number; readonly picks: readonly number[] };

const at = fc.nat(NODES - 1);
const entry = fc.nat(UUIDS.length - 1);
const text = fc.constantFrom("x", "y", "z");
const change: fc.Arbitrary<AttributeChanges> = fc.oneof(
  { weight: 4, arbitrary: text.map((name) => ({ name })) },
  { weight: 2, arbitrary: text.map((one) => ({ aliases: { add: [one] } })) },
  { weight: 1, arbitrary: text.map((one) => ({ aliases: { remove: [one] } })) },
  { weight: 2, arbitrary: entry.map((one) => ({ parent: UUIDS[one] as Uuid })) },
  { weight: 2, arbitrary: text.map((title) => ({ title })) },
  { weight: 2, arbitrary: text.map((one) => ({ options: { set: { k: one } } })) },
  { weight: 1, arbitrary: text.map((one) => ({ tags: { add: [one] }, hits: { increment: 1 } })) },
  { weight: 1, arbitrary: fc.constantFrom("name", "title", "parent").map((name) => ({ [name]: REMOVE })) },
);
const step: fc.Arbitrary<Step> = fc.oneof(
  { weight: 12, arbitrary: fc.record({ kind: fc.constant("write" as const), at, entry, changes: change }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant("delete" as const), at, entry }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant("return" as const), at, entry }) },
  { weight: 5, arbitrary: fc.record({ kind: fc.constant("pull" as const), at, from: at }) },
  {
    weight: 5,
    arbitrary: fc.record({
      kind: fc.constant("settle" as const),
      at,
      other: at,
      picks: fc.array(fc.nat(11), { minLength: 3, maxLength: 3 }),
    }),
  },
);

const ROUNDS = Number(process.env.CONCORDAT_PROPERTY_RUNS ?? 30);

test.each([
  ["attributes", { attributes: schema }],
  ["kinds", { kinds }],
])(
  "resolving a conflict of %s affects only the values in that conflict, even with concurrent resolutions",
  async (_, options) => {
    await fc.assert(
      fc.property(fc.array(step, { minLength: 8, maxLength: 40, size: "max" }), async (steps) => {
        const nodes = await topology(["a", "b", "c"], options);
        for (const item of steps) {
          const now = Math.max(...nodes.map(({ clock }) => clock.micros)) + 1_000;
          for (const { clock } of nodes) clock.micros = now;
          await play(nodes, item);
        }
        await heal(nodes);
        await expectConverged(nodes);
        await expectSameViews(nodes);
        await closeAll(nodes);
      }),
      { numRuns: ROUNDS },
    );
  },
);

const play = async (nodes: readonly TestNode[], item: Step): Promise<void> => {
  const node = nodes[item.at] as TestNode;
  const { replica } = node;
  if (item.kind === "pull") {
    if (item.at !== item.from) await pullOnce(node, nodes[item.from] as TestNode);
  } else if (item.kind === "settle") {
    const other = nodes[item.other] as TestNode;
    if (node === other) return void (await settle(node, item.picks));
    await heal([node, other]);
    const conflict = await settle(node, item.picks);
    const alone = await shownOn(node);
    const isAlike = (item.picks[2] ?? 0) % 2 === 0;
    await settle(
      other,
      item.picks.map((pick, index) => (index === 0 || isAlike ? pick : pick + 1)),
    );
    await heal([node, other]);
    if (conflict) await expectConverged([node, other]);
    if (isAlike) expect(await shownOn(node), "two decisions alike are one").toEqual(alone);
  } else {
    const uuid = UUIDS[item.entry] as Uuid;
    const { kind } = await replica.lookup(uuid);
    const writing = async (): Promise<unknown> => {
      if (item.kind === "delete") return kind === "live" && replica.delete(uuid);
      if (item.kind !== "write")
        return kind === "tombstone" && replica.create({ kind: "thing", title: "back" }, { uuid, again: true });
      if (kind === "absent") await replica.create({ kind: "thing" }, { uuid });
      return kind !== "tombstone" && replica.modify(uuid, item.changes);
    };
    // The write may be rejected because another entry already has the value.
    await writing().catch((error) => expect(error).toMatchObject({ code: "unique_violation" }));
  }
};

const shownOn = async (node: TestNode) => ({
  entries: (await viewsOf(node)).map(({ uuid, attributes }) => [uuid, attributes]),
  conflicts: (await conflictsOf(node)).map(({ id }) => id),
});

/** Picks a conflict, and resolves it with one of the actions that it offers. Every offered action must succeed. */
const settle = async (node: TestNode, [which = 0, how = 0, whom = 0]: readonly number[]): Promise<unknown> => {
  const conflicts = await conflictsOf(node);
  const conflict = conflicts[which % conflicts.length];
  const actions = conflict?.resolutions ?? [];
  const action = actions[how % actions.length];
  if (conflict === undefined || action === undefined) return undefined;
  const before = await viewsOf(node);
  await node.replica.resolveConflict(conflict.id, { action, loser: whom % conflict.losers.length });
  const [after, left] = [await viewsOf(node), await conflictsOf(node)];
  expect(left.map(({ id }) => id)).not.toContain(conflict.id);
  if (action === "bring-back") expect(after.map(({ uuid }) => uuid)).toContain(conflict.target?.uuid);
  if (action === "keep-loser" && conflict.kind === "deletion") {
    const { name, aliases, parent, ...listed } = (conflict.losers[0]?.value ?? {}) as Record<string, Value>;
    expect(after.find(({ uuid }) => uuid === conflict.uuid)?.attributes).toMatchObject(listed);
  }
  if (action === "keep-winner") expectSameShown(before, after, conflict, conflicts);
  expectOthersKept(conflict, conflicts, after, left, action);
  return conflict;
};

/**
 * Expects a resolution to leave the visible values unchanged. An entry that has permanently lost a value falls back to
 * the attribute's next remaining value, if there is one.
 */
const expectSameShown = (
  before: readonly Entry[],
  after: readonly Entry[],
  { attribute = "", kind, losers }: Conflict,
  conflicts: readonly Conflict[],
): void => {
  const expected = before.map(({ uuid, attributes }) => {
    const now = after.find((one) => one.uuid === uuid)?.attributes;
    const isLoser = (kind === "unique" || kind === "reference") && losers.some((side) => side.uuid === uuid);
    // When read through a kind, each entry returns the contested value until the conflict is resolved in favor of
    // another entry.
    const lost = losers.find((side) => kind === "unique" && side.uuid === uuid)?.value;
    if (lost && [attributes[attribute]].flat().includes(lost)) {
      expect([now?.[attribute]].flat()).not.toContain(lost);
      return [uuid, { ...attributes, [attribute]: now?.[attribute] }];
    }
    const next = conflicts
      .filter((one) => one.uuid === uuid && one.attribute === attribute)
      .flatMap((one) => one.losers);
    const value = isLoser && next.find((side) => side.value === now?.[attribute])?.value;
    return [uuid, value ? { ...attributes, [attribute]: value } : attributes];
  });
  expect(after.map(({ uuid, attributes }) => [uuid, attributes])).toEqual(expected);
};

/** Expects the values in the other conflicts to be visible or still listed. */
const expectOthersKept = (
  settled: Conflict,
  conflicts: readonly Conflict[],
  after: readonly Entry[],
  left: readonly Conflict[],
  action: ConflictResolution["action"],
): void => {
  const isSide = (uuid: Uuid, value: Value | undefined): boolean =>
    [settled.winner, ...settled.losers].some((side) => side?.uuid === uuid && side.value === value);
  for (const one of conflicts) {
    if (one.id === settled.id || one.attribute === undefined) continue;
    for (const { uuid, value } of [one.winner, ...one.losers].flatMap((side) => side ?? [])) {
      if (value === undefined || (settled.attribute === one.attribute && isSide(uuid, value))) continue;
      const entry = after.find((other) => other.uuid === uuid);
      const shown = JSON.stringify([entry?.attributes[one.attribute], entry?.hiddenValues?.[one.attribute]]);
      const listed = left.filter((other) => other.attribute === one.attribute).flatMap((other) => other.losers);
      const isThere =
        shown.includes(String(value)) || listed.some((side) => side.uuid === uuid && side.value === value);
      expect(isThere, `${value} of ${one.id} is there after ${action} of ${settled.id}`).toBe(true);
    }
  }
};
