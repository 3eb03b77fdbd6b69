import { StorageError } from "@concordat/storage";
import { expect, it } from "vitest";
import { DiskSpace } from "./disk-space.js";

const FULL = new StorageError("store_full", "no room");

it("reports a full disk from a failed commit until the next successful one", () => {
  const room = new DiskSpace(undefined, () => 0);
  expect(room.isFull).toBe(false);
  room.note(new StorageError("store_io", "broken"));
  expect(room.isFull).toBe(false);
  room.note(FULL);
  expect(room.isFull).toBe(true);
  room.note(undefined);
  expect(room.isFull).toBe(false);
});

it("stops reporting a full disk after five minutes if free space cannot be measured", () => {
  let nowMs = 0;
  const room = new DiskSpace(undefined, () => nowMs);
  room.note(FULL);
  nowMs = 300_000;
  expect(room.isFull).toBe(true);
  nowMs += 1;
  expect(room.isFull).toBe(false);
});
