import { describe, expect, it } from "vitest";
import { entryPointsOf, exportList, exportsOf } from "../../src/reference/export-list.js";
import { REPOSITORY_FILES } from "../testing/repository-files.js";

const folders = REPOSITORY_FILES.flatMap((file) => /^packages\/([^/]+)\/package\.json$/.exec(file)?.[1] ?? []);

describe.each(folders)("packages/%s", (folder) => {
  it("lists its public names in exports.txt", async () => {
    await expect(exportList(folder)).toMatchFileSnapshot(`../../../../packages/${folder}/exports.txt`);
  });
});

it.each(["crdt", "replica", "storage"])(
  "exports.txt for %s lists every value that the built package exports",
  async (folder) => {
    const [[specifier, file] = []] = entryPointsOf(folder);
    const listed = exportsOf(file as URL).map(({ name }) => name);
    const values = Object.keys(await import(specifier as string));
    expect(values).not.toEqual([]);
    expect(values.filter((name) => !listed.includes(name))).toEqual([]);
  },
);
