// If the first test fails after an upgrade of lmdb, compare page-layout.ts with the structures in its mdb.c.
import { afterEach, expect, it, vi } from "vitest";
import { PageFile } from "./page-file.js";
import * as layout from "./page-layout.js";
import { withSectorFile } from "./sector-file.js";
import { sharedLmdb } from "./shared-lmdb.js";
import { DAMAGED, linesOf, rowOf, rowsOf, SampleDatabase } from "./testing/sample-database.js";
import { TreeWalk, type WalkStep } from "./tree-walk.js";

// A direct import would share its list of open files with lmdb 3, if another test file has loaded that version.
const { open } = await sharedLmdb();

afterEach(() => vi.restoreAllMocks());

const rowsIn = (steps: Iterable<WalkStep>) =>
  [...steps].flatMap((step) => (step.kind === "rows" ? step.rows : expect.fail(step.reason)));

it.each([4_096, 16_384, 65_536])("describes the files that lmdb writes with pages of %i bytes", async (pageSize) => {
  const path = `${(await SampleDatabase.of([])).file}.raw`;
  const lmdb = open(path, { pageSize, encoding: "binary", keyEncoding: "binary", overlappingSync: false });
  const rows = [...rowsOf(1_000), rowOf(1_000, 3 * pageSize)];
  for (let round = 0; round < 4; round += 1) await Promise.all(rows.map(({ key, value }) => lmdb.put(key, value)));
  const stats = lmdb.getStats() as { lastTxnId: number; lastPageNumber: number; treeDepth: number };
  await lmdb.close();

  await withSectorFile(path, (file) => {
    const pages = new PageFile(file);
    const meta = pages.newestMeta() as layout.Meta;
    expect(meta).toMatchObject({
      transaction: stats.lastTxnId,
      lastPage: stats.lastPageNumber,
      main: { depth: stats.treeDepth },
    });
    const walk = new TreeWalk(pages, meta, false);
    const free = rowsIn(walk.freeList()).flatMap(({ value }) => layout.parseFreeList(value) ?? []);
    expect(linesOf(rowsIn(walk.rows()))).toEqual(linesOf(rows));
    const used = layout.parseSignature(pages.read(meta.transaction % 2), 8)?.pagesInUse ?? 0;
    expect(free.reduce((sum, { count }) => sum + count, used)).toBe(meta.lastPage + 1);
  });
});

it("still checks rows if the layout is unknown, but does not salvage", async () => {
  const database = await SampleDatabase.of(rowsOf(3_000));
  vi.spyOn(layout, "isLayoutKnown").mockReturnValue(false);
  await (await database.open()).integrity.check();
  database.replace("amount 2999.", "x");
  const store = await database.open();
  await expect(store.integrity.check()).rejects.toMatchObject(DAMAGED);
  await store.close();
  await expect(database.salvage()).rejects.toMatchObject({ code: "storage_unavailable" });
});
