import { tmpdir } from "node:os";
import { type Batch, StorageError } from "@concordat/storage";
import { expect, it } from "vitest";
import { DiskSpace } from "./disk-space.js";

const FULL = new StorageError("store_full", "no room");

const batchOf = (bytes: number): Batch => ({ operations: [{ key: Uint8Array.of(1), value: new Uint8Array(bytes) }] });
const [SALE, BOOKKEEPING] = [batchOf(500), batchOf(50)];

it("reports a full disk after a commit fails, until a commit of the same size succeeds", () => {
  const room = new DiskSpace(undefined, () => 0);
  expect(room.isFull).toBe(false);
  room.note(SALE, new StorageError("store_io", "broken"));
  expect(room.isFull).toBe(false);
  room.note(SALE, FULL);
  expect(room.isFull).toBe(true);
  room.note(SALE, undefined);
  expect(room.isFull).toBe(false);
});

it("still reports a full disk after smaller commits have failed or succeeded", () => {
  const room = new DiskSpace(undefined, () => 0);
  room.note(SALE, FULL);
  room.note(BOOKKEEPING, FULL);
  room.note(BOOKKEEPING, undefined);
  expect(room.isFull).toBe(true);
});

it("stops reporting a full disk after five minutes if free space cannot be measured", () => {
  let nowMs = 0;
  const room = new DiskSpace(undefined, () => nowMs);
  room.note(SALE, FULL);
  nowMs = 300_000;
  expect(room.isFull).toBe(true);
  nowMs += 1;
  expect(room.isFull).toBe(false);
});

it("stops reporting a full disk after five minutes if space is available and smaller commits succeed", () => {
  let nowMs = 0;
  const room = new DiskSpace(tmpdir(), () => nowMs);
  room.note(SALE, FULL);
  room.note(BOOKKEEPING, undefined);
  nowMs = 300_001;
  expect(room.isFull).toBe(false);
});
