import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { learnedCertificatesPath } from "@concordat/cluster/files";
import { readLearnedCertificates } from "@concordat/cluster/stored";
import { type Migration, migrated } from "@concordat/system/files";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { TokenDirectory } from "../token/token-directory.js";

describe("a stored file", () => {
  const migrations: readonly Migration[] = [
    (older) => ({ ...Object(older), names: [Object(older).name] }),
    (older) => ({ ...Object(older), count: Object(older).names.length }),
  ];

  it("migrates a stored file from every earlier format", () => {
    const content = { name: "a", names: ["a"], count: 1 };
    expect(migrated({ name: "a" }, migrations)).toEqual({ kind: "readable", content });
    const second = { format: 2, names: ["a", "b"] };
    expect(migrated(second, migrations)).toEqual({ kind: "readable", content: { ...second, count: 2 } });
    const newest = { format: 3, names: [], count: 0 };
    expect(migrated(newest, migrations)).toEqual({ kind: "readable", content: newest });
  });

  it("rejects a stored file with a newer format", () => {
    expect(migrated({ format: 4 }, migrations)).toEqual({ kind: "newer", format: 4, formatMax: 3 });
  });
});

describe("files written by a newer version", () => {
  let directory: string;

  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), "concordat-test-"));
  });

  afterEach(() => rm(directory, { recursive: true }));

  it.each([
    ["a token", () => join(directory, "tokens/shop.json"), () => new TokenDirectory(directory).find("shop")],
    ["the learned certificates", () => learnedCertificatesPath(directory), () => readLearnedCertificates(directory)],
  ])("rejects %s from a newer version, and reports the path and a remedy", async (_, pathOf, read) => {
    const path = pathOf();
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, '{"format":2}');
    await expect(read()).rejects.toMatchObject({
      code: "newer_format",
      message: expect.stringContaining(`${path} was written by a newer version`),
      remedy: expect.stringContaining("Run the version that wrote the file"),
    });
  });
});
