import type { Uuid } from "@concordat/crdt";
import { DEFAULT_LIMITS, ProtocolError } from "@concordat/protocol";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { outcomeOf } from "../api/failed-outcome.js";
import { type AttributeChanges, REMOVE, ReplicaError } from "../index.js";
import {
  closeAll,
  createEntries,
  dial,
  expectConverged,
  refreshFrom,
  type TestNode,
  topology,
} from "../testing/test-topology.js";
import { withoutFeatures } from "../testing/wire.js";

/** The limits are so low that a few writes fill an entry, and merging often exceeds them. */
const LIMITS = { ...DEFAULT_LIMITS, entryBytesMax: 1_200 };
const NODES = ["a", "b", "c"];
const ENTRIES = 2;

type Step =
  | {
      readonly kind: "add" | "take";
      readonly at: number;
      readonly entry: number;
      readonly place: Place;
      readonly name: number;
    }
  | { readonly kind: "delete"; readonly at: number; readonly entry: number }
  | {
      readonly kind: "pull" | "refresh";
      readonly at: number;
      readonly from: number;
      /** Whether the consumer announces no features. */
      readonly isCore: boolean;
      readonly afterFrames: number | undefined;
    };

type Place = "tags" | "settings" | "text" | "hits";

const node = fc.nat(NODES.length - 1);
const entry = fc.nat(ENTRIES - 1);
const write = fc.record({
  kind: fc.constantFrom("add" as const, "add" as const, "add" as const, "take" as const),
  at: node,
  entry,
  place: fc.constantFrom<Place>("tags", "tags", "settings", "text", "hits"),
  name: fc.nat(4),
});
const meeting = fc.record({
  kind: fc.constantFrom("pull" as const, "pull" as const, "pull" as const, "pull" as const, "refresh" as const),
  at: node,
  from: node,
  isCore: fc.boolean(),
  afterFrames: fc.option(fc.integer({ min: 2, max: 7 }), { nil: undefined }),
});
const step: fc.Arbitrary<Step> = fc.oneof(
  { weight: 8, arbitrary: write },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant("delete" as const), at: node, entry }) },
  { weight: 6, arbitrary: meeting },
);

const LARGE = 400;

const changeOf = ({ kind, place, name, at }: Extract<Step, { readonly name: number }>): AttributeChanges => {
  const large = `${at}${name}`.padEnd(LARGE, "-");
  switch (place) {
    case "tags":
      return {
        tags: kind === "add" ? { add: [large] } : { remove: NODES.map((_, by) => `${by}${name}`.padEnd(LARGE, "-")) },
      };
    case "settings":
      return { settings: kind === "add" ? { set: { [`key ${name}`]: large } } : { remove: [`key ${name}`] } };
    case "text":
      return { text: kind === "add" ? large.repeat(2) : REMOVE };
    case "hits":
      return { hits: { increment: kind === "add" ? 1 : -1 } };
  }
};

/** Runs one step. Only a write that adds data to an entry may be rejected because of its size. */
const play = async (nodes: readonly TestNode[], uuids: readonly Uuid[], item: Step): Promise<void> => {
  const at = nodes[item.at] as TestNode;
  if ("from" in item) return meet(at, nodes[item.from] as TestNode, item);
  const uuid = uuids[item.entry] as Uuid;
  try {
    if (item.kind === "delete") await at.replica.delete(uuid);
    else await at.replica.modify(uuid, changeOf(item));
  } catch (error) {
    const code = error instanceof ReplicaError ? error.code : undefined;
    const isFull = code === "entry_too_large" && item.kind === "add" && item.place !== "hits";
    if (!isFull && code !== "entry_deleted") throw error;
  }
};

type Meeting = Omit<Extract<Step, { readonly from: number }>, "at" | "from">;

