/*
 * Two full nodes and two sites write, delete and revert, and replicate only occasionally, so that reverts start on
 * nodes that are out of sync. Once all nodes have synced, every revert is run again on a full node. The oracle has one
 * rule: each entry must match a simple replay of the unreverted transactions, unless it is reported as skipped or in a
 * conflict. In addition, a point-in-time read must be correct if it is marked complete, and the nodes must eventually
 * stop writing.
 */

import type { Uuid } from "@concordat/crdt";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import type { TestNode } from "../testing/test-topology.js";
import { UnequalCluster, type Verdicts } from "../testing/unequal-cluster.js";

interface Step {
  readonly cluster: UnequalCluster;
  readonly node: TestNode;
  readonly uuid: Uuid;
  readonly choice: number;
  /** A number that is unique to this step. */
  readonly turn: number;
}

const setRegister = ({ cluster, node, uuid }: Step, registers: Record<string, string>): Promise<void> =>
  cluster.modify(node, registers, { uuid, registers });

const increment = ({ cluster, node, uuid, turn }: Step): Promise<void> =>
  cluster.modify(node, { stock: { increment: 7 * turn - 100 } }, { uuid, increment: 7 * turn - 100 });

/** Each action, with its weight. */
const ACTIONS: Readonly<Record<string, readonly [weight: number, run: (step: Step) => Promise<void>]>> = {
  pull: [24, ({ cluster, choice }) => cluster.pull(choice)],
  interruptedPull: [5, ({ cluster, choice }) => cluster.pull(choice, { afterFrames: 2 + ((choice >> 3) % 4) })],
  revert: [24, ({ cluster, node, choice }) => cluster.revert(node, choice)],
  delete: [11, ({ cluster, node, uuid }) => cluster.delete(node, uuid)],
  status: [6, (step) => setRegister(step, { status: `s${step.turn}` })],
  code: [3, (step) => setRegister(step, { code: `c${step.choice % 3}` })],
  move: [2, (step) => setRegister(step, { area: step.choice % 2 === 0 ? "north" : "south" })],
  increment: [8, increment],
  addTag: [
    4,
    ({ cluster, node, uuid, turn }) =>
      cluster.modify(node, { tags: { add: [`t${turn}`] } }, { uuid, added: [`t${turn}`] }),
  ],
  removeTag: [6, ({ cluster, node, uuid, choice }) => cluster.removeTag(node, uuid, choice)],
  // Sync before assigning, because a concurrent increment would be added to the assigned value, which the replay does
  // not model. Later reverts may still be concurrent.
  assign: [
    2,
    async ({ cluster, node, uuid, turn }) => {
      await cluster.meet();
      await cluster.modify(node, { stock: 1_000 * turn }, { uuid, assigned: 1_000 * turn });
    },
  ],
  addLine: [1, ({ cluster, uuid, choice }) => cluster.addLine(cluster.nodes[choice % 2] as TestNode, uuid)],
  saveTwice: [1, ({ cluster }) => cluster.saveTwice()],
  keepLoser: [3, ({ cluster, choice }) => cluster.keepLoser(cluster.nodes[choice % 2] as TestNode, choice >> 1)],
  rollBack: [2, ({ cluster }) => cluster.rollBack()],
  clockAhead: [
    2,
    (step) =>
      step.cluster.whileAhead(async (node) => {
        await increment({ ...step, node });
        step.cluster.tick();
        await step.cluster.delete(node, step.uuid);
        step.cluster.tick();
        await step.cluster.revert(node, step.choice);
        step.cluster.tick();
      }),
  ],
  expire: [1, ({ cluster }) => cluster.expire()],
};

const anyStep = fc.record({
  action: fc.constantFrom(...Object.entries(ACTIONS).flatMap(([name, [weight]]) => Array<string>(weight).fill(name))),
  node: fc.constantFrom(0, 1, 2, 2, 3),
  entry: fc.oneof(fc.constant(0), fc.nat(11)),
  choice: fc.nat(255),
});

/** A revert that skipped every entry would satisfy the oracle, so the fraction of skipped entries is limited. */
const DECLINED_SHARE_MAX = 0.2;

it("each entry matches a replay of the unreverted transactions, or is reported as skipped or in conflict", async () => {
  const verdicts: Verdicts = { exact: 0, declined: 0, reverts: 0, restores: 0, completeReads: 0 };
  const history = fc.noBias(fc.array(anyStep, { minLength: 30, maxLength: 80, size: "max" }));
  await fc.assert(
    fc.property(history, async (steps) => {
      const cluster = await UnequalCluster.open(verdicts);
      try {
        for (const [at, { action, node, entry, choice }] of steps.entries()) {
          const uuid = cluster.entries[entry % cluster.entries.length] as Uuid;
          const step = { cluster, node: cluster.nodes[node] as TestNode, uuid, choice, turn: at + 1 };
          cluster.tick();
          cluster.log.push(`${action} on ${step.node.name} (${choice})`);
          await ACTIONS[action]?.[1](step);
        }
        await cluster.expire();
      } catch (cause) {
        throw new Error(cluster.log.join("\n"), { cause });
      } finally {
        await cluster.close();
      }
    }),
    // Each case takes about three times as long as a case in most other property tests.
    { numRuns: Math.ceil((fc.readConfigureGlobal().numRuns ?? 100) / 3) },
  );
  const share = verdicts.declined / (verdicts.declined + verdicts.exact);
  process.stdout.write(`${(100 * share).toFixed(1)}% of the entries were declined: ${JSON.stringify(verdicts)}\n`);
  expect(share).toBeLessThan(DECLINED_SHARE_MAX);
  expect(Math.min(verdicts.restores, verdicts.completeReads)).toBeGreaterThan(0);
});
