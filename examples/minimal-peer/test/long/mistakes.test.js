import { expect, it } from "vitest";
import { EXPECTED, failuresOfAll } from "../mistakes.js";

it("each simulated bug fails only the conformance requirement that it violates", async () => {
  expect(await failuresOfAll(() => undefined)).toEqual(EXPECTED);
}, 600_000);
