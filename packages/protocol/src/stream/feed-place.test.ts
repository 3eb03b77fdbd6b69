import type { Uuid } from "@concordat/crdt";
import { expect, test } from "vitest";
import {
  beforeScan,
  comparePlaces,
  type NamedPlace,
  NOTHING_SCANNED,
  PlacesOfStream,
  placeAfter,
} from "./feed-place.js";

const uuid = (last: string): Uuid => `00000000-0000-4000-8000-${last.padStart(12, "0")}` as Uuid;

const ascend = (named: readonly NamedPlace[]): void => {
  for (const [index, { place }] of named.entries())
    if (index > 0) expect(comparePlaces(place, (named[index - 1] as NamedPlace).place)).toBeGreaterThan(0);
};

test("the parts of a split entry use spare sequence numbers, and are not resumable when none are left", () => {
  const places = new PlacesOfStream(placeAfter(3));
  const next = placeAfter(6);
  const named = [
    places.before(next, "feed"),
    places.before(next, "feed"),
    places.before(next, "feed"),
    places.at(next),
  ];
  expect(named.map(({ isReached }) => isReached)).toEqual([true, true, false, true]);
  expect(named[1]?.place).toEqual(placeAfter(5));
  expect(named[3]?.place).toEqual(next);
  ascend(named);
});

test("during a scan, the parts of a split entry are positioned between the previous UUID and the entry's UUID", () => {
  const places = new PlacesOfStream(beforeScan(9));
  const at = (last: string) => ({ sequence: 9, scanned: uuid(last) });
  const named = [
    places.before(at("1"), "scan"),
    places.at(at("1")),
    places.before(at("fffff0"), "scan"),
    places.before(at("fffff0"), "scan"),
    places.at(at("fffff0")),
  ];
  expect(named.every(({ isReached }) => isReached)).toBe(true);
  expect(named[3]?.place).toEqual(at("3"));
  ascend(named);
});

test("if two entries have adjacent UUIDs, positions still increase but are not resumable until the scan catches up", () => {
  const places = new PlacesOfStream({ sequence: 9, scanned: uuid("ff") });
  const at = (last: string) => ({ sequence: 9, scanned: uuid(last) });
  const named = [
    places.before(at("100"), "scan"),
    places.before(at("100"), "scan"),
    places.at(at("100")),
    places.at(at("101")),
    places.at(at("105")),
  ];
  expect(named.map(({ isReached }) => isReached)).toEqual([false, false, false, false, true]);
  ascend(named);
});

test("keeps the scan position when a scan continues after reading the feed", () => {
  const places = new PlacesOfStream({ sequence: 4, scanned: uuid("7") });
  const named = [
    places.at({ sequence: 6, scanned: uuid("7") }),
    places.before({ sequence: 9, scanned: uuid("9") }, "scan"),
    places.before({ sequence: 9, scanned: uuid("9") }, "scan"),
  ];
  expect(named.map(({ place }) => place)).toEqual([
    { sequence: 6, scanned: uuid("7") },
    { sequence: 9, scanned: uuid("7") },
    { sequence: 9, scanned: uuid("8") },
  ]);
  expect(named.every(({ isReached }) => isReached)).toBe(true);
  expect(NOTHING_SCANNED < uuid("0")).toBe(true);
});
