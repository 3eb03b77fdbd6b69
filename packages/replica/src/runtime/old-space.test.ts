import { expect, it } from "vitest";
import { oldSpaceBytes } from "./old-space.js";

const MIB = 2 ** 20;

it("takes the heap limit from the last explicit option, or else from V8", () => {
  expect(oldSpaceBytes(448 * MIB, ["--max-old-space-size=128 --trace-gc", "--max_old_space_size=256"])).toBe(256 * MIB);
  expect(oldSpaceBytes(448 * MIB, ["--expose-gc"])).toBe(448 * MIB);
});
