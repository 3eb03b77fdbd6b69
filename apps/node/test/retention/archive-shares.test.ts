// Simulates the system calls that network shares reject, or answer differently from a local disk.
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parquetArchive } from "@concordat/archive";
import { openReplica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";

let directory: string;

beforeEach(() => {
  directory = fs.mkdtempSync(join(tmpdir(), "share-"));
});

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
  fs.rmSync(directory, { recursive: true });
});

type Call = "chmod" | "chown" | "a directory's sync" | "a file's sync";

const reject = async (call: Call, code: string): Promise<void> => {
  const error = Object.assign(new Error(code), { code, syscall: call });
  if (call === "chmod" || call === "chown") {
    const handle = await fs.promises.open(directory);
    vi.spyOn(Object.getPrototypeOf(handle), call).mockRejectedValue(error);
    return handle.close();
  }
  const fails = (descriptor: number): boolean => fs.fstatSync(descriptor).isFile() === (call === "a file's sync");
  vi.spyOn(fs, "fsync").mockImplementation((descriptor, done) => done(fails(descriptor) ? error : null));
  syncBuiltinESMExports();
};

/** Runs a pass over one due order, and returns the error message and the number of remaining orders. */
const archiveOrder = async (location = directory): Promise<[string | undefined, number]> => {
  const db = await openReplica({
    storage: memoryStorage(),
    kinds: { order: { at: { type: "date", ordered: true } } },
    retention: { order: { by: "at", archive: parquetArchive(location) } },
  });
  onTestFinished(() => db.close());
  await db.kinds.order.create({ at: new Date(0) });
  const [run] = await Promise.allSettled([db.runRetention({ includeRecent: true, takeOver: true })]);
  return [run.status === "rejected" ? run.reason.message : undefined, await db.kinds.order.count()];
};

it.each<[Call, string]>([
  ["chmod", "EPERM"],
  ["chmod", "ENOTSUP"],
  ["chown", "EPERM"],
  ["a directory's sync", "EINVAL"],
])("archives if %s fails with %s", async (call, code) => {
  await reject(call, code);
  expect(await archiveOrder()).toEqual([undefined, 0]);
});

it.each<[Call, string]>([
  ["chmod", "EIO"],
  ["a directory's sync", "EIO"],
  ["a file's sync", "EINVAL"],
])("stops and names the file if %s fails with %s", async (call, code) => {
  await reject(call, code);
  expect(await archiveOrder()).toEqual([expect.stringContaining(join(directory, "concordat-archive")), 1]);
});

it("avoids another kind's folder if the file system ignores case", async () => {
  fs.mkdirSync(join(directory, "Order"));
  const { stat } = fs.promises;
  vi.spyOn(fs.promises, "stat").mockImplementation((path) => stat(String(path).replace(/order$/, "Order")));
  syncBuiltinESMExports();
  expect(await archiveOrder()).toEqual([undefined, 0]);
  expect(fs.readdirSync(directory)).not.toContain("order");
});

it("reports a URL", async () => {
  expect(await archiveOrder("s3://bucket/orders")).toEqual([expect.stringContaining("URL (s3://"), 1]);
});
