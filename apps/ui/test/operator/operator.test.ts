import { expect, it } from "vitest";
import { runSeed } from "./run-seed.js";

const SEEDS = Array.from({ length: 18 }, (_, index) => index + 1);

it.each(SEEDS)(
  "the web UI and the commands change only what the operator changed in seed %i",
  { timeout: 120_000 },
  async (seed) => {
    expect((await runSeed(seed)).join("\n")).toBe("");
  },
);
