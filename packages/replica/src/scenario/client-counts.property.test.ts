import { parseUuid, type Uuid } from "@concordat/crdt";
import { memoryStorage } from "@concordat/storage";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type ClientCount, connect, openReplica, REMOVE, type Replica, type Schema } from "../index.js";

const attributes: Schema = { votes: { merge: "counter" } };
const ID = parseUuid("7f0e8c1e-52f6-4a8a-9f5e-0d5e6c1f2a3b") as Uuid;

const FIRST: ClientCount = { by: "ann", step: 0, total: 2 };

const node = fc.nat({ max: 2 });
const client = fc.constantFrom("ann", "bob");
const amount = fc.integer({ min: -3, max: 5 });

const steps = fc.array(
  fc.oneof(
    {
      weight: 5,
      arbitrary: fc.record({ does: fc.constant("count" as const), client, amount, sentTo: fc.array(node) }),
    },
    // This delivers an old message that was delayed for a long time.
    { weight: 2, arbitrary: fc.record({ does: fc.constant("repeat" as const), client, old: fc.nat(9), node }) },
    { weight: 2, arbitrary: fc.record({ does: fc.constant("increment" as const), amount, node }) },
    { weight: 3, arbitrary: fc.record({ does: fc.constant("meet" as const), node, other: node }) },
  ),
  { maxLength: 25 },
);

const meet = async (left: Replica, right: Replica): Promise<void> => {
  if (left === right) return;
  const { disconnect } = connect(left, right);
  await right.waitFor(left.token()); // An empty replica first has to copy the other's data.
  await left.waitFor(right.token());
  disconnect();
};

/**
 * Each node creates the entry itself, as happens when a web client retries because it does not know whether the first
 * node received its request.
 */
test.each([1, 3])(
  "a client's total is counted once, even if it is delivered repeatedly or to several nodes (%i creations)",
  async (creations) => {
    await fc.assert(
      fc.property(steps, async (all) => {
        const nodes = await Promise.all([0, 1, 2].map(() => openReplica({ storage: memoryStorage(), attributes })));
        const [first, ...others] = nodes as [Replica, ...Replica[]];
        for (const other of others) await meet(first, other);
        for (const one of nodes.slice(0, creations))
          await one.create({ votes: { ...FIRST } }, { uuid: ID, again: creations > 1 });
        if (creations === 1) for (const other of others) await meet(first, other);

        const sent: Record<string, ClientCount[]> = { ann: [FIRST], bob: [] };
        let incremented = 0;
        const send = (count: ClientCount | undefined, to: number) => count && nodes[to]?.modify(ID, { votes: count });
        for (const step of all) {
          if (step.does === "count") {
            const counts = sent[step.client] as ClientCount[];
            const total = (counts.at(-1)?.total ?? 0) + step.amount;
            counts.push({ by: step.client, step: counts.length, total });
            for (const to of step.sentTo) await send(counts.at(-1), to);
          } else if (step.does === "repeat") await send(sent[step.client]?.[step.old], step.node);
          else if (step.does === "increment") {
            await nodes[step.node]?.modify(ID, { votes: { increment: step.amount } });
            incremented += step.amount;
          } else await meet(nodes[step.node] as Replica, nodes[step.other] as Replica);
        }
        // Each client retries until some node has accepted its last total.
        for (const counts of Object.values(sent)) await send(counts.at(-1), 1);
        for (const one of [...others, ...others]) await meet(first, one);

        const total = incremented + Object.values(sent).reduce((sum, counts) => sum + (counts.at(-1)?.total ?? 0), 0);
        for (const one of nodes) {
          expect((await one.get(ID))?.attributes.votes ?? 0).toBe(total);
          expect((await one.get(ID))?.unread).toEqual({});
          expect((await one.conflicts()).conflicts).toEqual([]);
          expect((await one.verify()).problems).toEqual([]);
        }
        await Promise.all(nodes.map((one) => one.close()));
      }),
      { numRuns: 60 },
    );
  },
);

test("assigning a counter replaces the client totals so far, and later totals add to it", async () => {
  const nodes = await Promise.all([0, 1].map(() => openReplica({ storage: memoryStorage(), attributes })));
  const [left, right] = nodes as [Replica, Replica];
  await left.create({ votes: 10 }, { uuid: ID });
  await meet(left, right);
  for (const one of nodes) await one.modify(ID, { votes: { by: "ann", step: 1, total: 2 } });
  await meet(left, right);
  expect((await left.get(ID))?.attributes.votes).toBe(12);
  await right.modify(ID, { votes: 5 });
  await right.modify(ID, { votes: { by: "ann", step: 2, total: 3 } });
  await right.modify(ID, { votes: { by: "ann", step: 1, total: 2 } });
  await meet(left, right);
  for (const one of nodes) expect((await one.get(ID))?.attributes.votes).toBe(6);
  await left.modify(ID, { votes: REMOVE });
  await left.modify(ID, { votes: { by: "ann", step: 3, total: 4 } });
  await meet(left, right);
  for (const one of nodes) expect((await one.get(ID))?.attributes.votes).toBe(1);
  for (const wrong of [
    { by: "", step: 1, total: 1 },
    { by: "a", step: -1, total: 1 },
    { by: "a", step: 1, total: 0.5 },
  ])
    await expect(left.modify(ID, { votes: wrong })).rejects.toMatchObject({ code: "invalid_change" });
  await Promise.all(nodes.map((one) => one.close()));
});
