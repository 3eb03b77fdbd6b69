// Checks every cell of the table of differences in docs/reference/typescript-api.md.
import { connect, openReplica, type Replica, ReplicaError } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { describe, expect, it, onTestFinished } from "vitest";
import { textOfFile } from "../testing/repository-files.js";

/** `calls` has the methods under test. It is either the kind `item` or the replica itself. */
type Open = (attributes: object) => Promise<{ db: Replica; calls: Replica }>;

const openWith = async (options: object): Promise<Replica> => {
  const db = await openReplica({ storage: memoryStorage(), ...options });
  onTestFinished(() => db.close());
  return db;
};

const withKind: Open = async (item) => {
  const db = await openWith({ kinds: { item } });
  return { db, calls: Reflect.get(db, "kinds").item };
};

const withoutKinds: Open = async (attributes) => {
  const db = await openWith({ attributes });
  return { db, calls: db };
};

const outcome = async (run: () => Promise<unknown>): Promise<string> => {
  try {
    await run();
    return "works";
  } catch (error) {
    if (error instanceof ReplicaError) return `\`${error.code}\``;
    throw error;
  }
};

const referenceFor = (open: Open) => ({ reference: open === withKind ? "item" : true });

const calling = (call: (calls: Replica) => Promise<unknown>) => async (open: Open) => {
  const { calls } = await open({ title: {}, parent: referenceFor(open) });
  return outcome(() => call(calls));
};

const declaring = (title: object) => (open: Open) => outcome(() => open({ title, other: { type: "string" } }));

const having = (methods: string[]) => async (open: Open) => {
  const { calls } = await open({ title: {} });
  return [...new Set(methods.map((name) => (name in calls ? "available" : "not available")))].join();
};

const where = { title: "Hello" };

const SITUATIONS: Record<string, (open: Open) => Promise<string>> = {
  "`query` by an attribute without an index": calling((calls) => calls.query({ where })),
  "`count` by an attribute without an index": calling((calls) => calls.count(where)),
  "`live` by an attribute without an index": calling(async (calls) => {
    for await (const _result of calls.live({ where })) break;
  }),
  "`query` with `include`": calling((calls) => calls.query({ include: { parent: true } } as object)),
  "Writing an undeclared attribute, if no attribute has a `type`": calling((calls) => calls.create({ note: "New" })),
  "Declaring `default`": declaring({ type: "string", default: "Hello" }),
  "Declaring `stored`": declaring({ type: "string", stored: "name" }),
  "Declaring `format`": declaring({ type: "string", format: "day" }),
  "Declaring `indexWith`": declaring({ type: "string", indexWith: ["other"] }),
  "Declaring `reference: true`": declaring({ reference: true }),
  "A reference to a deleted entry": async (open) => {
    const { calls } = await open({ title: {}, parent: referenceFor(open) });
    const parent = await calls.create({ title: "Parent" });
    const child = await calls.create({ title: "Child", parent });
    await calls.delete(parent);
    return (await calls.get(child))?.attributes.parent === parent ? "visible" : "hidden";
  },
  "`first`, `save`, `modifyAll`, `deleteAll` and `totals`": having([
    "first",
    "save",
    "modifyAll",
    "deleteAll",
    "totals",
  ]),
  "`find` and `list`": having(["find", "list"]),
};

const [, section = ""] = textOfFile("docs/reference/typescript-api.md").split("### Differences from kinds\n");
const rows = [...section.matchAll(/^\| (.*) \| (.*) \| (.*) \|$/gm)]
  .slice(1)
  .map(([, situation = "", ...cells]) => ({ situation, cells }));

describe("the table of differences", () => {
  it("has a row for each tested situation", () => {
    expect(rows.map(({ situation }) => situation)).toEqual(Object.keys(SITUATIONS));
  });

  it.each(rows)("is right about $situation", async ({ situation, cells }) => {
    const observe = SITUATIONS[situation];
    expect([await observe?.(withKind), await observe?.(withoutKinds)]).toEqual(cells);
  });
});

it("a query on the replica cannot use the index of a kind", async () => {
  const { db } = await withKind({ title: { index: true } });
  await expect(db.query({ where })).rejects.toMatchObject({ code: "not_indexed" });
});

it.each([
  ["with a kind", withKind],
  ["without kinds", withoutKinds],
])("a duplicate of a unique value is visible after a merge, %s", async (_, open) => {
  const a = await open({ title: { unique: true } });
  const b = await open({ title: { unique: true } });
  await a.calls.create({ title: "First" });
  const link = connect(a.db, b.db);
  await b.db.waitFor(a.db.token());
  link.disconnect();
  const uuids = [await a.calls.create(where), await b.calls.create(where)];
  connect(a.db, b.db);
  expect(await a.db.waitFor(b.db.token())).toMatchObject({ kind: "seen" });
  expect((await a.calls.getMany(uuids)).map((entry) => entry?.attributes.title)).toEqual(["Hello", "Hello"]);
});
