import { memoryStorage } from "@concordat/storage";
import { expect, onTestFinished, test, vi } from "vitest";
import { FORMER_ROWS } from "../database/meta.js";
import {
  declaredKinds,
  domainRules,
  type KindReplica,
  type Kinds,
  openReplica,
  type RuleChange,
  SILENT_LOG,
} from "../index.js";
import { backupOf, inPieces } from "../testing/backups.js";
import { closeAll, heal, pullOnce, refreshFrom, restart, type TestNode, testNode } from "../testing/test-topology.js";
import { conflictsOf, duplicates, expectSameViews, only } from "../testing/views.js";

// A domain has one shared list of rules. Rules from applications' kinds and from configuration files are published to
// that list, and daemons enforce them.

const price = { type: "number" } as const;
const program = (name: string, kinds: Kinds): Promise<TestNode> => testNode(name, { attributes: {}, ...{ kinds } });
const daemon = (name: string, attributes = {}): Promise<TestNode> => testNode(name, { attributes, rules: "domain" });
const schemaOf = ({ replica }: TestNode) =>
  Object.fromEntries(declaredKinds(replica).map(({ name, schema }) => [name, schema]));

const kindOf = ({ replica }: TestNode, kind: string) =>
  (replica as unknown as KindReplica<Kinds>).kinds[kind] as NonNullable<KindReplica<Kinds>["kinds"][string]>;

test("a daemon receives an application's kinds before their entries, and rejects writes that violate the kinds", async () => {
  const [shop, node] = [await program("shop", { product: { price } }), await daemon("daemon")];
  await refreshFrom(node, shop);
  await pullOnce(node, shop);
  expect(schemaOf(node)).toEqual({ product: { price } });
  await expect(node.replica.create({ kind: "product", price: "12" })).rejects.toMatchObject({ code: "entry_invalid" });
  await node.replica.create({ kind: "product", price: 12 });
  await closeAll([shop, node]);
});

test("a daemon that receives kinds while its database is empty passes verification", async () => {
  const [shop, node] = [await program("shop", { product: { price } }), await daemon("daemon")];
  await refreshFrom(node, shop);
  await pullOnce(node, shop);
  await shop.replica.create({ kind: "product", price: 12 });
  await pullOnce(node, shop);
  expect((await node.replica.verify()).problems).toEqual([]);
  await closeAll([shop, node]);
});

test("upgrading an application updates the shared schema, and restarting the old version does not downgrade it", async () => {
  const first = { product: { price, code: { type: "string", unique: true, required: true } } } as const;
  const second = { product: { price: { type: "integer" }, total: { type: "integer" } } } as const;
  const [a, b] = [await program("a", first), await program("b", first)];
  await refreshFrom(b, a);
  const node = await daemon("daemon");
  await refreshFrom(node, a);
  await heal([a, b, node]);
  await restart(a, { kinds: second });
  await heal([a, b, node]);
  const after = { product: { price: { type: "integer" }, code: { type: "string" }, total: { type: "integer" } } };
  expect(schemaOf(node)).toEqual(after);
  await restart(b);
  await heal([a, b, node]);
  expect(schemaOf(node)).toEqual(after);
  await restart(a);
  await heal([a, b, node]);
  expect(schemaOf(node)).toEqual({ product: { ...first.product, total: { type: "integer" } } });
  await closeAll([a, b, node]);
});

test("a unique attribute of one node has the same effect on a node that has received the rule", async () => {
  const [a, b] = [await daemon("a", { name: { unique: true, index: true } }), await daemon("b")];
  await refreshFrom(b, a);
  const owner = await b.replica.create({ name: "ann" });
  a.clock.advance(1_000);
  await a.replica.create({ name: "ann" });
  await heal([a, b]);
  const shown = async ({ replica }: TestNode) =>
    (await replica.list()).entries.filter(({ attributes }) => attributes.name === "ann").length;
  expect([await shown(a), await shown(b)]).toEqual([2, 2]);
  for (const { replica } of [a, b]) {
    expect((await replica.find({ attribute: "name", value: "ann" })).entries).toMatchObject([{ uuid: owner }]);
    const { conflicts } = await replica.conflicts();
    expect(conflicts).toMatchObject([{ kind: "unique", attribute: "name", winner: { uuid: owner } }]);
  }
  await expect(b.replica.create({ name: "ann" })).rejects.toMatchObject({ code: "unique_violation" });
  await a.replica.setSchema({});
  await heal([a, b]);
  await b.replica.create({ name: "ann" });
  await closeAll([a, b]);
});

test("a unique conflict can be resolved with the ID of a node that has declared the rule, or has received it", async () => {
  const [a, b] = [await daemon("a", { name: { unique: true } }), await daemon("b")];
  await refreshFrom(b, a);
  for (const [lister, resolver] of [
    [a, b],
    [b, a],
  ] as const) {
    for (const { replica } of [a, b]) await replica.create({ name: lister.name });
    await heal([a, b]);
    const { id, winner } = only(await conflictsOf(lister));
    expect(await resolver.replica.conflict(id)).toMatchObject({ winner });
    await resolver.replica.resolveConflict(id, { action: "keep-winner" });
    await heal([a, b]);
    expect(await conflictsOf(lister)).toEqual([]);
  }
  await closeAll([a, b]);
});

