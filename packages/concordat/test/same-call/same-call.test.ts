import { readdirSync, readFileSync } from "node:fs";
import { MERGE_KINDS } from "@concordat/crdt";
import type { KindAttribute } from "@concordat/replica";
import { STATED_RULES, VALUE_TYPES } from "@concordat/replica/internal";
import { expect, it } from "vitest";
import { CORRECTIONS } from "./corrections.js";
import { drawSchema } from "./draw/draw-schema.js";
import { TYPES } from "./model/value-types.js";
import { runSeed } from "./run-seed.js";

const SEEDS = Array.from({ length: 30 }, (_, index) => index + 1);

/** The compiler rejects this object if an option is missing. Only the library itself sets `isListed`. */
const OPTIONS = {
  belongs: true,
  default: true,
  fixed: true,
  format: true,
  history: true,
  index: true,
  indexWith: true,
  initial: true,
  merge: true,
  ordered: true,
  reference: true,
  required: true,
  stored: true,
  type: true,
  unique: true,
  uniqueWith: true,
  validate: true,
} satisfies Record<Exclude<keyof KindAttribute, "isListed">, true>;

/** A mutant names the seed that detects it. */
const { CONCORDAT_SAME_CALL_SEED: ONLY_SEED } = process.env;

it.each(ONLY_SEED ? [Number(ONLY_SEED)] : SEEDS)(
  "seed %i: every interface agrees with the model of the manual, and with the last release",
  async (seed) => {
    expect((await runSeed(seed)).map(({ report }) => report).join("\n")).toBe("");
  },
);

it("the seeds draw every attribute option, every type and every built-in merge type", () => {
  const attributes = SEEDS.flatMap((seed) => Object.values(drawSchema(seed)).flatMap((kind) => Object.values(kind)));
  const missing = (all: readonly unknown[], drawn: readonly unknown[]) => all.filter((one) => !drawn.includes(one));
  const options = attributes.flatMap(({ indexRules, rules }) => Object.keys({ ...rules, ...indexRules }));
  const types = attributes.flatMap(({ rules, typeName }) => [rules.type, `drawn ${typeName}`]);
  const merges = attributes.map(({ merge }) => merge);

  expect(missing([...Object.keys(OPTIONS), ...STATED_RULES], options)).toEqual([]);
  expect(missing([...VALUE_TYPES, ...Object.keys(TYPES).map((name) => `drawn ${name}`)], types)).toEqual([]);
  expect(missing(MERGE_KINDS, merges)).toEqual([]);
});

it("the changelog names each correction, or a changeset does until the release", () => {
  const root = new URL("../../../../", import.meta.url);
  const files = ["CHANGELOG.md", ...readdirSync(new URL(".changeset", root)).map((name) => `.changeset/${name}`)];
  const text = files.map((file) => readFileSync(new URL(file, root), "utf8").replace(/\s+/g, " ")).join();
  expect(CORRECTIONS.map(({ name }) => name).filter((name) => !text.includes(name))).toEqual([]);
});
