import type { Uuid } from "@concordat/crdt";
import { ProtocolError } from "@concordat/protocol";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import {
  closeAll,
  expectConverged,
  expectSound,
  heal,
  pullOnce,
  restart,
  type TestNode,
  topology,
} from "../testing/test-topology.js";

const NODES = 3;
const MINUTE_MICROS = 60_000_000;
const YEAR_MICROS = 365 * 24 * 60 * MINUTE_MICROS;

/** One step in a random history in which clocks are set incorrectly and then corrected. */
type Step =
  | { readonly kind: "create" | "count" | "add" | "remove" | "retitle" | "restart"; readonly at: number }
  | { readonly kind: "pull"; readonly at: number; readonly from: number; readonly frames: number | undefined }
  | { readonly kind: "set-clock"; readonly at: number; readonly wrongMicros: number };

const node = fc.nat(NODES - 1);
const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 8,
    arbitrary: fc.record({ kind: fc.constantFrom("create", "count", "add", "remove", "retitle"), at: node }),
  },
  {
    weight: 6,
    arbitrary: fc.record({
      kind: fc.constant("pull" as const),
      at: node,
      from: node,
      frames: fc.option(fc.integer({ min: 1, max: 4 }), { nil: undefined, freq: 4 }),
    }),
  },
  {
    weight: 4,
    arbitrary: fc.record({
      kind: fc.constant("set-clock" as const),
      at: node,
      wrongMicros: fc.constantFrom(0, 0, 0, YEAR_MICROS, 2 * YEAR_MICROS, 7 * MINUTE_MICROS, -YEAR_MICROS),
    }),
  },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant("restart" as const), at: node }) },
);

/** The acknowledged writes, and the current error of each clock. */
interface History {
  readonly nodes: readonly TestNode[];
  readonly shared: Uuid;
  readonly wrongMicros: number[];
  readonly created: Uuid[];
  count: number;
}

/**
 * A retention period that is long enough to prevent any purge. These nodes have no configured partners, so a purge
 * would trust an incorrect clock.
 */
const WITHOUT_PURGES = { changelogMaxAgeMs: (10 * YEAR_MICROS) / 1_000 };

const ROUNDS = Number(process.env.CONCORDAT_PROPERTY_RUNS ?? 20);

test("after temporary clock errors, every write is applied exactly once on all nodes, in causal order", async () => {
  let waited = 0;
  await fc.assert(
    fc.property(fc.array(step, { minLength: 8, maxLength: 40, size: "max" }), async (steps) => {
      const nodes = await topology(["a", "b", "c"], WITHOUT_PURGES);
      const [first] = nodes as [TestNode];
      const shared = await first.replica.create({ hits: 0, tags: [], title: "first" });
      await heal(nodes);
      const history: History = { nodes, shared, wrongMicros: nodes.map(() => 0), created: [], count: 0 };
      for (const [number, one] of steps.entries()) await play(history, one, number);
      for (const at of nodes.keys()) setClock(history, at, 0);
      for (let round = 0; round < 2; round += 1) await meetAll(nodes);
      // Future timestamps that several nodes share are not corrected, so those changes are applied only when the clocks
      // catch up with them.
      const newestMicros = Math.max(
        ...nodes.flatMap(({ replica }) => [...replica.ruv().values()].map(({ seen }) => seen)),
      );
      const aheadMicros = newestMicros - first.clock.micros;
      if (aheadMicros > 5 * MINUTE_MICROS) {
        waited += 1;
        for (const { clock } of nodes) clock.micros += aheadMicros;
      }
      await heal(nodes);
      for (const { name, replica } of nodes) {
        expect((await replica.get(shared))?.attributes.hits, name).toBe(history.count);
        expect(await replica.getMany(history.created), name).not.toContain(undefined);
      }
      await expectConverged(nodes);
      await closeAll(nodes);
    }),
    { numRuns: ROUNDS },
  );
  expect(waited).toBeLessThan(ROUNDS / 2);
});

const play = async (history: History, one: Step, number: number): Promise<void> => {
  const { nodes, shared } = history;
  for (const { clock } of nodes) clock.advance(1);
  const { replica } = nodes[one.at] as TestNode;
  switch (one.kind) {
    case "create":
      history.created.push(await replica.create({ title: number, hits: number }));
      return;
    case "count":
      await replica.modify(shared, { hits: { increment: number + 1 } });
      history.count += number + 1;
      return;
    case "add":
    case "remove": {
      await replica.modify(shared, { tags: { [one.kind]: ["x"] } });
      // The last write was made after its node had received all other writes.
      const { tags } = (await replica.get(shared))?.attributes ?? {};
      expect(tags ?? []).toEqual(one.kind === "add" ? ["x"] : []);
      return;
    }
    case "retitle":
      return replica.modify(shared, { title: number });
    case "restart":
      return restart(nodes[one.at] as TestNode);
    case "set-clock":
      return setClock(history, one.at, one.wrongMicros);
    case "pull":
      if (one.at === one.from) return;
      await meet(nodes[one.at] as TestNode, nodes[one.from] as TestNode, one.frames);
      await expectSound([nodes[one.at] as TestNode, nodes[one.from] as TestNode]);
  }
};

const setClock = ({ nodes, wrongMicros }: History, at: number, micros: number): void => {
  const { clock } = nodes[at] as TestNode;
  clock.micros += micros - (wrongMicros[at] ?? 0);
  wrongMicros[at] = micros;
};

const meetAll = async (nodes: readonly TestNode[]): Promise<void> => {
  for (const consumer of nodes) for (const supplier of nodes) if (consumer !== supplier) await meet(consumer, supplier);
};

/** Pulls once. The pull may be rejected because of an incorrect clock. */
const meet = async (consumer: TestNode, supplier: TestNode, frames?: number): Promise<void> => {
  try {
    const outcome = await pullOnce(consumer, supplier, frames === undefined ? {} : { afterFrames: frames });
    if (outcome !== "cut") expect(["up-to-date", "applied"]).toContain(outcome.kind);
  } catch (error) {
    if (!(error instanceof ProtocolError && error.code === "clock_skew")) throw error;
  }
};
