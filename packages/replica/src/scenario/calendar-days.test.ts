import { memoryStorage } from "@concordat/storage";
import { expect, onTestFinished, test } from "vitest";
import { connect, defineKinds, openReplica, storedSchema } from "../index.js";

const kinds = defineKinds({ invoice: { issued: { type: "string", format: "day" }, net: { type: "integer" } } });

const open = async (storage = memoryStorage()) => {
  const db = await openReplica({ storage, kinds });
  onTestFinished(() => db.close());
  return db;
};

test("a calendar day is returned unchanged, and is grouped into the same month in every time zone", async () => {
  const { invoice } = (await open()).kinds;
  await invoice.create({ issued: "2026-02-01", net: 200 });
  const by = { attribute: "issued", per: "month", timeZone: "America/New_York" } as const;
  expect(await invoice.totals({ of: "net", by })).toMatchObject([{ group: { issued: "2026-02" }, sum: 200 }]);
  expect((await invoice.first())?.attributes.issued).toBe("2026-02-01");
  const where = { issued: { gte: "2026-02-01T00:00:00Z" } };
  await expect(invoice.count(where)).rejects.toMatchObject({ code: "invalid_argument" });
});

test.each(["2026-02-30", "2026-2-1", "01.02.2026", "2026-02-01T00:00:00.000Z"])(
  "rejects %s as a calendar day",
  async (issued) => {
    const { invoice } = (await open()).kinds;
    await expect(invoice.create({ issued })).rejects.toThrow("must be a day");
  },
);

test("an invalid calendar day is listed as a conflict if it was written by a node without the format constraint", async () => {
  const db = await open();
  const other = await openReplica({ storage: memoryStorage() });
  onTestFinished(() => other.close());
  const uuid = await other.create({ kind: "invoice", issued: "soon" });
  connect(other, db);
  await db.waitFor(other.token());
  expect((await db.conflicts()).conflicts).toHaveLength(1);
  expect((await db.kinds.invoice.get(uuid))?.attributes.issued).toBe("soon");
});

test("the stored schema includes an attribute's day format", async () => {
  const storage = memoryStorage();
  await (await open(storage)).close();
  expect((await storedSchema(storage))?.kinds).toEqual(kinds);
});

test.each([
  { type: "date", format: "day" },
  { format: "day" },
  { type: "string", format: "week" },
  { type: "string", format: "day", default: "today" },
])("rejects the invalid format declaration %j", (issued) => {
  expect(() => defineKinds({ invoice: { issued } } as never)).toThrow(
    expect.objectContaining({ code: "invalid_schema" }),
  );
});
