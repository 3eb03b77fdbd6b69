import { chmod, mkdtemp, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { hasFileModes } from "../../../scripts/testing/platform-limits.js";
import { ensureDirectory, replaceFile, syncDirectory, writeSynced } from "./durable-files.js";
import { systemAbilities } from "./operating-system.js";

let directory: string;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "concordat-test-"));
});

afterEach(() => rm(directory, { recursive: true }));

const rightsOf = async (path: string): Promise<number> => (await stat(path)).mode & 0o777;

it.runIf(hasFileModes)(
  "creates a directory and its parents with mode 0700, and keeps the mode of an existing one",
  async () => {
    await ensureDirectory(join(directory, "a/b"));
    expect([await rightsOf(join(directory, "a")), await rightsOf(join(directory, "a/b"))]).toEqual([0o700, 0o700]);
    await chmod(directory, 0o755);
    await ensureDirectory(directory);
    expect(await rightsOf(directory)).toBe(0o755);
  },
);

it("replaces a file atomically, and leaves no temporary file", async () => {
  const file = join(directory, "CURRENT");
  await writeFile(file, "a longer one");
  await replaceFile(file, "new");
  expect(await readFile(file, "utf8")).toBe("new");
  if (hasFileModes) expect(await rightsOf(file)).toBe(0o600);
  expect(await readdir(directory)).toEqual(["CURRENT"]);
});

it("does not overwrite a file with the flag wx", async () => {
  const file = join(directory, "key");
  await writeSynced(file, "first", "wx");
  await expect(writeSynced(file, "second", "wx")).rejects.toMatchObject({ code: "EEXIST" });
  expect(await readFile(file, "utf8")).toBe("first");
});

it.runIf(systemAbilities().syncsDirectories)("fails with ENOENT when syncing a missing directory", () =>
  expect(syncDirectory(join(directory, "absent"))).rejects.toMatchObject({ code: "ENOENT" }),
);
