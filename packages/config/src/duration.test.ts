import { expect, test } from "vitest";
import { parseLifetime } from "./duration.js";

test("a lifetime takes minutes only as min, because m could mean months", () => {
  expect(["6m", "6 m", "6min", "6ms"].map(parseLifetime)).toMatchObject([
    { ok: false },
    { ok: false },
    { ms: 360_000 },
    { ms: 6 },
  ]);
});
