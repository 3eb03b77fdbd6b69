import { expect, it } from "vitest";
import { isNewer } from "./upgrade-findings.js";

it("compares versions by number, and ignores the commit", () => {
  const ascending = ["0.1.0", "0.9.0+99999999", "0.9.10", "0.10.0+00000000", "1.0.0"];
  for (const [at, version] of ascending.entries())
    expect(ascending.filter((other) => isNewer(version, other))).toEqual(ascending.slice(0, at));
});
