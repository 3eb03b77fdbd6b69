import type { Storage, Store } from "@concordat/storage";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { FORMER_ROWS } from "../database/meta.js";
import { openReplica, type Replica } from "../index.js";
import { countingStorage, readsOf } from "../testing/counted-reads.js";
import { withLimits } from "../testing/with-limits.js";

const plain = { n: { type: "integer" } } as const;
const ordered = { n: { type: "integer", ordered: true } } as const;
const KINDS = { shop: plain, product: plain, customer: plain, order: plain };
const COUNTS = { shop: 5, product: 60, customer: 40, order: 1_000, undeclared: 3 };

let storage: Storage;
let store: Store;
let replica: Replica;

beforeEach(async () => {
  storage = countingStorage();
  const openStore = storage.openStore.bind(storage);
  storage.openStore = async (name) => {
    store = await openStore(name);
    return store;
  };
  replica = await openReplica({ storage, kinds: KINDS });
  await replica.transact(async (tx) => {
    for (const [kind, count] of Object.entries(COUNTS)) for (let n = 0; n < count; n += 1) await tx.create({ kind, n });
  });
});

afterEach(() => replica.close());

const reopen = async (changed: object): Promise<void> => {
  await replica.close();
  replica = await openReplica({ storage, kinds: { ...KINDS, ...changed } });
};

const isBuilding = async (): Promise<boolean> => (await FORMER_ROWS.read(store)) !== undefined;

/** Changes some kinds, verifies the resulting rows, and returns the number of rows that the change has read. */
const rowsReadFor = async (changed: object): Promise<number> => {
  const { entries, others } = await readsOf(async () => {
    await reopen(changed);
    await vi.waitUntil(async () => !(await isBuilding()), { interval: 2, timeout: 20_000 });
  });
  expect((await replica.verify()).problems).toEqual([]);
  return entries + others;
};

test.each([
  ["an index on a tiny kind", { shop: ordered }],
  ["indexes on several kinds", { shop: ordered, product: ordered, customer: { n: { ...plain.n, unique: true } } }],
  ["a required attribute", { product: { ...plain, name: { required: true } } }],
])("adding and removing %s reads no other kind", (_, changed) =>
  withLimits({ pageRowsMax: 16 }, async () => {
    expect(await rowsReadFor(changed)).toBeLessThan(500);
    expect(await rowsReadFor({})).toBeLessThan(500);
  }),
);

test("a new kind finds the entries that already have its name", async () => {
  expect(await rowsReadFor({ undeclared: ordered })).toBeGreaterThan(COUNTS.order);
});

test("entries become valid when their validator is removed while another kind gets an index", async () => {
  const validate = { "~standard": { version: 1, vendor: "test", validate: () => ({ issues: [{ message: "no" }] }) } };
  expect(await rowsReadFor({ shop: { n: { ...plain.n, validate } } })).toBeLessThan(100);
  expect((await replica.conflicts()).conflicts).toHaveLength(COUNTS.shop);
  await rowsReadFor({ product: ordered });
  expect((await replica.conflicts()).conflicts).toEqual([]);
});

test("a build that is interrupted by writes and by another schema leaves correct rows", () =>
  withLimits({ pageRowsMax: 2 }, async () => {
    await reopen({ product: ordered });
    for (let n = 0; n < 4; n += 1) await replica.create({ kind: "product", n });
    expect(await isBuilding()).toBe(true);
    await rowsReadFor({ customer: ordered });
  }));
