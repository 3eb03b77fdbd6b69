import type { Uuid } from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { QueryOptions, QueryPage, Schema, Transaction, Value } from "../index.js";
import { closeAll, expectSound, testNode } from "../testing/test-topology.js";
import { withLimits } from "../testing/with-limits.js";

const SCHEMA: Schema = {
  name: { ordered: true },
  size: { ordered: true },
  tags: { merge: "set", ordered: true },
  state: { index: true },
  mail: { unique: true, ordered: true },
};

const LONG = "x".repeat(300);
const TEXTS = ["", "a", "a\0", "a\0b", "ab", "b", "é", "\uffee", "😀", LONG, `${LONG}a`, `${LONG}b`];
const NUMBERS = [-(2 ** 60), -1.5, -1, 0, 1, 1.5, 2, 2 ** 53, 2n ** 53n + 1n, 2n ** 64n - 1n, 1e300];
const text = fc.constantFrom(...TEXTS);
const scalar = fc.oneof(text, fc.constantFrom<Value>(...NUMBERS), fc.boolean(), fc.constant(Uint8Array.of(0, 1)));
const attributes = fc.record(
  {
    name: fc.oneof({ arbitrary: scalar, weight: 5 }, fc.array(scalar, { maxLength: 3 }), fc.record({ a: scalar })),
    size: fc.constantFrom(...NUMBERS),
    tags: fc.uniqueArray(text, { maxLength: 3 }),
    state: fc.constantFrom("open", "done"),
    mail: fc.constantFrom("a@x", "b@x", "c@x"),
    other: fc.constantFrom(1, 2),
  },
  { requiredKeys: [] },
);

const range = (values: fc.Arbitrary<Value>) =>
  fc
    .tuple(fc.constantFrom("gt", "gte", "lt", "lte", "eq"), values)
    .map(([name, value]): Record<string, Value> => ({ [name]: value }));
const comparisons = fc.oneof(
  range(text),
  range(fc.constantFrom<Value>(...NUMBERS)),
  fc.tuple(range(text), range(text)).map(([one, other]) => ({ ...one, ...other })),
  text.map((startsWith) => ({ startsWith })),
  text.map((contains) => ({ contains })),
  fc.array(scalar, { maxLength: 3 }).map((some) => ({ in: some })),
);
const options = fc.record(
  {
    // Use only a few conditions at a time, or nothing would match.
    where: fc
      .uniqueArray(
        fc.oneof(
          fc.tuple(fc.constantFrom("name", "size", "tags", "mail"), comparisons),
          fc.constantFrom(
            ["state", "open"] as const,
            ["state", { in: ["open", "done"] }] as const,
            ["other", 1] as const,
          ),
        ),
        { maxLength: 2, selector: ([name]) => name },
      )
      .map((conditions) => Object.fromEntries<unknown>(conditions)),
    orderBy: fc.constantFrom("name", "size", "tags", "mail"),
    reverse: fc.boolean(),
    limit: fc.constantFrom(1, 2, 50),
  },
  { requiredKeys: ["where", "limit"] },
) as fc.Arbitrary<QueryOptions>;

// A simple reference implementation of queries, without an index.
const RANKS = ["boolean", "number", "string", "bytes", "other"];
const rankOf = (value: Value): number => {
  if (value instanceof Uint8Array) return 3;
  const name = typeof value === "bigint" ? "number" : typeof value;
  return RANKS.includes(name) ? RANKS.indexOf(name) : 4;
};
const bytesOf = (value: Value): Buffer => Buffer.from(rankOf(value) === 4 ? encodeValue(value) : (value as string));
const compare = (left: Value, right: Value): number => {
  if (rankOf(left) !== rankOf(right)) return rankOf(left) - rankOf(right);
  if (rankOf(left) >= 2) return Buffer.compare(bytesOf(left), bytesOf(right));
  return left < right ? -1 : left > right ? 1 : 0;
};
const meets = (value: Value, condition: unknown): boolean => {
  const conditions = Object.entries(Object(condition) === condition ? (condition as object) : { eq: condition });
  return conditions.every(([name, operand]: [string, Value]) => {
    if (name === "startsWith") return typeof value === "string" && value.startsWith(operand as string);
    if (name === "contains") return typeof value === "string" && value.includes(operand as string);
    if (name === "in") return (operand as readonly Value[]).some((one) => meets(value, one));
    if (rankOf(value) !== rankOf(operand) || rankOf(value) === 4) return false;
    const order = compare(value, operand);
    return { gt: order > 0, gte: order >= 0, lt: order < 0, lte: order <= 0, eq: order === 0 }[name];
  });
};
const shownBy = (entry: QueryPage["entries"][number], name: string): Value[] =>
  [entry.attributes[name] ?? []].flat() as Value[];

