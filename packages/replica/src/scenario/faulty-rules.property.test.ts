import type { Value } from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { outcomeOf } from "../api/failed-outcome.js";
import { HISTORY_RULE, LOSSES_RULE, nameOfRule } from "../database/rule-list.js";
import { dialLiar, LIAR } from "../testing/lying-partner.js";
import { restart, testNode } from "../testing/test-topology.js";

const NAMES = ["", "a", "b", "kind", "item", "__proto__", "constructor", "a\0b", "x".repeat(3_000)];
const RULES =
  "type merge unique uniqueWith index indexWith ordered reference belongs required default initial name order ids";

const name = fc.constantFrom(...NAMES);
const scalar = fc.oneof(
  name,
  fc.constantFrom<Value>(true, false, -1, 1.5, "counter", "set", "date", "cascade", { toString: 1 }),
);
const value = fc.oneof(fc.constant(true), scalar, fc.array(scalar, { maxLength: 2 }));
const ruleName = fc.oneof(
  {
    weight: 5,
    arbitrary: fc
      .tuple(fc.oneof(fc.constantFrom("", "item"), name), name)
      .map(([kind, attribute]) => nameOfRule(kind, attribute)),
  },
  fc.constantFrom(HISTORY_RULE, LOSSES_RULE, nameOfRule("", "x.concordat/unknown")),
);
const rules = fc.dictionary(fc.constantFrom(...RULES.split(" ")), value, { maxKeys: 2 });
const ruleList = fc.dictionary(ruleName, fc.tuple(fc.constant(2 ** 51), fc.constant(LIAR), rules, value), {
  minKeys: 4,
});

test.each([
  { rules: "domain", attributes: {} },
  { kinds: { item: { a: {}, b: { index: true } } }, attributes: {}, history: true },
] as const)("a node opens whatever schema a partner has sent: %j", (options) =>
  fc.assert(
    fc.property(ruleList, async (list) => {
      const node = await testNode("victim", options);
      await node.replica.create({ kind: "item", a: 1, b: "text" });
      const hello = { domainRules: encodeValue(list) };
      await outcomeOf(node.replica.pullFrom(dialLiar(node, { hello, reply: { type: "no-changes" } })));
      await restart(node);
      expect(node.replica.status().totals.liveEntries).toBe(1);
      await node.replica.close();
    }),
  ),
);
