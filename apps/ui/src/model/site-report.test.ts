import { expect, it } from "vitest";
import { clockTone, diskTone } from "./site-report.js";

it("highlights a site's disk space and clock offset only if they need attention", () => {
  expect([0, 100e6, 10e9].map(diskTone)).toEqual(["trouble", "warning", undefined]);
  expect([172_800, -60, 1].map(clockTone)).toEqual(["trouble", "warning", undefined]);
});