const expectedOf = (entries: QueryPage["entries"], { where = {}, reverse, orderBy }: QueryOptions): Uuid[] => {
  const conditions = Object.entries(where);
  const isRange = (one: unknown): boolean => !["eq", "in", "contains"].some((name) => Object.hasOwn(Object(one), name));
  const ranged = conditions.find(([name, one]) => SCHEMA[name]?.ordered && isRange(one));
  const by = orderBy ?? ranged?.[0];
  const direction = reverse ? -1 : 1;
  const found = entries
    .filter((entry) => conditions.every(([name, one]) => shownBy(entry, name).some((value) => meets(value, one))))
    .map((entry) => {
      const values =
        by === undefined ? [] : shownBy(entry, by).filter((value) => !where[by] || meets(value, where[by]));
      return { uuid: entry.uuid, at: values.sort((a, b) => compare(a, b) * direction)[0] };
    });
  return found
    .sort((a, b) => {
      if (by !== undefined && (a.at === undefined || b.at === undefined))
        return Number(a.at === undefined) - Number(b.at === undefined) || (a.uuid < b.uuid ? -1 : 1);
      const order = a.at === undefined || b.at === undefined ? 0 : compare(a.at, b.at);
      return (order || (a.uuid < b.uuid ? -1 : 1)) * direction;
    })
    .map(({ uuid }) => uuid);
};

const helps = ({ where = {}, orderBy }: QueryOptions): boolean =>
  orderBy !== undefined ||
  Object.keys(where).length === 0 ||
  Object.entries(where).some(([name, one]) => name !== "other" && !Object.hasOwn(Object(one), "contains"));

const pages = async (source: Pick<Transaction, "query">, query: QueryOptions): Promise<Uuid[]> => {
  const found: Uuid[] = [];
  for (let after: string | undefined; ;) {
    const page = await source.query({ ...query, ...(after && { after }) });
    expect(page.entries.length).toBeLessThanOrEqual(query.limit ?? 100);
    found.push(...page.entries.map(({ uuid }) => uuid));
    if (page.next === undefined) return found;
    after = page.next;
  }
};

test("a query returns the same entries in the same order as a full scan, with any page size and inside transactions", async () => {
  await fc.assert(
    fc.property(
      fc.array(attributes, { maxLength: 14 }),
      fc.array(attributes, { maxLength: 3 }),
      fc.array(options.filter(helps), { minLength: 1, maxLength: 6 }),
      // With the lowest limit, the planner abandons an ordered scan for another index.
      fc.constantFrom(1, 512),
      (entries, later, queries, gatheredEntriesMax) =>
        withLimits({ gatheredEntriesMax }, async () => {
          const node = await testNode("a", { attributes: SCHEMA });
          const { replica } = node;
          const write = async (tx: Transaction, one: (typeof entries)[number]) => {
            const { mail, ...rest } = one;
            const isFree = mail !== undefined && (await tx.count({ mail })) === 0;
            return tx.create({ ...rest, ...(isFree && { mail }) });
          };
          for (const one of entries) await replica.transact((tx) => write(tx, one));
          const all = async () => (await replica.list({ limit: 1_000 })).entries;
          for (const query of queries) {
            const expected = expectedOf(await all(), query);
            expect(await pages(replica, query), JSON.stringify(await replica.explain(query))).toEqual(expected);
            const { orderBy, where } = query;
            if ((orderBy === undefined || where?.[orderBy]) && helps({ where }))
              expect(await replica.count(where)).toBe(expected.length);
          }
          await replica.transact(async (tx) => {
            const now = new Map((await all()).map((entry) => [entry.uuid, entry]));
            const [first, second] = now.keys();
            const changed: Uuid[] = [];
            if (first && now.delete(first)) await tx.delete(first);
            if (second) changed.push(second);
            if (second) await tx.modify(second, { name: "ab", size: 1, tags: { add: ["b"] } });
            for (const one of later) changed.push(await write(tx, one));
            for (const uuid of changed) now.set(uuid, (await tx.get(uuid)) as QueryPage["entries"][number]);
            for (const query of queries) expect(await pages(tx, query)).toEqual(expectedOf([...now.values()], query));
          });
          await expectSound([node]);
          await closeAll([node]);
        }),
    ),
    { numRuns: 60 },
  );
});
