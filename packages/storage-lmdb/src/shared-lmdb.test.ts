import { spawnSync } from "node:child_process";
import * as lmdb3 from "lmdb-3";
import { expect, it } from "vitest";
import { expectPinnedVersion } from "./shared-lmdb.js";
import { SampleDatabase } from "./testing/sample-database.js";

it("rejects lmdb 3", () => {
  expect(() => expectPinnedVersion(lmdb3 as never)).toThrow(expect.objectContaining({ code: "storage_unavailable" }));
});

it.each(["before", "after"])("works next to an application's lmdb 3 that is loaded %s the storage", async (when) => {
  const { directory } = await SampleDatabase.of([]);
  const { stdout, stderr, status } = spawnSync(process.execPath, ["test/own-lmdb.mjs", directory, when], {
    cwd: new URL("..", import.meta.url),
    encoding: "utf8",
    timeout: 30_000,
  });
  expect({ stdout, stderr, status }).toEqual({ stdout: "50000 50000", stderr: "", status: 0 });
});
