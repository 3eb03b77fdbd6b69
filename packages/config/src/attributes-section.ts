import { type AttributeConfig, type MergeKind, mergeKinds } from "./config.js";
import type { TableReader } from "./table-reader.js";

export const readAttributes = (table: TableReader | undefined): Readonly<Record<string, AttributeConfig>> => {
  // The object has no prototype, so that "__proto__" and "constructor" are ordinary attribute names.
  const attributes: Record<string, AttributeConfig> = Object.create(null);
  for (const name of table?.keys ?? []) {
    const attribute = table?.table(name);
    if (attribute !== undefined) attributes[name] = readAttribute(name, attribute);
  }
  return attributes;
};

const FOUND = "only registers and sets can be indexed";
const SUMMED = "a counter's value is the sum of increments from all nodes";

/** The options that some merge types do not support, each with the reason. */
const IMPOSSIBLE: readonly (readonly [key: string, what: string, kinds: readonly MergeKind[], why: string])[] = [
  ["index", "indexed", ["counter", "map"], FOUND],
  ["ordered", "ordered", ["counter", "map"], FOUND],
  ["unique", "unique", ["counter"], SUMMED],
  ["reference", "a reference", ["counter"], SUMMED],
];

const readAttribute = (name: string, table: TableReader): AttributeConfig => {
  if (name === "")
    table.wrongKey(undefined, "invalid_value", "an attribute name must not be empty", {
      help: "write [attributes.name]",
    });
  table.rejectUnknownKeys("attribute");
  const merge = table.choice("merge", mergeKinds) ?? "register";
  const is = (key: string): boolean => table.boolean(key) ?? false;
  const ordered = is("ordered");
  const attribute = {
    merge,
    index: is("index"),
    ...(ordered && { ordered }),
    unique: is("unique"),
    reference: is("reference"),
    required: is("required"),
    ...(table.boolean("history") === false && { history: false }),
  };
  for (const [key, what, kinds, why] of IMPOSSIBLE)
    if (kinds.includes(merge) && table.any(key) === true)
      table.wrong(key, "invalid_value", `a ${merge} cannot be ${what}`, {
        help: `${why}; remove ${key}, or choose a different merge type`,
      });
  return attribute;
};
