// A page and its server can have different versions of the schema. They then agree on a value, or say that they do not.
import type { Client } from "@concordat/client";
import type { KindReplica, Kinds, StandardSchema } from "@concordat/replica";
import * as v from "valibot";
import { describe, expect, onTestFinished, test } from "vitest";
import * as z from "zod";
import { Device, SyncWorld } from "../testing/sync-world.js";

const area = { type: "string", index: true } as const;

/** Starts a node with one pet, whose attributes beyond the area and the name are `rules`. */
const setUp = async (rules: Kinds[string], values: object) => {
  const kindsWith = (more: Kinds[string]): Kinds => ({ pet: { area, name: { type: "string" }, ...more } });
  const world = new SyncWorld({ replica: { kinds: kindsWith(rules), area: "area" } });
  onTestFinished(() => world.close());
  const node = await world.addNode();
  const pets = () => Object((node.db as unknown as KindReplica<Kinds>).kinds.pet);
  const id = await pets().create({ area: "north", name: "Rex", ...values });
  world.grant("ann", ["north"], { kinds: ["pet"] as never });
  const device = new Device(world, "ann");
  const open = async (more: Kinds[string]) => {
    const db = (await device.openTab({ kinds: kindsWith(more) })) as unknown as Client<Kinds>;
    await db.sync();
    return { db, pet: Object(db.kinds.pet) };
  };
  return { id, node, pets, open, deploy: (more: Kinds[string]) => node.restart(kindsWith(more)) };
};

describe.for([
  ["does not declare", {}],
  ["declares with a narrower type", { dose: { type: "integer" } }],
] as const)("a value that the server %s", ([, older]) => {
  const newer = { dose: { type: "number", default: 1, index: true } } as const;

  test("never reads as the default, and is reported until the server has been upgraded", async () => {
    const { deploy, id, open } = await setUp(newer, { dose: 2.5 });
    await deploy(older);
    const { db, pet } = await open(newer);
    expect((await pet.get(id)).attributes).toEqual({ area: "north", name: "Rex" });
    expect(db.status().problem).toMatchObject({ code: "schema_mismatch", message: expect.stringContaining('"dose"') });
    expect([await pet.count({ dose: 1 }), (await pet.query({ where: { dose: 1 } })).entries]).toEqual([0, []]);

    await pet.modify(id, { name: "Max" });
    expect((await pet.get(id)).attributes).toEqual({ area: "north", name: "Max" });
    await deploy(newer);
    await db.sync();
    expect((await pet.get(id)).attributes).toEqual({ area: "north", name: "Max", dose: 2.5 });
    await expect.poll(() => db.status().problem).toBeUndefined();
  });

  test("is not replaced by a user who has not seen it, and the write is listed", async () => {
    const { deploy, id, open } = await setUp(newer, { dose: 2.5 });
    await deploy(older);
    const { db, pet } = await open(newer);
    await pet.modify(id, { name: "Max", dose: 1 });
    await db.sync();
    expect(db.status().rejected).toMatchObject([{ code: "version_mismatch", attribute: "dose" }]);
  });

  test("does not concern a page with the server's schema", async () => {
    const { deploy, id, open } = await setUp(newer, { dose: 2.5 });
    await deploy(older);
    const { db, pet } = await open(older);
    expect([(await pet.get(id)).unread, db.status().problem]).toEqual([{}, undefined]);
  });
});

test("a newer page returns its default if the server stores no value", async () => {
  const { id, open } = await setUp({}, {});
  const { db, pet } = await open({ dose: { type: "number", default: 1 } });
  expect([(await pet.get(id)).attributes.dose, db.status().problem]).toEqual([1, undefined]);
});

/** A validator that does not describe itself. */
const handmade = (names: readonly string[]): StandardSchema => ({
  "~standard": {
    version: 1,
    vendor: "test",
    validate: (value) => ({
      value: Object.fromEntries(Object.entries(Object(value)).filter(([name]) => names.includes(name))),
    }),
  },
});

const shapeOf = <T>(names: readonly string[], member: T) => Object.fromEntries(names.map((name) => [name, member]));
const valibot = (names: readonly string[]) => v.object(shapeOf(names, v.optional(v.string())));
const zod = (names: readonly string[]) => z.object(shapeOf(names, z.string().optional()));

/** Adds a parent that has a member "fax" to a validator that does not describe itself. */
const nested = ({ "~standard": own }: StandardSchema): StandardSchema => ({
  "~standard": {
    ...own,
    validate: (value) => ({ value: { fax: Object(value).fax, own: Object(own.validate(Object(value).own)).value } }),
  },
});

const valibotTree = (names: readonly string[]): v.GenericSchema =>
  v.partial(v.object({ fax: v.string(), own: valibot(names), next: v.lazy(() => valibotTree(names)) }));

