import { expect, test } from "vitest";
import { copyReason } from "./copy-reason.js";

test("a site that its hub's change feed no longer covers names a long outage as the first cause", () => {
  const [origin, rights] = ["repl://hub:8444", { reads: ["north"], writes: ["north"] }];
  const given = [
    { site: { follows: origin, rights } },
    { site: rights },
    origin,
    { kind: "refresh-required", lags: [] },
  ];
  const reason = copyReason(...(given as unknown as Parameters<typeof copyReason>));
  expect(reason).toContain("an outage longer than changelog_max_age");
  expect(reason).not.toContain("restored");
});
