import type { Uuid } from "@concordat/crdt";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { closeAll, expectConverged, pullOnce, refreshFrom, type TestNode, testNode } from "../testing/test-topology.js";

/** One step in a random history in which any node can be refreshed from any other, and removals are purged early. */
type Step =
  | { readonly kind: "create"; readonly at: number }
  | { readonly kind: "write"; readonly at: number; readonly entry: number; readonly change: "count" | "add" | "remove" }
  | { readonly kind: "delete"; readonly at: number; readonly entry: number }
  | { readonly kind: "pull"; readonly at: number; readonly from: number; readonly afterFrames: number | undefined }
  | { readonly kind: "refresh"; readonly at: number; readonly from: number }
  | { readonly kind: "purge"; readonly at: number }
  | { readonly kind: "pass"; readonly ms: number };

const NODES = 3;
const MAX_AGE_MS = 20;
const node = fc.nat(NODES - 1);
const entry = fc.nat(9);

const step: fc.Arbitrary<Step> = fc.oneof(
  { weight: 3, arbitrary: fc.record({ kind: fc.constant("create" as const), at: node }) },
  {
    weight: 6,
    arbitrary: fc.record({
      kind: fc.constant("write" as const),
      at: node,
      entry,
      change: fc.constantFrom("count" as const, "add" as const, "remove" as const),
    }),
  },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant("delete" as const), at: node, entry }) },
  {
    weight: 4,
    arbitrary: fc.record({
      kind: fc.constant("pull" as const),
      at: node,
      from: node,
      afterFrames: fc.option(fc.integer({ min: 4, max: 5 }), { nil: undefined, freq: 2 }),
    }),
  },
  { weight: 4, arbitrary: fc.record({ kind: fc.constant("refresh" as const), at: node, from: node }) },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant("purge" as const), at: node }) },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant("pass" as const), ms: fc.integer({ min: 1, max: 25 }) }) },
);

/** The acknowledged writes to one entry, on any node. */
interface Acknowledged {
  readonly uuid: Uuid;
  hits: number;
  readonly tags: Set<number>;
  /** The tags that were removed by a write that had seen them. */
  readonly removedTags: Set<number>;
  isDeleted: boolean;
}

interface History {
  readonly nodes: readonly TestNode[];
  readonly entries: Acknowledged[];
  /** The entries from which a refresh has discarded changes. */
  readonly handedOver: Set<Uuid>;
}

/** A node is refreshed from a partner that has missed a deletion, and the node has already purged that deletion. */
const PURGED_BEFORE_THE_REFRESH: Step[] = [
  { kind: "create", at: 2 },
  { kind: "pull", at: 1, from: 2, afterFrames: undefined },
  { kind: "delete", at: 1, entry: 0 },
  { kind: "pass", ms: 21 },
  { kind: "purge", at: 1 },
  { kind: "create", at: 0 },
  { kind: "refresh", at: 1, from: 0 },
];

const numRuns = Number(process.env.CONCORDAT_PROPERTY_RUNS ?? 20);

test("any sequence of refreshes preserves every deletion, and applies every acknowledged write exactly once", async () => {
  await fc.assert(
    fc.property(fc.array(step, { minLength: 10, maxLength: 50, size: "max" }), async (steps) => {
      const history = await begin();
      for (const [index, item] of steps.entries()) await play(history, item, index);
      await heal(history.nodes);
      for (const { clock } of history.nodes) clock.advance(MAX_AGE_MS + 60_000);
      for (const { replica } of history.nodes) await replica.purge();
      await expectConverged(history.nodes);
      await expectKept(history);
      await closeAll(history.nodes);
    }),
    { numRuns, examples: [[PURGED_BEFORE_THE_REFRESH]] },
  );
});

