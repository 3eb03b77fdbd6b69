import { createRequire } from "node:module";
import { expect, it } from "vitest";
import { REPOSITORY_FILES, textOfFile } from "../testing/repository-files.js";

interface Rule {
  readonly name: string;
  readonly from: { readonly path?: string };
}

const SOURCE = "packages/replica/src";

const { forbidden }: { forbidden: readonly Rule[] } = createRequire(import.meta.url)(
  "../../../../.dependency-cruiser.cjs",
);
const page = textOfFile("ARCHITECTURE.md");

/** The folders of `packages/replica`, in the order of their table. */
const folders = page.match(/(?<=^\| `)[a-z/-]+(?=\/` \|)/gm) ?? [];

it("ARCHITECTURE.md lists every package", () => {
  const packages = REPOSITORY_FILES.flatMap(
    (file) => /^((?:apps|packages)\/[^/]+)\/package\.json$/.exec(file)?.[1] ?? [],
  );
  expect(packages.filter((folder) => !page.includes(`](${folder}) |`))).toEqual([]);
});

it("ARCHITECTURE.md lists the replica's folders in dependency order", () => {
  const ordered = forbidden.filter(({ name }) => name.endsWith("-imports-to-the-left")).map(({ from }) => from.path);
  expect(folders.map((folder) => `^${SOURCE}/${folder}/`)).toEqual(ordered);
});
