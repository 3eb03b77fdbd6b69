import { expect, test } from "vitest";
import { simulate } from "./index.js";

test.each([
  { seed: 1, sites: false },
  { seed: 2, sites: false },
  { seed: 3, sites: true },
])("all guarantees hold for seed $seed (sites: $sites)", async (options) => {
  expect(await simulate(options)).toMatchObject({ kind: "converged" });
});
