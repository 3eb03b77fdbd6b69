import { expect, it } from "vitest";
import { areaChange, areaOptions, areasIn, areaTextsOf, knownAreas, parseAreas } from "./site-areas.js";

const SITE = { attribute: "area", reads: ["all", "basel"], writes: ["basel"], gives: ["shop-*"] };

it("parses a list without its spaces, empty items and repetitions", () => {
  expect(parseAreas(" all,, New York ,all,")).toEqual(["all", "New York"]);
});

it("keeps areas with commas, quotes and spaces whole, and prints no command that would split them", () => {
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

it("lets a site move entries anywhere only if the user asks for that", () => {
  expect(areaChange(SITE, { ...areaTextsOf(SITE), gives: "" })).toEqual({ gives: [] });
  expect(areaChange(SITE, { ...areaTextsOf(SITE), gives: "*" })).toEqual({ gives: ["*"] });
  const { gives: _, ...unlimited } = SITE;
  expect(areaChange(unlimited, areaTextsOf(unlimited))).toEqual({});
});

it("keeps the areas that someone else has added, and does not bring back those that they have removed", () => {
  const before = { ...SITE, reads: ["all", "basel", "old", "west"] };
  const now = { ...SITE, reads: ["all", "basel", "offers", "west"], writes: [] };
  const texts = { ...areaTextsOf(before), reads: "all, basel, old, north" };
  expect(areaChange(before, texts, now)).toEqual({ reads: ["all", "basel", "north", "offers"] });
});

it("offers shared areas before the areas of single sites", () => {
  const sites = [SITE, { ...SITE, reads: ["bern", "all"], writes: ["bern"] }];
  expect(knownAreas(sites, ["basel", "offers"])).toEqual(["all", "offers", "basel", "bern"]);
});
