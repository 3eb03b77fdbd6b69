import { expect, it } from "vitest";
import { SeenUuids } from "./seen-uuids.js";

it("recognises every UUID that was added and no other, even when the UUIDs are sequential", () => {
  const seen = new SeenUuids();
  const uuids = Array.from({ length: 100_000 }, (_, at) => `00000000-0000-4000-8000-${String(at).padStart(12, "0")}`);
  expect(uuids.filter((uuid) => seen.add(uuid))).toEqual([]);
  expect(uuids.filter((uuid) => !seen.add(uuid))).toEqual([]);
});
