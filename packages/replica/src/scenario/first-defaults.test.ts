// Each test changes a default after an entry without a value exists, and checks what that entry returns.
import { memoryStorage } from "@concordat/storage";
import { expect, it, onTestFinished } from "vitest";
import { domainRules, type KindReplica, type Kinds, storedSchema } from "../index.js";
import {
  closeAll,
  expectSound,
  heal,
  refreshFrom,
  restart,
  type TestNode,
  testNode,
} from "../testing/test-topology.js";

const withRate = (rules: object) => ({
  attributes: {},
  kinds: {
    fee: { city: { type: "string", indexWith: ["rate"] }, rate: { type: "integer", ordered: true, ...rules } },
  } as Kinds,
});

const feesOf = ({ replica }: TestNode) =>
  (replica as KindReplica<Kinds>).kinds.fee as KindReplica<Kinds>["kinds"][string];

/** Returns each entry's rate by city, and checks that the indexes agree. */
const ratesAt = async (node: TestNode): Promise<Record<string, unknown>> => {
  const { entries } = await feesOf(node).query();
  for (const { attributes } of entries) expect(await feesOf(node).count({ ...attributes } as never)).toBe(1);
  await expectSound([node]);
  return Object.fromEntries(entries.map(({ attributes }) => [attributes.city, attributes.rate]));
};

/** Opens two nodes with an entry from before the first default. Only the first node has that default, which is 5. */
const startPair = async (): Promise<[TestNode, TestNode]> => {
  const [a, b] = [await testNode("a", withRate({})), await testNode("b", withRate({}))];
  onTestFinished(() => closeAll([a, b]));
  await feesOf(a).create({ city: "old" });
  await refreshFrom(b, a);
  await restart(a, withRate({ default: 5 }));
  return [a, b];
};

it("a changed default serves only new entries, also through a tool that reads the stored schema", async () => {
  const [a] = await startPair();
  for (const rate of [6, 7]) {
    await restart(a, withRate({ default: rate }));
    await feesOf(a).create({ city: `new ${rate}` });
  }
  await a.replica.close();
  await restart(a, await storedSchema(a.options.storage));
  await feesOf(a).create({ city: "imported" });
  expect(await ratesAt(a)).toEqual({ old: 5, "new 6": 6, "new 7": 7, imported: 7 });
});

it("a new node returns the first default as soon as it has the data", async () => {
  const [a] = await startPair();
  const added = await testNode("added", { ...withRate({ default: 6 }), storage: memoryStorage() });
  onTestFinished(() => added.replica.close());
  await refreshFrom(added, a);
  await feesOf(added).create({ city: "new" });
  expect(await ratesAt(added)).toEqual({ old: 5, new: 6 });
});

it("a node that has skipped the first default learns it from its partner", async () => {
  const [a, b] = await startPair();
  b.clock.advance(1_000);
  await restart(b, withRate({ default: 6 }));
  await heal([a, b]);
  for (const node of [a, b]) expect(await ratesAt(node)).toEqual({ old: 5 });
});

it("an operator's change keeps the first default, unless that default no longer fits the type", async () => {
  const [a] = await startPair();
  await restart(a, { kinds: undefined, rules: "domain" });
  const rates: unknown[] = [];
  for (const rules of [{ default: 6 }, { type: "number" }, { type: "string", default: "low" }, { default: "high" }]) {
    await domainRules(a.replica).state({ kind: "fee", attribute: "rate", rules });
    rates.push((await feesOf(a).query()).entries[0]?.attributes.rate);
  }
  expect(rates).toEqual([5, 5, "low", "low"]);
});
