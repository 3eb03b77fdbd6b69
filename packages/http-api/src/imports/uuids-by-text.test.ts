import type { Uuid } from "@concordat/crdt";
import { expect, it } from "vitest";
import { UuidsByText } from "./uuids-by-text.js";

const uuidOf = (at: number): Uuid => `00000000-0000-4000-8000-${String(at).padStart(12, "0")}` as Uuid;

it.each([0, 100, 1_000])("finds the uuids of each of 500 texts, where it expected %i uuids", (expected) => {
  const table = new UuidsByText(expected);
  for (let at = 0; at < 1_000; at += 1) table.add(`text ${at % 500}`, uuidOf(at));
  for (let at = 0; at < 500; at += 1) expect(table.get(`text ${at}`)).toEqual([uuidOf(at + 500), uuidOf(at)]);
  expect(table.get("another")).toEqual([]);
});
