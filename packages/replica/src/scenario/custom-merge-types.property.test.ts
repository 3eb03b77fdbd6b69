import type { Uuid } from "@concordat/crdt";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { REMOVE, type Schema } from "../index.js";
import { words, wordsIn } from "../testing/custom-merge-types.js";
import {
  closeAll,
  expectConverged,
  heal,
  pullOnce,
  refreshFrom,
  restart,
  type TestNode,
  testNode,
} from "../testing/test-topology.js";

/**
 * One step in a random history in which some nodes support a custom merge type, and the others only store its values.
 */
type Step =
  | { readonly kind: "write"; readonly at: number; readonly entry: number; readonly clockStep: number }
  | { readonly kind: "remove"; readonly at: number; readonly entry: number }
  | { readonly kind: "pull"; readonly at: number; readonly from: number; readonly afterFrames: number | undefined }
  /** The node's schema gains or loses the merge type. */
  | { readonly kind: "turn"; readonly at: number }
  | { readonly kind: "restart"; readonly at: number };

const NODES = 4;
const ENTRIES = 3;
const DAY_MS = 86_400_000;
const node = fc.nat(NODES - 1);
const entry = fc.nat(ENTRIES - 1);

const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({
      kind: fc.constant("write" as const),
      at: node,
      entry,
      clockStep: fc.integer({ min: -50, max: 50 }),
    }),
  },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant("remove" as const), at: node, entry }) },
  {
    weight: 7,
    arbitrary: fc.record({
      kind: fc.constant("pull" as const),
      at: node,
      from: node,
      afterFrames: fc.option(fc.integer({ min: 2, max: 5 }), { nil: undefined }),
    }),
  },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant("turn" as const), at: node }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant("restart" as const), at: node }) },
);

const KNOWN: Schema = { words: { merge: words } };
const UNKNOWN: Schema = {};

interface History {
  readonly nodes: readonly TestNode[];
  readonly uuids: readonly Uuid[];
  /** For each entry, the words that were written to it, and the words that a later removal had seen. */
  readonly written: readonly Set<string>[];
  readonly removed: readonly Set<string>[];
}

/** A node receives two concurrent versions, is then configured with the merge type, and then writes. */
const LEARNED_BETWEEN_VERSIONS: Step[] = [
  { kind: "turn", at: 0 },
  { kind: "turn", at: 3 },
  { kind: "write", at: 0, entry: 0, clockStep: 0 },
  { kind: "write", at: 3, entry: 0, clockStep: 0 },
  { kind: "pull", at: 2, from: 0, afterFrames: undefined },
  { kind: "pull", at: 2, from: 3, afterFrames: undefined },
  { kind: "turn", at: 2 },
  { kind: "write", at: 2, entry: 0, clockStep: 0 },
];

const ROUNDS = Number(process.env.CONCORDAT_PROPERTY_RUNS ?? 20);

test("all nodes store identical values for a custom merge type, and nodes that implement the type merge them on read", async () => {
  let apart = 0;
  let removals = 0;
  await fc.assert(
    fc.property(
      fc.array(fc.boolean(), { minLength: NODES, maxLength: NODES }),
      fc.array(step, { minLength: 5, maxLength: 50, size: "max" }),
      async (knowing, steps) => {
        const history = await beginHistory(knowing);
        const { nodes } = history;
        for (const [index, item] of steps.entries()) {
          await play(history, item, `w${index}`);
          for (const each of nodes)
            for (const uuid of history.uuids) if ((await versionsAt(each, uuid)) > 1) apart += 1;
        }
        await heal(nodes);
        await expectJoined(history);
        await expectConverged(nodes);
        for (const { clock, replica } of nodes) {
          clock.advance(8 * DAY_MS);
          await replica.purge();
        }
        await expectConverged(nodes);
        await expectJoined(history);
        for (const removed of history.removed) removals += removed.size;
        await closeAll(nodes);
      },
    ),
    { numRuns: ROUNDS, examples: [[[false, false, false, false], LEARNED_BETWEEN_VERSIONS]] },
  );
  // Check that the runs reached both cases. In 60 runs, `apart` is typically about 150 and `removals` about 30, and
  // they rarely fall below half of that.
  expect(apart).toBeGreaterThan(ROUNDS / 10);
  expect(removals).toBeGreaterThan(ROUNDS / 10);
});

const beginHistory = async (knowing: readonly boolean[]): Promise<History> => {
  const nodes: TestNode[] = [];
  for (const knows of knowing) {
    const each = await testNode(`n${nodes.length}`, { attributes: knows ? KNOWN : UNKNOWN, clockSkewMaxMs: 60_000 });
    const [first] = nodes;
    if (first) await refreshFrom(each, first);
    nodes.push(each);
  }
  const [first] = nodes as [TestNode];
  const uuids: Uuid[] = [];
  for (let index = 0; index < ENTRIES; index += 1) uuids.push(await first.replica.create({ title: index }));
  await heal(nodes);
  const sets = () => uuids.map(() => new Set<string>());
  return { nodes, uuids, written: sets(), removed: sets() };
};

const play = async (history: History, item: Step, word: string): Promise<void> => {
  const each = history.nodes[item.at] as TestNode;
  const { replica } = each;
  switch (item.kind) {
    case "write": {
      each.clock.micros += item.clockStep;
      const uuid = history.uuids[item.entry] as Uuid;
      if (replica.schema === KNOWN) {
        await replica.modify(uuid, { words: word });
        history.written[item.entry]?.add(word);
      } else if (wordsIn(await replica.get(uuid)).size > 0) {
        await expect(replica.modify(uuid, { words: word })).rejects.toMatchObject({ code: "unknown_merge_kind" });
      }
      return;
    }
    case "remove": {
      const uuid = history.uuids[item.entry] as Uuid;
      for (const one of wordsIn(await replica.get(uuid))) history.removed[item.entry]?.add(one);
      return replica.modify(uuid, { words: REMOVE });
    }
    case "pull": {
      if (item.at === item.from) return;
      const { afterFrames } = item;
      await pullOnce(each, history.nodes[item.from] as TestNode, afterFrames === undefined ? {} : { afterFrames });
      return;
    }
    case "turn":
      return replica.setSchema(replica.schema === KNOWN ? UNKNOWN : KNOWN);
    case "restart":
      return restart(each, { attributes: replica.schema });
  }
};

const versionsAt = async ({ replica }: TestNode, uuid: Uuid): Promise<number> =>
  (await replica.get(uuid))?.unread.words?.versions.length ?? 0;

const expectJoined = async ({ nodes, uuids, written, removed }: History): Promise<void> => {
  for (const [index, uuid] of uuids.entries()) {
    const [first] = nodes as [TestNode];
    const held = wordsIn(await first.replica.get(uuid));
    const all = written[index] as Set<string>;
    for (const word of held) expect(all, `${word} was never written`).toContain(word);
    for (const word of all) if (!removed[index]?.has(word)) expect(held, `${word} was lost`).toContain(word);
    for (const { name, replica } of nodes) {
      const entry = await replica.get(uuid);
      expect(wordsIn(entry), name).toEqual(held);
      const isShown = replica.schema === KNOWN && held.size > 0;
      expect(entry?.attributes, name).toEqual({
        title: index,
        ...(isShown && { words: [...held].sort().join(" ") }),
      });
      expect(Object.keys(entry?.unread ?? {}), name).toEqual(
        replica.schema === KNOWN || held.size === 0 ? [] : ["words"],
      );
      expect((await replica.conflicts()).conflicts, name).toEqual([]);
    }
  }
};
