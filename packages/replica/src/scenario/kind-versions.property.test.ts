import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { KindAttribute, Uuid, Value } from "../index.js";
import { closeAll, expectConverged, heal, refreshFrom, type TestNode, testNode } from "../testing/test-topology.js";

// Several versions of one application run side by side. No version may remove data that it cannot read.

const TYPES: readonly (KindAttribute | undefined)[] = [
  { type: "string" },
  { type: "integer" },
  { type: "string", merge: "set" },
  { merge: "map" },
  { type: "json" },
  { type: "boolean" },
  undefined,
];
const NAMES = ["x", "y"] as const;

const rules = fc
  .record({ type: fc.constantFrom(...TYPES), required: fc.boolean(), ordered: fc.boolean() })
  .map(({ type, required, ordered }): KindAttribute | undefined => {
    const isOrdered = ordered && type?.merge === undefined && type?.type !== "json";
    return type && { ...type, ...(required && { required }), ...(isOrdered && { ordered }) };
  });
const version = fc.record({ x: rules, y: rules });
type Version = Readonly<Record<(typeof NAMES)[number], KindAttribute | undefined>>;
const step = fc.record({ at: fc.nat(2), entry: fc.nat(6), gives: fc.record({ x: fc.boolean(), y: fc.boolean() }) });

/**
 * Returns a distinctive value of the attribute's type, which the test can search for later. Booleans have no such
 * value.
 */
const markedValue = ({ type, merge }: KindAttribute, mark: number): Value => {
  if (merge === "set") return [`s${mark}`, `t${mark}`];
  if (merge === "map") return { k: `m${mark}` };
  if (type === "integer") return mark;
  if (type === "boolean") return true;
  return type === "json" ? { j: `j${mark}` } : `r${mark}`;
};
const marksIn = (value: unknown): readonly string[] => JSON.stringify(value ?? "").match(/[a-z]?\d{4,}/g) ?? [];

interface KindReader {
  create(attributes: Readonly<Record<string, Value>>): Promise<Uuid>;
  modify(uuid: Uuid, changes: Readonly<Record<string, Value>>): Promise<void>;
  get(uuid: Uuid): Promise<{ readonly attributes: Readonly<Record<string, unknown>> } | undefined>;
  count(): Promise<number>;
}
const things = ({ replica }: TestNode): KindReader =>
  (replica as unknown as { readonly kinds: { readonly thing: KindReader } }).kinds.thing;

const openVersion = (name: string, own: Version): Promise<TestNode> => {
  const named = Object.entries(own).filter((one): one is [string, KindAttribute] => one[1] !== undefined);
  const kinds = { thing: { note: { type: "string" }, ...Object.fromEntries(named) } } as const;
  return testNode(name, { attributes: {}, ...{ kinds } });
};

test("every application version can read every entry, and never removes values that it cannot read", async () => {
  await fc.assert(
    fc.property(
      fc.tuple(version, version, version),
      fc.array(step, { minLength: 4, maxLength: 14 }),
      async (versions, steps) => {
        const nodes = await Promise.all(versions.map((own, at) => openVersion(`v${at}`, own)));
        const [first, ...others] = nodes as [TestNode, ...TestNode[]];
        for (const one of others) await refreshFrom(one, first);
        const uuids: Uuid[] = [];
        /**
         * For each entry and attribute, the written values that have not been replaced by a writer who could see them.
         */
        const due = new Map<string, Set<string>>();
        let mark = 1_000;
        for (const { at, entry, gives } of steps) {
          const [node, own] = [nodes[at] as TestNode, versions[at] as Version];
          const given: Record<string, Value> = {};
          for (const name of NAMES) {
            mark += 1;
            const one = own[name];
            if (one && (one.required || gives[name])) given[name] = markedValue(one, mark);
          }
          let uuid = uuids[entry];
          const shown = uuid && (await things(node).get(uuid))?.attributes;
          const listed = (await node.replica.conflicts()).conflicts.filter((one) => "uuid" in one && one.uuid === uuid);
          if (uuid) await things(node).modify(uuid, given);
          else {
            uuid = await things(node).create(given);
            uuids.push(uuid);
          }
          for (const [name, value] of Object.entries(given)) {
            const marks = due.get(`${uuid} ${name}`) ?? new Set();
            for (const one of [...marksIn(shown?.[name]), ...marksIn(listed)]) marks.delete(one);
            for (const one of marksIn(value)) marks.add(one);
            due.set(`${uuid} ${name}`, marks);
          }
          await heal(nodes);
        }
        const seen: unknown[] = [];
        for (const node of nodes) {
          expect(await things(node).count()).toBe(uuids.length);
          for (const uuid of uuids) {
            const one = await things(node).get(uuid);
            expect(one).toBeDefined();
            seen.push(one, await node.replica.get(uuid));
          }
          seen.push((await node.replica.conflicts()).conflicts);
        }
        const text = JSON.stringify(seen);
        expect([...due.values()].flatMap((marks) => [...marks].filter((one) => !text.includes(one)))).toEqual([]);
        await expectConverged(nodes);
        await closeAll(nodes);
      },
    ),
  );
});
