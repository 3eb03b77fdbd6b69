import { type Uuid, uuidToBytes } from "@concordat/crdt";
import { memoryStorage, type Row, type Store } from "@concordat/storage";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { CLAIM_BYTES } from "../constraint/unique-index.js";
import { indexKey, uniqueKey } from "../database/key-space.js";
import { RowRun, RunWriter } from "./row-run.js";

const uuidOf = (index: number): Uint8Array =>
  uuidToBytes(`00000000-0000-4000-8000-${index.toString(16).padStart(12, "0")}` as Uuid);

const rowsOf = async (store: Store): Promise<readonly Row[]> => {
  const snapshot = await store.snapshot();
  const { rows } = await snapshot.scan({ from: new Uint8Array(0) }, { rowsMax: 10_000, bytesMax: 1 << 24 });
  await snapshot.close();
  return rows;
};

/** Stores the index rows of entries that each have one of a few values. A new run starts at each position in `cuts`. */
const committed = async (values: readonly number[], cuts: ReadonlySet<number>): Promise<readonly Row[]> => {
  const storage = memoryStorage();
  await storage.open();
  const store = await storage.openStore("main");
  const writer = new RunWriter();
  let run = new RowRun();
  for (const [index, value] of values.entries()) {
    if (cuts.has(index)) {
      await writer.commit(store, run);
      run = new RowRun();
    }
    run.add(indexKey(Uint8Array.of(value)), uuidOf(index));
    const claim = new Uint8Array(CLAIM_BYTES);
    claim.set(uuidOf(index));
    run.add(uniqueKey(Uint8Array.of(value)), claim);
  }
  await writer.commit(store, run);
  return rowsOf(store);
};

test("indexing in several batches produces the same rows as a single batch, even for frequently repeated values", async () => {
  // The entries with the first value overflow a single index row. The entries with any other value fit into one row.
  const value = fc.nat({ max: 9 }).map((number) => Math.max(0, number - 6));
  await fc.assert(
    fc.property(
      fc.array(value, { minLength: 60, maxLength: 90 }),
      fc.uniqueArray(fc.nat({ max: 90 }), { minLength: 1, maxLength: 4 }),
      async (values, cuts) => {
        expect(await committed(values, new Set(cuts))).toEqual(await committed(values, new Set()));
      },
    ),
    { numRuns: 50 },
  );
});
