import { decodeValue } from "@concordat/protocol";
import { expect, test } from "vitest";
import { RULES, type RuleList } from "../database/rule-list.js";
import { domainRules, inDeclaredOrder, type Kinds } from "../index.js";
import { sortedAsDeclared, withOrderOf } from "../reindex/declared-order.js";
import { closeAll, heal, refreshFrom, restart, type TestNode, testNode } from "../testing/test-topology.js";

// The shared schema is a map with sorted keys, so the declaration order has to be replicated separately, alongside the
// rules.

const text = { type: "string" } as const;
const product = (...names: string[]): Kinds => ({ product: Object.fromEntries(names.map((name) => [name, text])) });
const program = (name: string, kinds: Kinds): Promise<TestNode> => testNode(name, { attributes: {}, ...{ kinds } });
const daemon = (name: string, attributes = {}): Promise<TestNode> => testNode(name, { attributes, rules: "domain" });
const orderOn = ({ replica }: TestNode, kind: string | undefined, names: string): string =>
  inDeclaredOrder(replica, kind, names.split(" ").sort()).join(" ");

test("a daemon preserves an application's attribute order across upgrades and manual schema changes", async () => {
  const [shop, node] = [await program("shop", product("sku", "name", "colour")), await daemon("daemon")];
  await refreshFrom(node, shop);
  const expectOrder = async (names: string): Promise<void> => {
    await heal([shop, node]);
    expect(orderOn(node, "product", names)).toBe(names);
  };
  await expectOrder("sku name colour");
  await restart(shop, { kinds: product("sku", "title", "name", "colour") });
  await expectOrder("sku title name colour");
  await domainRules(node.replica).state({ kind: "product", attribute: "brand", rules: text });
  await domainRules(node.replica).state({ kind: "product", attribute: "sku", rules: { index: true } });
  await expectOrder("sku title name colour brand");

  // Reordering attributes does not publish any rules, so the operator's index is kept.
  const { stated } = domainRules(node.replica);
  await restart(shop, { kinds: product("colour", "sku", "title", "name") });
  await expectOrder("colour sku title name brand");
  expect(domainRules(node.replica).stated).toEqual(expect.arrayContaining([...stated]));
  await closeAll([shop, node]);
});

test("attributes declared in a configuration file or by an operator keep their position when their settings change", async () => {
  const index = { index: true } as const;
  const [a, b] = [await daemon("a", { zone: index, mail: index, age: index }), await daemon("b")];
  await refreshFrom(b, a);
  const rules = domainRules(a.replica);
  for (const attribute of ["total", "number", "customer"]) {
    await rules.state({ kind: "order", attribute, rules: text });
    a.clock.advance(1);
  }
  await rules.state({ kind: "order", attribute: "total", rules: index });
  await restart(a, { attributes: { zone: { ordered: true }, mail: index, age: index } });
  await heal([a, b]);
  for (const node of [a, b]) {
    expect(orderOn(node, undefined, "zone mail age")).toBe("zone mail age");
    expect(orderOn(node, "order", "total number customer")).toBe("total number customer");
  }
  await closeAll([a, b]);
});

const RELEASED: RuleList = {
  "product\0kind": [10, "old", { default: "product" }],
  "product\0name": [10, "old", text],
  "product\0sku": [10, "old", text],
};

test("a schema from an older version is upgraded once to include the attribute order, and its rules are unchanged", () => {
  const declare = (list: RuleList, kinds: Kinds) => withOrderOf({ attributes: {}, kinds }, list, list, "new");
  const list = declare(RELEASED, product("sku", "name"));
  expect(decodeValue(RULES.encode(list))).toEqual({
    ...RELEASED,
    "product\0kind": [11, "new", { default: "product" }, { order: ["sku", "name"] }],
  });
  expect(declare(list, product("sku", "name"))).toBe(list);
  expect(declare(list, product("name"))).toBe(list);
});

test.each([null, 7, "text", { order: 7, since: "now" }, { order: [null] }])(
  "ignores the malformed attribute order %j from a peer",
  (bad) => {
    const list = Object.fromEntries(Object.entries(RELEASED).map(([name, one]) => [name, [...one, bad]]));
    expect(sortedAsDeclared(list as unknown as RuleList, "product", ["name", "sku"])).toEqual(["name", "sku"]);
  },
);
