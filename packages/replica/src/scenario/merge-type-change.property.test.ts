import { type ChangeId, compareChangeIds, type Uuid, type Value } from "@concordat/crdt";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { AttributeChange, Schema } from "../index.js";
import {
  closeAll,
  expectConverged,
  heal,
  pullOnce,
  refreshFrom,
  type TestNode,
  topology,
} from "../testing/test-topology.js";
import { conflictsOf, expectSameViews } from "../testing/views.js";

/** One step in a random history in which some nodes have the new schema and others the old one. */
type Step =
  | { readonly kind: "count"; readonly at: number; readonly amount: number }
  | { readonly kind: "element"; readonly at: number; readonly element: string; readonly isPresent: boolean }
  | { readonly kind: "key"; readonly at: number; readonly key: string; readonly value: number | undefined }
  /** The first write to an attribute, on a node with either schema. */
  | { readonly kind: "first"; readonly at: number; readonly element: string }
  | { readonly kind: "pull"; readonly at: number; readonly from: number }
  | { readonly kind: "turn"; readonly at: number };

const NODES = 3;
const at = fc.nat(NODES - 1);
const name = fc.constantFrom("a", "b", "c", "d");

const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 3,
    arbitrary: fc.record({ kind: fc.constant("count" as const), at, amount: fc.integer({ min: -9, max: 9 }) }),
  },
  {
    weight: 3,
    arbitrary: fc.record({ kind: fc.constant("element" as const), at, element: name, isPresent: fc.boolean() }),
  },
  {
    weight: 3,
    arbitrary: fc.record({
      kind: fc.constant("key" as const),
      at,
      key: name,
      value: fc.option(fc.nat(9), { nil: undefined }),
    }),
  },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant("first" as const), at, element: name }) },
  { weight: 5, arbitrary: fc.record({ kind: fc.constant("pull" as const), at, from: at }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant("turn" as const), at }) },
);

const BEFORE: Schema = {};
const NEXT: Schema = {
  hits: { merge: "counter" },
  tags: { merge: "set" },
  settings: { merge: "map" },
  first: { merge: "set" },
};

/**
 * Computes the expected values, by applying the writes made under the new merge types to the previous value. The newest
 * write of an element or key wins.
 */
class Expected {
  hits = 41;
  readonly #newest = new Map<string, { readonly changeId: ChangeId | undefined; readonly value: Value | undefined }>([
    ["tag a", { changeId: undefined, value: true }],
    ["tag b", { changeId: undefined, value: true }],
    ["key a", { changeId: undefined, value: 1 }],
  ]);

  note(place: string, changeId: ChangeId, value: Value | undefined): void {
    const before = this.#newest.get(place)?.changeId;
    if (before === undefined || compareChangeIds(changeId, before) > 0) this.#newest.set(place, { changeId, value });
  }

  all(kind: "tag" | "key"): [string, Value][] {
    return [...this.#newest]
      .filter(([place, { value }]) => place.startsWith(kind) && value !== undefined)
      .map(([place, { value }]): [string, Value] => [place.slice(4), value as Value])
      .sort();
  }
}

const write = async (node: TestNode, uuid: Uuid, step: Step, expected: Expected): Promise<void> => {
  const modify = (attribute: string, change: AttributeChange) =>
    node.replica.transact((tx) => tx.modify(uuid, { [attribute]: change }));
  const isNext = node.replica.schema === NEXT;
  if (step.kind === "first") await modify("first", isNext ? { add: [step.element] } : [step.element]);
  if (!isNext) return;
  if (step.kind === "count") {
    await modify("hits", { increment: step.amount });
    expected.hits += step.amount;
  } else if (step.kind === "element") {
    const { changeId } = await modify("tags", { [step.isPresent ? "add" : "remove"]: [step.element] });
    if (changeId) expected.note(`tag ${step.element}`, changeId, step.isPresent || undefined);
  } else if (step.kind === "key") {
    const { key, value } = step;
    const { changeId } = await modify("settings", value === undefined ? { remove: [key] } : { set: { [key]: value } });
    if (changeId) expected.note(`key ${key}`, changeId, value);
  }
};

const ROUNDS = Number(process.env.CONCORDAT_PROPERTY_RUNS ?? 20);

test("after a merge type change, the previous value is included exactly once, regardless of which node writes first", async () => {
  await fc.assert(
    fc.property(fc.array(step, { minLength: 3, maxLength: 30, size: "max" }), async (steps) => {
      const nodes = await topology(["a", "b", "c"], { attributes: BEFORE });
      const [first] = nodes as [TestNode];
      const uuid = await first.replica.create({ hits: 41, tags: ["b", "a"], settings: { a: 1 } });
      await heal(nodes);
      await first.replica.setSchema(NEXT);
      const expected = new Expected();
      for (const one of steps) {
        const node = nodes[one.at] as TestNode;
        node.clock.micros += 7;
        if (one.kind === "pull" && one.from !== one.at) await pullOnce(node, nodes[one.from] as TestNode);
        else if (one.kind === "turn") await node.replica.setSchema(node.replica.schema === NEXT ? BEFORE : NEXT);
        else await write(node, uuid, one, expected);
      }
      await heal(nodes);
      await expectConverged(nodes);
      for (const { replica } of nodes) await replica.setSchema(NEXT);
      await expectSameViews(nodes);
      const { attributes = {} } = (await first.replica.get(uuid)) ?? {};
      const {
        hits,
        tags = [],
        settings = {},
      } = attributes as { readonly tags?: string[]; readonly settings?: object; readonly hits: number };
      expect(hits).toBe(expected.hits);
      expect([...tags].sort()).toEqual(expected.all("tag").map(([element]) => element));
      expect(Object.entries(settings).sort()).toEqual(expected.all("key"));
      // A refreshed node must return the same values as a node that pulled the changes.
      await refreshFrom(nodes[1] as TestNode, first);
      await expectSameViews(nodes);
      for (const { kind, attribute, key } of await conflictsOf(first))
        if (attribute !== "first") expect([kind, key]).toEqual(["overwrite", expect.any(String)]);
      await closeAll(nodes);
    }),
    { numRuns: ROUNDS },
  );
});
