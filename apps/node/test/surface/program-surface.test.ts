import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { RELEASES } from "../released/releases.js";
import { missingIn, programSurface, type Surface } from "./program-surface.js";

it.each(RELEASES)(
  "every command, flag, exit code, config key, metric, log event, error code, route and JSON field of release %s still exists",
  async (release) => {
    const file = new URL(`../released/${release}/surface.json`, import.meta.url);
    const released: Surface = JSON.parse(readFileSync(file, "utf8"));
    expect(missingIn(await programSurface(), released)).toEqual([]);
  },
);

it("the surface comparison reports missing or changed parts, and allows new ones", () => {
  const released = { flags: ["--from VALUE", "--now"], codes: { ok: 0, failed: 1 }, operations: [{ op: "put" }] };
  const grown = {
    flags: ["--now", "--later", "--from VALUE"],
    codes: { ok: 0, failed: 1, odd: 2 },
    operations: [{ op: "create" }, { op: "put", "note?": "string" }],
  };
  expect(missingIn(grown, released)).toEqual([]);
  const broken = { flags: ["--now", "--from"], codes: { ok: 0, failed: 2 }, operations: [{ op: "set" }] };
  expect(missingIn(broken, released)).toEqual([
    ' / flags: "--from VALUE"',
    " / codes / failed: 1, now 2",
    ' / operations: {"op":"put"}',
  ]);
});
