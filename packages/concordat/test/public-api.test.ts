import { readFileSync } from "node:fs";
import { expect, it } from "vitest";

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), "utf8");

/** Returns the names that a file re-exports from the modules that `source` matches. */
const exportsOf = (text: string, source = /./): string[] =>
  [...text.replace(/\/\*\*.*?\*\//gs, "").matchAll(/export (?:type )?\{([^}]*)\} from "([^"]+)"/g)]
    .filter(([, , from = ""]) => source.test(from))
    .flatMap(([, names = ""]) => names.match(/\w+(?=\s*(?:,|$))/g) ?? []);

/** The names in the replica's api folder that no documented function needs. Only sibling packages import them. */
const FOR_SIBLINGS = ["mergeKindOf", "RuleChange", "SILENT_LOG", "StatedRule", "StoredSchema", "storedChange"];

it("concordat exports every other name that the replica declares in its api folder", () => {
  const exported = exportsOf(read("../src/replica-api.ts"));
  const declared = exportsOf(read("../../replica/src/index.ts"), /^\.\/api\//);
  expect(declared).toContain("Replica");
  expect(declared.filter((name) => ![...exported, ...FOR_SIBLINGS].includes(name))).toEqual([]);
});