test("when domains merge, the surviving domain keeps a unique value under a received rule", async () => {
  const attributes = { name: { unique: true } };
  const [here, old, there] = [await daemon("here", attributes), await daemon("old", attributes), await daemon("there")];
  await refreshFrom(there, old);
  await heal([old, there]);
  const earlier = await there.replica.create({ name: "ada" });
  here.clock.advance(60_000);
  await here.replica.create({ name: "ada" });
  await refreshFrom(there, here, { keepLocalChanges: true });
  await heal([here, there]);
  for (const node of [here, there]) expect(await duplicates(node)).toEqual([earlier]);
  await closeAll([here, old, there]);
});

test.each([
  ["a value", { unique: true }, "ada"],
  ["an element", { unique: true, merge: "set" }, ["ada"]],
  ["a composite key", { uniqueWith: ["team"] }, "ada"],
] as const)("when domains merge, the surviving domain keeps %s that is unique in a kind", async (_, rules, name) => {
  const kinds = { person: { name: { ...rules, stored: "login" }, team: {} } };
  const [here, there] = [await program("here", kinds), await program("there", kinds)];
  const person = { kind: "person", login: name, team: "red" };
  const earlier = await there.replica.create(person);
  here.clock.advance(60_000);
  await here.replica.create(person);
  await refreshFrom(there, here, { keepLocalChanges: true });
  await heal([here, there]);
  for (const node of [here, there]) {
    expect(only(await conflictsOf(node)).losers).toMatchObject([{ uuid: earlier }]);
    expect((await node.replica.get(earlier))?.attributes).toEqual(person);
  }
  await closeAll([here, there]);
});

test("a reference to a deleted entry is also hidden on a node that has received the rule", async () => {
  const [a, b] = [await daemon("a", { group: { reference: true } }), await daemon("b")];
  const group = await a.replica.create({});
  const member = await a.replica.create({ group });
  await refreshFrom(b, a);
  await heal([a, b]);
  const feed = b.replica.changes();
  await a.replica.delete(group);
  await heal([a, b]);
  await expectSameViews([a, b]);
  expect(await b.replica.get(member)).toMatchObject({ hidden: ["group"], hiddenValues: { group } });
  const [last, changed] = [await b.replica.create({}), new Set<unknown>()];
  for await (const { uuid } of feed) if (changed.add(uuid).has(last)) break;
  expect(changed).toContain(member);
  await closeAll([a, b]);
});

test("backups include the shared schema, and a node that joins another domain adopts that domain's schema", async () => {
  const a = await daemon("a", { name: { unique: true } });
  await a.replica.create({ name: "ann" });
  const restored = await daemon("restored");
  await restored.replica.restore({ backup: inPieces(await backupOf(a)), discardLocalChanges: true });
  await expect(restored.replica.create({ name: "ann" })).rejects.toMatchObject({ code: "unique_violation" });
  const other = await daemon("other", { name: { merge: "set" }, code: { unique: true } });
  await refreshFrom(other, a, { keepLocalChanges: true });
  await heal([a, other]);
  await expect(a.replica.create({ name: "ann" })).rejects.toMatchObject({ code: "unique_violation" });
  expect(a.replica.schema).toMatchObject({ name: { unique: true }, code: { unique: true } });
  await closeAll([a, restored, other]);
});

test("an operator can count the entries that would violate a rule, add the rule, and remove it", async () => {
  const [shop, node] = [
    await program("shop", { product: { price, code: {}, maker: {} }, maker: {} }),
    await daemon("d"),
  ];
  await refreshFrom(node, shop);
  await pullOnce(node, shop);
  const maker = await node.replica.create({ kind: "maker" });
  const { uuid: gone } = (await node.replica.get(await node.replica.create({ kind: "maker" }))) as {
    readonly uuid: typeof maker;
  };
  await node.replica.delete(gone);
  for (const [code, made] of [
    ["1", maker],
    ["2", maker],
    ["2", gone],
    [2, maker],
  ] as const)
    await node.replica.create({ kind: "product", code, maker: made });
  await node.replica.create({ code: "2" });
  const rules = domainRules(node.replica);
  const ofProduct = (attribute: string, own: RuleChange["rules"]): RuleChange => ({
    kind: "product",
    attribute,
    rules: own,
  });
  const breaks = (attribute: string, own: RuleChange["rules"]) => rules.breaksOf(ofProduct(attribute, own));
  expect(await breaks("code", { unique: true })).toBe(1);
  expect(await breaks("code", { type: "string" })).toBe(1);
  expect(await breaks("price", { required: true })).toBe(4);
  expect(await breaks("maker", { reference: "maker" })).toBe(1);
  expect(await rules.breaksOf({ attribute: "code", rules: { unique: true } })).toBe(2);
  await expect(breaks("code", { type: "text" })).rejects.toMatchObject({ code: "invalid_schema" });

  await rules.state(ofProduct("code", { unique: true }));
  const again = node.replica.create({ kind: "product", code: "1" });
  await expect(again).rejects.toMatchObject({ code: "unique_violation" });
  await restart(shop);
  await heal([shop, node]);
  expect(schemaOf(node).product).toMatchObject({ code: { unique: true }, price });
  await rules.state({ kind: "product", attribute: "code" });
  await node.replica.create({ kind: "product", code: "1" });
  await closeAll([shop, node]);
});

