import { describe, expect, it, onTestFinished, vi } from "vitest";
import { CheckedRows, uncheckedRows } from "./checked-rows.js";
import { EMPTY } from "./row-bytes.js";
import { sharedLmdb } from "./shared-lmdb.js";
import { keyOf, linesOf, SampleDatabase, scan } from "./testing/sample-database.js";

// A direct import would share its list of open files with lmdb 3, if another test file has loaded that version.
const lmdb = await sharedLmdb();

const { nativeAddon } = lmdb as unknown as { nativeAddon: { setGlobalBuffer(buffer: unknown): void } };

const UNAVAILABLE = { code: "storage_unavailable" };

describe.each(["converted", "plain"] as const)("in the format %s", (format) => {
  it("reads values that start with any byte, including the canary", async () => {
    const rows = Array.from({ length: 256 }, (_, byte) => ({
      key: new TextEncoder().encode(`${1_000 + byte}`.repeat(20)),
      value: Uint8Array.of(byte),
    }));
    const store = await (await SampleDatabase.of(rows, format)).open();
    expect(await store.getMany(rows.map(({ key }) => key))).toEqual(rows.map(({ value }) => value));
    expect(await scan(store)).toEqual(linesOf(rows));
  });

  it.each([1, 7, 500])(
    "rejects reads of %i bytes after lmdb has switched buffers, and reports no damage",
    async (length) => {
      const rows = [0, 1, 2].map((at) => ({ key: keyOf(at), value: new Uint8Array(length).fill(at) }));
      const store = await (await SampleDatabase.of(rows, format)).open();
      const get = vi.spyOn(CheckedRows.prototype, "get");
      onTestFinished(() => get.mockRestore());
      await store.getMany([keyOf(0)]);
      const { environment } = get.mock.contexts[0] as CheckedRows;
      const buffers = { first: environment.getBinaryFast(keyOf(0)), second: Buffer.alloc(4_096) };

      // A second load of lmdb has the same effect.
      nativeAddon.setGlobalBuffer(buffers.second);
      try {
        await expect(store.getMany([keyOf(1)])).rejects.toMatchObject(UNAVAILABLE);
        await expect(scan(store)).rejects.toMatchObject(UNAVAILABLE);
        expect(() => [...uncheckedRows(environment, EMPTY)]).toThrow(expect.objectContaining(UNAVAILABLE));
      } finally {
        nativeAddon.setGlobalBuffer(buffers.first);
      }
      expect(await store.getMany([keyOf(1)])).toEqual([rows[1]?.value]);
    },
  );
});