const begin = async (): Promise<History> => {
  const handedOver = new Set<Uuid>();
  const nodes: TestNode[] = [];
  for (let index = 0; index < NODES; index += 1) {
    const each = await testNode(`n${index}`, {
      changelogMaxAgeMs: MAX_AGE_MS,
      clockSkewMaxMs: 60_000,
      onDiscard: async (entries) => {
        for await (const { uuid } of entries) handedOver.add(uuid);
      },
    });
    const [first] = nodes;
    if (first) await refreshFrom(each, first);
    nodes.push(each);
  }
  return { nodes, entries: [], handedOver };
};

const play = async ({ nodes, entries }: History, item: Step, value: number): Promise<void> => {
  if (item.kind === "pass") {
    for (const { clock } of nodes) clock.advance(item.ms);
    return;
  }
  const at = nodes[item.at] as TestNode;
  switch (item.kind) {
    case "create":
      entries.push({
        uuid: await at.replica.create({ hits: 1 }),
        hits: 1,
        tags: new Set(),
        removedTags: new Set(),
        isDeleted: false,
      });
      return;
    case "purge":
      await at.replica.purge();
      return;
    case "pull": {
      const { afterFrames } = item;
      if (item.at !== item.from)
        await pullOnce(at, nodes[item.from] as TestNode, afterFrames === undefined ? {} : { afterFrames });
      return;
    }
    case "refresh":
      if (item.at !== item.from) await refreshFrom(at, nodes[item.from] as TestNode, { localDeletions: "keep" });
      return;
    default: {
      const known = entries[item.entry % Math.max(1, entries.length)];
      const shown = known && (await at.replica.get(known.uuid));
      if (known && shown) await write(at, known, item, (shown.attributes.tags ?? []) as number[], value);
    }
  }
};

const write = async (
  { replica }: TestNode,
  known: Acknowledged,
  item: Extract<Step, { kind: "write" | "delete" }>,
  tags: readonly number[],
  value: number,
): Promise<void> => {
  if (item.kind === "delete") {
    await replica.delete(known.uuid);
    known.isDeleted = true;
  } else if (item.change === "count") {
    await replica.modify(known.uuid, { hits: { increment: 1 } });
    known.hits += 1;
  } else if (item.change === "add") {
    await replica.modify(known.uuid, { tags: { add: [value] } });
    known.tags.add(value);
  } else if (tags[0] !== undefined) {
    await replica.modify(known.uuid, { tags: { remove: [tags[0]] } });
    known.removedTags.add(tags[0]);
  }
};

/** Makes every node pull from every other node. Lagging nodes are refreshed, and keep their deletions. */
const heal = async (nodes: readonly TestNode[]): Promise<void> => {
  for (let round = 0; round <= NODES; round += 1) {
    for (const consumer of nodes)
      for (const supplier of nodes) if (consumer !== supplier) await pullOrRefresh(consumer, supplier);
  }
};

const pullOrRefresh = async (consumer: TestNode, supplier: TestNode): Promise<void> => {
  const outcome = await pullOnce(consumer, supplier);
  if (outcome === "cut") throw new Error("nothing was to be cut");
  if (outcome.kind === "refresh-required") await refreshFrom(consumer, supplier, { localDeletions: "keep" });
  if (outcome.kind === "unwilling") await refreshFrom(supplier, consumer, { localDeletions: "keep" });
};

const expectKept = async ({ nodes, entries, handedOver }: History): Promise<void> => {
  const { replica } = nodes[0] as TestNode;
  for (const { uuid, hits, tags, removedTags, isDeleted } of entries) {
    const shown = await replica.get(uuid);
    if (isDeleted) {
      expect(shown, `${uuid} was deleted`).toBeUndefined();
      continue;
    }
    expect(handedOver.has(uuid), `${uuid} was handed over, though nobody has deleted it`).toBe(false);
    expect(shown?.attributes.hits, `increments of ${uuid}`).toBe(hits);
    const left = [...tags].filter((tag) => !removedTags.has(tag)).sort((one, other) => one - other);
    expect(((shown?.attributes.tags ?? []) as number[]).toSorted((one, other) => one - other)).toEqual(left);
  }
};
