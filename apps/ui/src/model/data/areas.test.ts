import type { Overview } from "@concordat/cli";
import { expect, it } from "vitest";
import { type Areas, areaChoices, areasOf, mayCreate, mayWrite, proposedArea, reachOf } from "./areas.js";

const site = (name: string) => ({ origin: name, site: { attribute: "area", reads: ["all", name], writes: [name] } });

const headquarters = (...names: readonly string[]): Areas | undefined =>
  areasOf({
    status: { partners: names.slice(0, 1).map(site) },
    members: { members: names.map(site) },
  } as unknown as Overview);

const shop = (gives?: readonly string[]): Areas => ({
  attribute: "area",
  holders: new Map(),
  own: { reads: ["all", "basel"], writes: ["basel"], gives },
});

const NO_SCHEMA = { attributes: {} };
const INITIAL_ALL = { attributes: { area: { merge: "register", initial: "all" } } };

it("returns no areas for a cluster without sites", () => {
  expect(headquarters()).toBeUndefined();
  expect([mayWrite(undefined, {}), mayCreate(undefined, INITIAL_ALL)]).toEqual([true, true]);
});

it("lists each site that replicates an area once, and warns if no site replicates the area", () => {
  const areas = headquarters("bern", "basel") as Areas;
  expect(["all", "bern", "bren", undefined].map((area) => reachOf(areas, area))).toEqual([
    { text: "Held by 2 sites: basel and bern.", isWarning: false },
    { text: "Held by the site bern.", isWarning: false },
    { text: "No site stores the area “bren”.", isWarning: true },
    { text: "Entries without an area are not replicated to any site.", isWarning: true },
  ]);
  const many = headquarters(...Array.from({ length: 1_000 }, (_, at) => `s${at}`)) as Areas;
  expect(reachOf(many, "all").text).toBe("Held by 1,000 sites: s0, s1, s2, s3, s4 and 995 more.");
});

it("lets a site write only the entries of its own areas", () => {
  expect([{ area: "basel" }, { area: "all" }, {}].map((entry) => mayWrite(shop(), entry))).toEqual([
    true,
    false,
    false,
  ]);
  expect([mayCreate(shop(), NO_SCHEMA), mayCreate(shop(), INITIAL_ALL)]).toEqual([true, false]);
  expect(mayCreate({ ...shop(), own: { reads: ["all"], writes: [] } }, NO_SCHEMA)).toBe(false);
});

it("on a site, offers only the areas that the site may create entries in or move entries to", () => {
  expect(areaChoices(shop(), true)).toEqual({ known: ["basel"], allowsNone: false, allowsOthers: false });
  expect(areaChoices(shop(["bern"]), false)).toEqual({
    known: ["basel", "bern"],
    allowsNone: false,
    allowsOthers: false,
  });
  expect(areaChoices(shop(["shop-*"]), false)).toMatchObject({ known: ["basel"], allowsOthers: true });
});

it("suggests the schema's initial area for a new entry, or else the area that the other entries share", () => {
  const areas = headquarters("basel") as Areas;
  const among = (...names: readonly string[]) => names.map((area) => ({ attributes: { area } }));
  expect(proposedArea(areas, NO_SCHEMA, among("all", "all"))).toBe("all");
  expect(proposedArea(areas, NO_SCHEMA, among("basel", "bern"))).toBeUndefined();
  expect(proposedArea(areas, INITIAL_ALL, among("basel"))).toBe("all");
  expect(proposedArea(shop(), NO_SCHEMA, among("all"))).toBe("basel");
});
