import { expect, it } from "vitest";
import { areaChange, areaOptions, areasIn, areaTextsOf, parseAreas } from "./site-areas.js";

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

it("lets a site move entries anywhere when that field is emptied", () => {
  expect(areaChange(SITE, { ...areaTextsOf(SITE), gives: "" })).toEqual({ gives: ["*"] });
});
