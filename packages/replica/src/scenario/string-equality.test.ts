import { memoryStorage } from "@concordat/storage";
import { afterEach, describe, expect, test } from "vitest";
import { defineKinds, openReplica, type StandardSchema } from "../index.js";

const closers: (() => Promise<void>)[] = [];
afterEach(() => Promise.all(closers.splice(0).map((close) => close())));

const isPlace = (value: unknown): boolean => typeof Object(value).town === "string";

const place: StandardSchema = {
  "~standard": {
    version: 1,
    vendor: "test",
    validate: (value) => (isPlace(value) ? { value } : { issues: [{ message: "must be a place" }] }),
  },
};

const kinds = defineKinds({
  guest: {
    plain: { type: "string" },
    indexed: { type: "string", index: true },
    ordered: { type: "string", ordered: true },
    unique: { type: "string", unique: true },
    compound: { type: "string", indexWith: ["seat"] },
    seat: { type: "integer", ordered: true },
    arrival: { type: "string", format: "day" },
    home: { type: place },
    bills: { merge: "map", type: "integer" },
  },
});

const open = async () => {
  const db = await openReplica({ storage: memoryStorage(), kinds });
  closers.push(() => db.close());
  return db;
};

const NAMES = ["plain", "indexed", "ordered", "unique", "compound"] as const;
const withName = (name: string) => Object.fromEntries(NAMES.map((attribute) => [attribute, name]));

describe.each([
  ["a separate accent", "Rene\u0301e", "Ren\u00e9e"],
  ["a composed accent", "Ren\u00e9e", "Rene\u0301e"],
  ["mixed accents", "Nguy\u00ea\u0303n", "Nguy\u1ec5n"],
  ["the Kelvin sign", "\u212aim", "Kim"],
  ["a long Korean name", "서울특별시강남구청장".normalize("NFD"), "서울특별시강남구청장"],
])("a name that is stored with %s", (_, stored, typed) => {
  test("matches the other spelling through every index, also in a transaction", async () => {
    const db = await open();
    await db.kinds.guest.create(withName("Zed"));
    const conditions = [typed, { in: [typed, "x"] }, { startsWith: typed }, { contains: typed }, { ne: "Zed" }];
    const expectFound = async (guest: Pick<typeof db.kinds.guest, "count" | "query">): Promise<void> => {
      for (const name of NAMES) {
        for (const condition of conditions) {
          const { entries } = await guest.query({ where: { [name]: condition } });
          expect(entries.map(({ attributes }) => attributes[name])).toEqual([stored]);
          expect(await guest.count({ [name]: condition })).toBe(1);
        }
        expect(await guest.count({ [name]: { ne: typed } })).toBe(1);
      }
    };
    await db.transact(async (tx) => {
      await tx.kinds.guest.create(withName(stored));
      await expectFound(tx.kinds.guest);
    });
    await expectFound(db.kinds.guest);
  });

  test("is the same key for unique and save", async () => {
    const { guest } = (await open()).kinds;
    const uuid = await guest.create({ unique: stored });
    await expect(guest.create({ unique: typed })).rejects.toMatchObject({ code: "unique_violation" });
    expect(await guest.save({ unique: typed, seat: 4 })).toBe(uuid);
  });
});

test("a prefix without the accent matches neither spelling", async () => {
  const { guest } = (await open()).kinds;
  for (const name of ["Rene\u0301", "Ren\u00e9e", "Renet"]) await guest.create(withName(name));
  for (const name of NAMES) expect(await guest.count({ [name]: { startsWith: "Rene" } })).toBe(1);
});

test.each([
  { arrival: "31.01.2026" },
  { arrival: { ne: "2026-1-31" } },
  { arrival: { in: ["2026-01-31", "2026-02-30"] } },
  { arrival: { startsWith: "01/" } },
  { home: { contains: "Bern" } },
  { or: [{ home: { startsWith: "Bern" } }] },
  { bills: { contains: "bar" } },
  { bills: 12 },
])("rejects the condition %j, which can never match", async (where) => {
  const { guest } = (await open()).kinds;
  await guest.create({ arrival: "2026-01-31", home: { town: "Bern" }, bills: { bar: 12 } } as never);
  await expect(guest.count(where as never)).rejects.toMatchObject({ code: "invalid_argument" });
});

test.each([undefined, "seat"] as const)("a full last page has no cursor in the order %s", async (orderBy) => {
  const { guest } = (await open()).kinds;
  for (let seat = 0; seat < 40; seat += 1) await guest.create({ seat, plain: seat < 3 ? "early" : "late" });
  const query = { where: { plain: "early" }, orderBy };
  expect((await guest.query({ ...query, limit: 3 })).next).toBeUndefined();
  const { next } = await guest.query({ ...query, limit: 2 });
  expect((await guest.query({ ...query, limit: 1, after: next })).next).toBeUndefined();
});
