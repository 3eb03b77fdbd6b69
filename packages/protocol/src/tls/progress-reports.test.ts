import { expect, it } from "vitest";
import { bytesOf, hexOf, vectorFile } from "../testing/vector-file.js";
import { ProgressReports } from "./progress-reports.js";

const { vectors } = vectorFile<{ vectors: { name: string; count: number | null; hex: string }[] }>("progress");

it.each(vectors)("reads the test vector $name", ({ count, hex }) => {
  const reports = new ProgressReports(30_000, 0);
  reports.observeSent(2 ** 32, 0);
  expect(reports.read(bytesOf(hex))).toBe(count ?? undefined);
});

it.each(vectors.filter(({ count }) => count))("writes the test vector $name", ({ count, hex }) => {
  const report = new ProgressReports(30_000, 0).observeReceived(count as number, 5_000);
  expect(report && hexOf(report)).toBe(hex);
});

it("reports at most every five seconds, and never for a heartbeat", () => {
  const reports = new ProgressReports(30_000, 0);
  expect(reports.observeReceived(0x4000, 4_000)).toBeUndefined();
  expect(reports.observeReceived(0x4000, 5_000)).toEqual(Buffer.from("ce00008000", "hex"));
  expect(reports.observeReceived(0x4000, 9_000)).toBeUndefined();
  reports.observeSent(10, 9_000);
  expect(reports.observeReceived(6, 39_000)).toBeUndefined();
});

it("confirms no more bytes than were sent", () => {
  const reports = new ProgressReports(30_000, 0);
  reports.observeSent(300, 0);
  const read = (hex: string) => reports.read(Buffer.from(hex, "hex"));
  expect(["ce00000100", "ce00000100", "ce00000100"].map(read)).toEqual([256, 44, 0]);
});
