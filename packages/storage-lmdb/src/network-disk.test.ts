import { promises } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { lmdbStorage } from "./lmdb-storage.js";

it.for([
  ["NFS", 0x6969, false, "store_io"],
  ["SMB", 0xfe534d42, false, "store_io"],
  ["NFS", 0x6969, true, "opened"],
  ["9P", 0x01021997, false, "opened"],
] as const)(
  "opens a directory on %s only if that is safe or allowed (%#)",
  async ([, type, allowNetworkDisk, outcome]) => {
    const share = await promises.mkdtemp(join(tmpdir(), "concordat-share-"));
    const disk = await promises.statfs(share);
    const spy = vi.spyOn(promises, "statfs").mockResolvedValue({ ...disk, type });
    syncBuiltinESMExports();
    const storage = lmdbStorage(join(share, "data"), { allowNetworkDisk });
    onTestFinished(async () => {
      spy.mockRestore();
      syncBuiltinESMExports();
      await storage.close();
      await promises.rm(share, { recursive: true });
    });
    expect(
      await storage.open().then(
        () => "opened",
        ({ code }) => code,
      ),
    ).toBe(outcome);
    expect(await promises.readdir(share)).toEqual(outcome === "opened" ? ["data"] : []);
  },
);
