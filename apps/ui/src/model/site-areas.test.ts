import { expect, it } from "vitest";
import { areaChange, areaOptions, areasIn, areaTextsOf, knownAreas, parseAreas } from "./site-areas.js";

const SITE = { attribute: "area", reads: ["all", "basel"], writes: ["basel"], gives: ["shop-*"] };

it("drops spaces, empty items and duplicates when it parses a list of areas", () => {
  expect(parseAreas(" all,, New York ,all,")).toEqual(["all", "New York"]);
});

it("keeps area names with commas, quotes or spaces intact, and prints no command that would split them", () => {
  const reads = ["Portland, OR", 'the "old" town', " padded", "none"];
  const areas = { reads, writes: ["none"], gives: [] };
  expect(areasIn(areaTextsOf({ attribute: "area", ...areas }))).toEqual(areas);
  expect(areaOptions(areas)).toBeUndefined();
});

it("changes only the lists that were edited", () => {
  const texts = areaTextsOf(SITE);
  expect(areaChange(SITE, { ...texts, reads: "all ,basel" })).toEqual({});
  expect(areaOptions(areaChange(SITE, { ...texts, writes: "" }))).toEqual(["--writes", "none"]);
});

it("allows a site to move entries to any area only if the user explicitly requests it", () => {
  expect(areaChange(SITE, { ...areaTextsOf(SITE), gives: "" })).toEqual({ gives: [] });
  expect(areaChange(SITE, { ...areaTextsOf(SITE), gives: "*" })).toEqual({ gives: ["*"] });
  const { gives: _, ...withoutGives } = SITE;
  expect(areaTextsOf(withoutGives).gives).toBe("");
});

it("preserves another user's concurrent additions and removals of areas", () => {
  const before = { ...SITE, reads: ["all", "basel", "old", "west"] };
  const now = { ...SITE, reads: ["all", "basel", "offers", "west"], writes: [] };
  const texts = { ...areaTextsOf(before), reads: "all, basel, old, north" };
  expect(areaChange(before, texts, now)).toEqual({ reads: ["all", "basel", "north", "offers"] });
});

it("lists shared areas before areas that belong to a single site", () => {
  const sites = [SITE, { ...SITE, reads: ["bern", "all"], writes: ["bern"] }];
  expect(knownAreas(sites, ["basel", "offers"])).toEqual(["all", "offers", "basel", "bern"]);
});
