import { parseUuid, type Uuid } from "@concordat/crdt";
import { afterEach, beforeEach, expect, test } from "vitest";
import { type Attributes, defineMergeKind, REMOVE } from "../index.js";
import { closeAll, expectConverged, heal, refreshFrom, type TestNode, topology } from "../testing/test-topology.js";
import { apart, conflictsOf, duplicates, expectSameViews, shown, viewsOf } from "../testing/views.js";

const SETTINGS = parseUuid("3f2b8c1e-9d4a-4e6f-8a7b-5c0d1e2f3a4b") as Uuid;
const DEFAULTS = {
  theme: "light",
  columns: ["name", "town"],
  sizes: { font: 12, margin: 1 },
  budget: 100,
  note: "new",
};
const best = defineMergeKind({ name: "zoo.example/best", empty: 0, join: Math.max, encode: (n) => n, decode: Number });

let a: TestNode;
let b: TestNode;
let c: TestNode;
let nodes: readonly TestNode[];

beforeEach(async () => {
  const attributes = {
    columns: { merge: "set" },
    sizes: { merge: "map" },
    budget: { merge: "counter" },
    owner: { unique: true },
    score: { merge: best },
  } as const;
  nodes = await topology(["a", "b", "c"], { attributes });
  [a, b, c] = nodes as [TestNode, TestNode, TestNode];
});

afterEach(async () => {
  await heal(nodes);
  await expectConverged(nodes);
  await expectSameViews(nodes);
  const before = await viewsOf(a);
  for (const { clock } of nodes) clock.advance(8 * 86_400_000);
  for (const { replica } of nodes) await replica.purge();
  await heal(nodes);
  await refreshFrom(c, a);
  for (const node of nodes) expect(await viewsOf(node), "after the purge, and in a copy").toEqual(before);
  await closeAll(nodes);
});

const start = ({ replica }: TestNode, defaults: Attributes = DEFAULTS): Promise<Uuid> =>
  replica.create(defaults, { uuid: SETTINGS, defaults: true });

const everywhere = async (expected: unknown): Promise<void> => {
  await heal(nodes);
  for (const node of nodes) {
    expect(await shown(node, SETTINGS), node.name).toEqual(expected);
    expect(await conflictsOf(node), node.name).toEqual([]);
  }
};

test("an explicit value is kept when another node writes the defaults later", async () => {
  await start(a);
  const chosen = { theme: "dark", columns: { add: ["phone"] }, sizes: { set: { font: 14 } }, budget: { increment: 5 } };
  await a.replica.modify(SETTINGS, chosen);
  b.clock.advance(60_000);
  await start(b);
  await b.replica.modify(SETTINGS, { budget: { increment: -10 } });
  const columns = ["name", "town", "phone"];
  await everywhere({ ...DEFAULTS, theme: "dark", columns, sizes: { font: 14, margin: 1 }, budget: 95 });
});

test("a default value that was removed does not reappear", async () => {
  await start(a);
  await a.replica.modify(SETTINGS, { note: REMOVE, columns: { remove: ["town"] }, sizes: { remove: ["margin"] } });
  for (const { clock } of nodes) clock.advance(8 * 86_400_000);
  await a.replica.purge();
  await start(b);
  await heal(nodes);
  // A trace cannot prove that the same element was removed, so the withheld defaults are listed.
  const withheld = await conflictsOf(a);
  expect(withheld).toMatchObject([{ attribute: "columns" }, { attribute: "sizes" }]);
  for (const { id } of withheld) await a.replica.resolveConflict(id, { action: "keep-winner" });
  await everywhere({ theme: "light", columns: ["name"], sizes: { font: 12 }, budget: 100 });
});

test("values written by create or put without the `defaults` option take precedence over defaults", async () => {
  await apart([a, ({ replica }) => replica.create({ theme: "dark", budget: 7 }, { uuid: SETTINGS })], [b, start]);
  await everywhere({ ...DEFAULTS, theme: "dark", budget: 107 });
});

test("different defaults from two versions of an application are not a conflict", async () => {
  await start(a);
  await start(b, { theme: "blue", language: "en", score: 3 });
  await heal(nodes);
  const { theme } = (await a.replica.get(SETTINGS))?.attributes ?? {};
  expect(["light", "blue"]).toContain(theme);
  await everywhere({ ...DEFAULTS, theme, language: "en", score: 3 });
  await c.replica.modify(SETTINGS, { theme: "dark", score: 4 });
  await everywhere({ ...DEFAULTS, theme: "dark", language: "en", score: 4 });
});

test("a default for a unique attribute is stored as an ordinary value, so only the earliest entry owns it", async () => {
  const first = await a.replica.create({ owner: "root" });
  b.clock.advance(1_000);
  await start(b, { owner: "root" });
  await heal(nodes);
  expect(await shown(c, first)).toEqual({ owner: "root" });
  expect(await duplicates(c)).toEqual([SETTINGS]);
});

test("the write time of a default value is reported as the entry's creation time", async () => {
  await start(a);
  const found = await a.replica.lookup(SETTINGS);
  const { createdAt, written } = found.kind === "live" ? found.entry : {};
  expect(Object.values(written ?? {})).toEqual(Object.keys(DEFAULTS).map(() => createdAt));
});
