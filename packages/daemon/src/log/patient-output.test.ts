import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { patientOutput } from "./patient-output.js";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Creates an output that accepts a limited number of bytes and then fails. */
const outputWith = (room: number) => {
  const disk = { room, text: "" };
  const output = patientOutput((bytes) => {
    if (disk.room === 0) throw Object.assign(new Error("no space left on device"), { code: "ENOSPC" });
    const taken = bytes.subarray(0, disk.room);
    disk.room -= taken.length;
    disk.text += Buffer.from(taken).toString();
    return taken.length;
  });
  return { disk, output };
};

it("writes each log line immediately", () => {
  const { disk, output } = outputWith(100);
  output.write("one\n");
  expect(disk.text).toBe("one\n");
});

it("writes buffered log lines completely and in order once disk space is available", () => {
  const { disk, output } = outputWith(6);
  for (const line of ["one\n", "two\n", "three\n"]) output.write(line);
  expect(disk.text).toBe("one\ntw");
  disk.room = 100;
  vi.advanceTimersByTime(1_000);
  expect(disk.text).toBe("one\ntwo\nthree\n");
});

it("limits the size of the log buffer", () => {
  const { disk, output } = outputWith(0);
  const line = `${"x".repeat(99)}\n`;
  for (let count = 0; count < 20_000; count += 1) output.write(line);
  disk.room = Number.MAX_SAFE_INTEGER;
  output.write("later\n");
  vi.advanceTimersByTime(1_000);
  expect(disk.text.length).toBeLessThanOrEqual(1 << 20);
  output.write("last\n");
  expect(disk.text.endsWith("\nlast\n")).toBe(true);
});