const zodTree = (names: readonly string[]): z.ZodType => {
  const tree: z.ZodType = z.object({ fax: z.string(), own: zod(names), next: z.lazy(() => tree) }).partial();
  return tree;
};

describe.for<[string, (names: readonly string[]) => Kinds[string][string], (vet: object) => unknown]>([
  ["Zod", (names) => ({ type: zod(names) }), (vet) => vet],
  ["Valibot", (names) => ({ type: valibot(names) }), (vet) => vet],
  ["another validator", (names) => ({ type: handmade(names) }), (vet) => vet],
  ["a nested array", (names) => ({ type: z.object({ all: z.array(zod(names)) }) }), (vet) => ({ all: [vet] })],
  ["a set", (names) => ({ type: valibot(names), merge: "set" }), (vet) => [vet]],
  ["a map", (names) => ({ type: handmade(names), merge: "map" }), (vet) => ({ main: vet })],
  // In the following validators, the server knows the name "fax" elsewhere.
  ["Zod and a parent", (names) => ({ type: zod(["fax"]).extend({ own: zod(names) }) }), (own) => ({ fax: "0", own })],
  ["another validator and a parent", (names) => ({ type: nested(handmade(names)) }), (own) => ({ fax: "0", own })],
  [
    "a lazy record",
    (names) => ({
      type: v.object({ fax: v.optional(v.string()), by: v.lazy(() => v.record(v.string(), valibot(names))) }),
    }),
    (vet) => ({ by: { main: vet } }),
  ],
  ["recursion in Valibot", (names) => ({ type: valibotTree(names) }), (own) => ({ next: { next: { fax: "0", own } } })],
  ["recursion in Zod", (names) => ({ type: zodTree(names) }), (own) => ({ next: { next: { fax: "0", own } } })],
  [
    "a union in Zod",
    (names) => ({
      type: z.array(z.union([zod(["fax"]).extend({ is: z.literal(1) }), zod(names).extend({ is: z.literal(2) })])),
    }),
    (vet) => [
      { is: 1, fax: "0" },
      { is: 2, ...vet },
    ],
  ],
  [
    "a union in Valibot",
    (names) => ({ type: v.union([v.object({ fax: v.string(), desk: v.string() }), valibot(names)]) }),
    (vet) => vet,
  ],
])("a member of an object, with %s", ([, rulesOf, wrap]) => {
  const [without, withFax] = [{ vet: rulesOf(["phone"]) }, { vet: rulesOf(["phone", "fax"]) }];
  const [stored, written] = [wrap({ phone: "1" }), wrap({ phone: "2", fax: "3" })];

  test("is rejected by a server that has never known it, and is stored by a retry after the upgrade", async () => {
    const { deploy, id, open, pets } = await setUp(without, { vet: stored });
    const { db, pet } = await open(withFax);
    await pet.modify(id, { vet: written });
    await pet.create({ area: "north", vet: written });
    await db.sync();
    const rejection = { code: "invalid_change", attribute: "vet", message: expect.stringContaining('"fax"') };
    expect(db.status().rejected).toMatchObject([rejection, rejection]);

    await deploy(withFax);
    for (const item of db.status().rejected) await db.retry(item.id);
    await db.sync();
    expect((await pets().query()).entries).toMatchObject([
      { attributes: { vet: written } },
      { attributes: { vet: written } },
    ]);
  });

  test("is stripped by a server that has dropped it", async () => {
    const { deploy, open, pets } = await setUp(withFax, {});
    const { db, pet } = await open(withFax);
    await pet.create({ area: "north", vet: wrap({ fax: "1" }) });
    await db.sync();
    const queued = await pet.create({ area: "north", vet: written });
    await deploy(without);
    await db.sync();
    expect([db.status().rejected, (await pets().get(queued)).attributes.vet]).toEqual([[], wrap({ phone: "2" })]);
  });

  test("is stripped if the page's own validator strips it too", async () => {
    const { id, open, pets } = await setUp(without, { vet: stored });
    const { db, pet } = await open(without);
    await pet.modify(id, { vet: written });
    await db.sync();
    expect([db.status().rejected, (await pets().get(id)).attributes.vet]).toEqual([[], wrap({ phone: "2" })]);
  });
});

test.for([
  ["Zod declares it", zod, {}],
  ["Valibot declares it", valibot, {}],
  ["only a stored value shows it", handmade, { vet: { fax: "1" } }],
] as const)("a server knows a member that no device has written, if %s", async ([, typeOf, values]) => {
  const [without, withFax] = [{ vet: { type: typeOf(["phone"]) } }, { vet: { type: typeOf(["phone", "fax"]) } }];
  const { deploy, open } = await setUp(withFax, values);
  await deploy(withFax);
  const { db, pet } = await open(withFax);
  await pet.create({ area: "north", vet: { phone: "2", fax: "3" } });
  await deploy(without);
  await db.sync();
  expect(db.status()).toMatchObject({ rejected: [], unsent: 0 });
});
