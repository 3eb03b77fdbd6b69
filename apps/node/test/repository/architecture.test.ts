import { createRequire } from "node:module";
import { expect, it } from "vitest";
import { REPOSITORY_FILES, textOfFile } from "../testing/repository-files.js";

interface Rule {
  readonly name: string;
  readonly from: { readonly path?: string };
  readonly to: { readonly pathNot?: string };
}

const SOURCE = "packages/replica/src";

const { forbidden }: { forbidden: readonly Rule[] } = createRequire(import.meta.url)(
  "../../../../.dependency-cruiser.cjs",
);
const page = textOfFile("ARCHITECTURE.md");

const namesIn = (cell: string): string[] => [...cell.matchAll(/`(.*?)`/g)].map(([, name = ""]) => name);

/** The rows of the table that lists the folders of `packages/replica`. */
const rows = [...page.matchAll(/^\| `([a-z/-]+)\/` \| .* \| (.*) \| (.*) \|$/gm)].map(
  ([, folder = "", doors = "", scenarios = ""]) => ({ folder, doors: namesIn(doors), scenarios: namesIn(scenarios) }),
);

it("ARCHITECTURE.md lists every package", () => {
  const packages = REPOSITORY_FILES.flatMap(
    (file) => /^((?:apps|packages)\/[^/]+)\/package\.json$/.exec(file)?.[1] ?? [],
  );
  expect(packages.filter((folder) => !page.includes(`](${folder}) |`))).toEqual([]);
});

it("ARCHITECTURE.md lists the replica's folders in dependency order", () => {
  const ordered = forbidden.filter(({ name }) => name.endsWith("-imports-to-the-left")).map(({ from }) => from.path);
  expect(rows.map(({ folder }) => `^${SOURCE}/${folder}/`)).toEqual(ordered);
});

it.each(rows)("ARCHITECTURE.md lists the entry points of $folder", ({ doors, folder }) => {
  expect(doors).not.toEqual([]);
  expect(doors.filter((door) => !REPOSITORY_FILES.includes(`${SOURCE}/${folder}/${door}.ts`))).toEqual([]);
  const rule = forbidden.find(({ name }) => name === `replica-${folder.replace("/", "-")}-is-used-through-its-doors`);
  if (rule) expect([...doors].sort()).toEqual(rule.to.pathNot?.match(/[\w-]+(?=[|)])/g)?.sort());
});

it("ARCHITECTURE.md lists every scenario test in its table of folders", () => {
  const scenarios = REPOSITORY_FILES.flatMap(
    (file) => /replica\/src\/scenario\/([\w-]+)\..*test\.ts$/.exec(file)?.[1] ?? [],
  );
  expect(new Set(rows.flatMap((row) => row.scenarios))).toEqual(new Set(scenarios));
});
