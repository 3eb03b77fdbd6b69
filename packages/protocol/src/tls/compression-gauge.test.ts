import { expect, it } from "vitest";
import { CompressionGauge } from "./compression-gauge.js";

const FRAME = 256 << 10;

const gaugeOf = (bytesPerSecond: number): CompressionGauge => {
  const gauge = new CompressionGauge();
  for (let sent = 0; sent < 50; sent += 1) gauge.noteSent(FRAME, (FRAME * 1_000) / bytesPerSecond);
  return gauge;
};

it("compresses only large frames, and only on a slow link", () => {
  expect(gaugeOf(1_250_000).isWorthwhile(FRAME)).toBe(true);
  expect(gaugeOf(1_250_000).isWorthwhile(1_000)).toBe(false);
  expect(gaugeOf(50_000_000).isWorthwhile(FRAME)).toBe(false);
  expect(new CompressionGauge().isWorthwhile(FRAME)).toBe(false);
  expect(new CompressionGauge(1_250_000).isWorthwhile(FRAME)).toBe(true);
});

it("does not mistake a partner that pauses occasionally for a slow link", () => {
  const gauge = new CompressionGauge();
  for (let sent = 0; sent < 1_000; sent += 1) {
    gauge.noteSent(FRAME, sent % 40 === 0 ? 200 : 3);
    expect(gauge.isWorthwhile(FRAME)).toBe(false);
  }
});

it("keeps compressing when compression raises the throughput, and stops on a fast link", () => {
  const gauge = gaugeOf(6_000_000);
  for (let sent = 0; sent < 100; sent += 1) gauge.noteSent(FRAME, FRAME / 15_000);
  expect(gauge.isWorthwhile(FRAME)).toBe(true);
  for (let sent = 0; sent < 1_000; sent += 1) gauge.noteSent(FRAME, FRAME / 60_000);
  expect(gauge.isWorthwhile(FRAME)).toBe(false);
});

it("temporarily suspends compression after an incompressible frame", () => {
  const gauge = gaugeOf(1_250_000);
  expect(gauge.hasShrunk(FRAME, FRAME / 2)).toBe(true);
  expect(gauge.isWorthwhile(FRAME)).toBe(true);
  expect(gauge.hasShrunk(FRAME, FRAME)).toBe(false);
  const after = Array.from({ length: 20 }, () => gauge.isWorthwhile(FRAME));
  expect(after.indexOf(true)).toBe(15);
});
