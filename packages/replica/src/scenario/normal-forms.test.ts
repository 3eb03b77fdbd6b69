// Every kind of condition matches an operand and its normal form, and rejects the operand of any other transform.
import { memoryStorage } from "@concordat/storage";
import { expect, onTestFinished, test } from "vitest";
import { z } from "zod";
import { type FilterCondition, listEntries, openReplica } from "../index.js";

const lower = z.string().trim().toLowerCase();
const cents = z.number().transform((euros) => euros * 100);

const kinds = {
  person: {
    name: { type: "string", ordered: true },
    email: { type: lower, index: true, stored: "mail" },
    aliases: { merge: "set", type: z.object({ text: lower }) },
    phones: { merge: "map", type: lower },
    price: { type: cents, index: true },
    // The validator rejects the result of a second transform, which must not make the first one look idempotent.
    tip: { type: z.number().max(1_000).pipe(cents) },
    born: { type: "date" },
    friend: { reference: "person" },
  },
  note: { name: { type: "string" }, email: { type: "string" } },
} as const;

const namesOf = ({ entries }: { entries: readonly { attributes: { name?: unknown } }[] }) =>
  entries.map(({ attributes }) => attributes.name).sort();

const firstOf = async <T>(results: AsyncIterable<T>): Promise<T> => {
  for await (const result of results) return result;
  throw new Error("The live query has ended.");
};

const open = async () => {
  const db = await openReplica({ storage: memoryStorage(), kinds });
  onTestFinished(() => db.close());
  const { note, person } = db.kinds;
  const ada = await person.create({ name: "Ada", email: "ada@x.org", aliases: [{ text: "A" }] });
  const born = new Date("1990-03-01");
  await person.create({ name: "Bob", email: "Bob@X.org", friend: ada, born, phones: { home: "AB" } });
  await note.create({ name: "Note", email: "bob@x.org" });
  return { db, person, ada };
};

test.for<[object, string[]]>([
  [{ email: " Bob@X.org" }, ["Bob"]],
  [{ email: { in: ["ada@x.org", "Bob@X.org"] } }, ["Ada", "Bob"]],
  [{ email: { eq: "Bob@X.org", in: ["ADA@x.org", "BOB@x.org"] } }, ["Bob"]],
  [{ or: [{ email: "ada@x.org" }, { email: { eq: "Bob@X.org", in: ["BOB@x.org"] } }] }, ["Ada", "Bob"]],
  [{ email: { ne: "Bob@X.org" } }, ["Ada"]],
  [{ aliases: { in: [{ text: "A" }] } }, ["Ada"]],
  [{ friend: { where: { email: "ADA@x.org" } } }, ["Bob"]],
])("queries, live queries and bulk writes agree on %j", async ([given, names]) => {
  const where = given as never;
  const { db, person } = await open();
  expect(namesOf(await person.query({ where }))).toEqual(names);
  expect(namesOf(await firstOf(person.live({ where })))).toEqual(names);
  expect((await firstOf(person.liveTotals({ where })))[0]?.count).toBe(names.length);
  expect((await db.transact((tx) => tx.kinds.person.count(where))).result).toBe(names.length);
  expect(await person.modifyAll(where, { name: "Found" }, { batchSize: 1 })).toBe(names.length);
  expect(await person.deleteAll(where)).toBe(names.length);
  expect(await person.count({ name: "Found" })).toBe(0);
});

test.for([{ price: 5 }, { price: { in: [5] } }, { tip: { ne: 5 } }, { friend: { where: { price: 5 } } }])(
  "a condition on a validator that converts units is rejected: %j",
  async (given) => {
    const where = given as never;
    const { person } = await open();
    const calls = [() => person.count(where), () => person.deleteAll(where), () => firstOf(person.live({ where }))];
    for (const call of calls) await expect((async () => call())()).rejects.toMatchObject({ code: "invalid_argument" });
  },
);

test("an open live query finds an entry that is written later", async () => {
  const { person } = await open();
  const seen = [];
  for await (const result of person.live({ where: { email: "Cy@X.org" } })) {
    if (seen.push(namesOf(result)) === 2) break;
    await person.create({ name: "Cy", email: "Cy@X.org" });
  }
  expect(seen).toEqual([[], ["Cy"]]);
});

test("a filter matches the normal form by the rules of each entry's kind", async () => {
  const { db, ada } = await open();
  const eq = (name: string, operand: string | number): FilterCondition => ({
    kind: "compare",
    name,
    operator: "eq",
    operand,
  });
  const cases: [FilterCondition, string[]][] = [
    [eq("email", "Bob@X.org"), ["Bob"]],
    [eq("mail", "Bob@X.org"), ["Bob"]],
    [eq("phones.home", "AB"), ["Bob"]],
    [eq("born", "1990-03-01"), ["Bob"]],
    [eq("friend", ada.toUpperCase()), ["Bob"]],
    [{ kind: "reference", name: "friend", target: eq("email", "ADA@x.org") }, ["Bob"]],
    [{ kind: "and", parts: [eq("kind", "person"), { kind: "not", part: eq("email", "Bob@X.org") }] }, ["Ada"]],
  ];
  for (const kind of ["person", undefined])
    for (const [condition, names] of cases) {
      const page = await listEntries(db, { kind, condition, total: true });
      expect([condition, namesOf(page), page.total]).toEqual([condition, names, names.length]);
    }
});
