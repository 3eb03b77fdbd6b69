import {
  chmodSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { type MarkerPlace, systemMarkerPlace } from "@concordat/storage/operating-system";
import { afterEach, beforeEach, expect, test } from "vitest";
import { BootMarker } from "./boot-marker.js";
import { lmdbStorage } from "./lmdb-storage.js";

let root: string;
let database: string;
let place: MarkerPlace;

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "concordat-marker-"));
  database = join(root, "database");
  mkdirSync(database);
  place = { directory: join(root, "markers"), bootSeconds: 1_700_000_000, userId: process.geteuid?.() };
});

afterEach(() => rmSync(root, { recursive: true }));

/** Opens the marker as a new process would, replaces its text, and returns the previous text. */
const exchange = (text: string, changes: Partial<MarkerPlace> = {}, directory = database): string => {
  const marker = new BootMarker(() => ({ ...place, ...changes }));
  marker.open(directory);
  const previous = marker.read();
  marker.write(text);
  marker.close();
  return previous;
};

test("the next process reads the most recently written marker text", () => {
  expect([exchange("a longer text"), exchange("short"), exchange("")]).toEqual(["", "a longer text", "short"]);
});

test("the marker is invalid after a reboot, but not after a small adjustment of the clock", () => {
  exchange("first");
  expect(exchange("second", { bootSeconds: place.bootSeconds + 1 })).toBe("first");
  expect(exchange("third", { bootSeconds: place.bootSeconds + 60 })).toBe("");
});

test("the marker does not apply to a copy of the directory", () => {
  exchange("original");
  cpSync(database, join(root, "copy"), { recursive: true });
  expect(exchange("copy", {}, join(root, "copy"))).toBe("");
  expect(exchange("")).toBe("original");
});

test.skipIf(process.platform === "win32")(
  "the marker is private, and is ignored if another user could have written it",
  () => {
    exchange("text");
    const paths = [place.directory, ...readdirSync(place.directory).map((name) => join(place.directory, name))];
    expect(paths.map((path) => statSync(path).mode & 0o777)).toEqual([0o700, 0o600]);
    expect(exchange("text", { userId: (place.userId ?? 0) + 1 })).toBe("");
    symlinkSync(place.directory, join(root, "link"));
    expect(exchange("text", { directory: join(root, "link") })).toBe("");
    chmodSync(place.directory, 0o777);
    expect(exchange("text")).toBe("");
  },
);

test("the marker stays empty if its directory cannot be created", () => {
  writeFileSync(place.directory, "a file is in the way");
  expect([exchange("text"), exchange("text")]).toEqual(["", ""]);
});

test("the marker does not retain stale text after a failed write", () => {
  exchange("outdated");
  exchange("too long ".repeat(100));
  expect(exchange("")).toBe("");
});

test("removes old markers instead of accumulating them", () => {
  mkdirSync(place.directory, { mode: 0o700 });
  for (let index = 0; index < 1_000; index += 1) writeFileSync(join(place.directory, `0-${index}`), "");
  exchange("text");
  expect([readdirSync(place.directory).length, exchange("")]).toEqual([501, "text"]);
});

test.skipIf(systemMarkerPlace() === undefined)(
  "the marker survives reopening an LMDB storage on this system",
  async () => {
    const [first, second] = [lmdbStorage(database), lmdbStorage(database)];
    await first.open();
    first.marker?.write("text");
    await first.close();
    await second.open();
    expect(second.marker?.read()).toBe("text");
    await second.close();
  },
);
