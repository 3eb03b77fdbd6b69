import type { FleetSite } from "@concordat/membership";
import { expect, it } from "vitest";
import { SWITCH_VERSIONS, upgradedElsewhere } from "./site-links.js";

it("counts every version from 0.6 on as supporting a raised server limit", () => {
  const upgraded = ["0.6.0", "0.10.0+7339533d", "1.0.0", "1.0.0+7339533d", "1.5.0"];
  const fleet = ["", "0.5.9", ...upgraded].map(
    (version) => ({ name: version, contact: { follows: "repl://b:8444", version } }) as FleetSite,
  );
  expect(upgradedElsewhere(fleet, "repl://a:8444")).toEqual(upgraded);
});

it("counts every version from 1.2 on as reading compact counters", () => {
  const upgraded = ["1.2.0", "1.10.1", "2.0.0"];
  const fleet = ["", "0.10.0", "1.1.9", ...upgraded].map(
    (version) => ({ name: version, contact: { follows: "repl://b:8444", version } }) as FleetSite,
  );
  expect(upgradedElsewhere(fleet, "repl://a:8444", SWITCH_VERSIONS.compactCounters)).toEqual(upgraded);
});
