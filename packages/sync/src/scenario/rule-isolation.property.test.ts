import { expect, test } from "vitest";
import { runIsolationSeed } from "../testing/rule-isolation.js";

const FIRST_SEED = Number(process.env.CONCORDAT_RULES_SEED ?? 1);
const SEEDS = Array.from({ length: Number(process.env.CONCORDAT_RULES_SEEDS ?? 20) }, (_, at) => FIRST_SEED + at);

const outcomes = new Set<string>();

test.for(SEEDS)("entries outside a rule change no response (npm run campaign rule-isolation -- --seed %i)", (seed) =>
  runIsolationSeed(seed, outcomes),
);

test.runIf(SEEDS.length >= 20)("the histories contain accepted and rejected requests", () => {
  const expected = ["accepted", "entry_not_found", "not_allowed", "version_mismatch", "file 200"];
  expect([...outcomes]).toEqual(expect.arrayContaining(expected));
});