const meet = async (consumer: TestNode, supplier: TestNode, { kind, isCore, afterFrames }: Meeting): Promise<void> => {
  if (consumer === supplier) return;
  const line = dial(consumer, supplier, { ...(afterFrames === undefined ? {} : { afterFrames }) });
  const over = isCore ? withoutFeatures(line) : line;
  try {
    if (kind === "refresh") await refreshFrom(consumer, supplier, { over, discardLocalChanges: true });
    else await outcomeOf(consumer.replica.pullFrom(over));
  } catch (error) {
    if (!(error instanceof ProtocolError && error.code === "connection_lost")) throw error;
  }
};

const add = (at: number, place: Place, name: number, of = 0): Step => ({ kind: "add", at, entry: of, place, name });
const whole = { isCore: false, afterFrames: undefined } as const;

/** A peer without features refreshes an entry of two parts. */
const REFRESHED_WITHOUT_A_PART: Step[] = [
  add(0, "tags", 1),
  add(1, "tags", 0),
  add(0, "tags", 0),
  { kind: "pull", at: 1, from: 0, ...whole },
  { kind: "pull", at: 2, from: 1, ...whole },
  { kind: "refresh", at: 1, from: 2, isCore: true, afterFrames: undefined },
  add(1, "hits", 4),
  { kind: "pull", at: 0, from: 2, isCore: true, afterFrames: 7 },
  { kind: "pull", at: 2, from: 1, isCore: true, afterFrames: 4 },
];

const REFRESHED_IN_PARTS: Step[] = [
  add(0, "tags", 0),
  add(2, "tags", 0),
  add(0, "tags", 1),
  { kind: "pull", at: 2, from: 0, ...whole },
  { kind: "refresh", at: 0, from: 2, ...whole },
];

/** The second refresh resends an entry that the first refresh has already stored. */
const REFRESH_CUT_AMONG_PARTS: Step[] = [
  add(0, "tags", 0),
  add(0, "tags", 0, 1),
  add(1, "tags", 0, 1),
  add(0, "tags", 1, 1),
  add(1, "tags", 0),
  add(0, "tags", 1),
  { kind: "pull", at: 1, from: 0, ...whole },
  { kind: "pull", at: 2, from: 1, ...whole },
  { kind: "refresh", at: 1, from: 2, isCore: false, afterFrames: 5 },
  { kind: "refresh", at: 1, from: 2, ...whole },
];

const DELETED_WHEN_TOO_LARGE: Step[] = [
  add(0, "settings", 0),
  add(1, "tags", 0),
  add(0, "tags", 0),
  { kind: "pull", at: 0, from: 1, ...whole },
  { kind: "delete", at: 0, entry: 0 },
];

const ROUNDS = Number(process.env.CONCORDAT_PROPERTY_RUNS ?? 20);

test("entries that become oversized through merging can be modified, deleted, pulled and copied, even by peers without features", async () => {
  let largest = 0;
  await fc.assert(
    fc.property(fc.array(step, { minLength: 10, maxLength: 60, size: "max" }), fc.boolean(), async (steps, isCore) => {
      const nodes = await topology(NODES, { limits: LIMITS });
      const uuids = await createEntries(nodes[0] as TestNode, ENTRIES);
      const healed = { kind: "pull", isCore, afterFrames: undefined } as const;
      const heal = async (): Promise<void> => {
        for (const _ of nodes) for (const at of nodes) for (const from of nodes) await meet(at, from, healed);
      };
      await heal();
      for (const item of steps) await play(nodes, uuids, item);
      await heal();
      await expectConverged(nodes);
      for (const { replica } of nodes) largest = Math.max(largest, replica.status().totals.recordBytes / ENTRIES);
      await closeAll(nodes);
    }),
    {
      numRuns: ROUNDS,
      examples: [
        [REFRESHED_WITHOUT_A_PART, false],
        [REFRESHED_IN_PARTS, false],
        [DELETED_WHEN_TOO_LARGE, false],
        [REFRESH_CUT_AMONG_PARTS, false],
      ],
    },
  );
  expect(largest).toBeGreaterThan(LIMITS.entryBytesMax);
});