test("a string that an older application version writes to a set causes no conflict, even on a daemon", async () => {
  const patient = (merge?: "set"): Kinds => ({ patient: { allergies: { type: "string", ...(merge && { merge }) } } });
  const [north, south] = [await program("north", patient()), await program("south", patient())];
  await refreshFrom(south, north);
  await restart(south, { ...{ kinds: patient("set") } });
  const node = await daemon("daemon");
  await refreshFrom(node, south);
  const bob = await node.replica.create({ kind: "patient", allergies: ["nuts", "eggs"] });
  await heal([north, south, node]);
  await kindOf(north, "patient").modify(bob, { allergies: "dust" });
  await heal([north, south, node]);
  expect((await kindOf(south, "patient").get(bob))?.attributes.allergies).toEqual(["dust", "eggs", "nuts"]);
  for (const { replica } of [south, node]) expect((await replica.conflicts()).conflicts).toEqual([]);
  expect((await north.replica.conflicts()).conflicts).toHaveLength(1);
  await closeAll([north, south, node]);
});

test.each([{ unique: true }, { reference: true }])(
  "a refreshed copy has the index rows for the shared rule %o",
  async (rules) => {
    const [a, b] = [await daemon("a"), await daemon("b")];
    await domainRules(a.replica).state({ attribute: "other", rules });
    await refreshFrom(b, a);
    await pullOnce(b, a);
    await a.replica.create({ other: await a.replica.create({}) });
    await refreshFrom(b, a);
    for (const { replica } of [a, b]) expect((await replica.verify()).problems).toEqual([]);
    await closeAll([a, b]);
  },
);

test("rejects a rule that would make the shared schema too large to replicate", async () => {
  const [a, b] = [await daemon("a"), await daemon("b")];
  await refreshFrom(b, a);
  const state = (attribute: string): Promise<void> =>
    domainRules(a.replica).state({ kind: "page", attribute, rules: { default: "x".repeat(600_000) } });
  await state("first");
  await expect(state("second")).rejects.toMatchObject({
    code: "invalid_schema",
    message: expect.stringMatching(/Remove rules/),
  });
  await pullOnce(b, a);
  expect(Object.keys(schemaOf(b).page ?? {})).toEqual(["first"]);
  await domainRules(a.replica).state({ kind: "page", attribute: "first" });
  await state("second");
  await closeAll([a, b]);
});

test("opening a replica logs a warning if its kinds are too large to replicate", async () => {
  const warn = vi.fn();
  const kinds = { page: { text: { default: "x".repeat(1_100_000) } } };
  const replica = await openReplica({ storage: memoryStorage(), kinds, log: { ...SILENT_LOG, warn } });
  expect(warn).toHaveBeenCalledWith("rules_too_long", expect.stringContaining("Remove rules"));
  await replica.close();
});

test("a node can query by a unique attribute or reference that only its partners have declared", async () => {
  const rules = { name: { unique: true }, boss: { reference: true } };
  const [a, b] = [await daemon("a", rules), await daemon("b")];
  await refreshFrom(b, a);
  const ann = await b.replica.create({ name: "ann" });
  const bo = await b.replica.create({ name: "bo", boss: ann });
  expect((await b.replica.query({ where: { name: "ann" } })).entries).toMatchObject([{ uuid: ann }]);
  expect((await b.replica.query({ where: { boss: ann } })).entries).toMatchObject([{ uuid: bo }]);
  await closeAll([a, b]);
});

const RULES = [{ required: true }, { required: false }, { type: "string" }, { index: true }, { unique: true }] as const;

test.each(RULES.flatMap((first) => RULES.filter((one) => one !== first).map((next) => [first, next])))(
  "building the indexes for %o and then for %o terminates",
  async (first, next) => {
    const node = await daemon("daemon");
    await node.replica.create({ mail: "a" });
    // An endless loop would prevent any timer from running.
    const read = FORMER_ROWS.read.bind(FORMER_ROWS);
    const looks = vi.spyOn(FORMER_ROWS, "read").mockImplementation((store) => {
      if (looks.mock.calls.length > 50) throw new Error("no end");
      return read(store);
    });
    onTestFinished(() => looks.mockRestore());
    for (const rules of [first, next]) {
      await domainRules(node.replica).state({ attribute: "mail", rules });
      await new Promise((resolve) => setImmediate(resolve));
    }
    expect((await node.replica.verify()).problems).toEqual([]);
    expect(looks.mock.calls.length).toBeLessThan(50);
    await closeAll([node]);
  },
);
