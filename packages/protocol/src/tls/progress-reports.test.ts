import { expect, it } from "vitest";
import { ProgressReports } from "./progress-reports.js";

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
  expect(["ce000001", "9400000100"].map(read)).toEqual([undefined, undefined]);
});
