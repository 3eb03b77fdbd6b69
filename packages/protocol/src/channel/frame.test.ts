import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { ProtocolError } from "../protocol-error.js";
import { FrameReader, frameHeader } from "./frame.js";

const framed = (payloads: readonly Uint8Array[]): Uint8Array =>
  new Uint8Array(Buffer.concat(payloads.flatMap((payload) => [frameHeader(payload.length), payload])));

const payloadsIn = (reader: FrameReader): Uint8Array[] => {
  const payloads: Uint8Array[] = [];
  for (let payload = reader.next(); payload; payload = reader.next()) payloads.push(payload);
  return payloads;
};

const codeOf = (run: () => void): string => {
  try {
    run();
  } catch (error) {
    if (error instanceof ProtocolError && error.blame === "peer") return error.code;
    throw error;
  }
  return "nothing thrown";
};

describe("FrameReader", () => {
  test("returns the same frames regardless of how the byte stream is split", async () => {
    const payload = fc.oneof(
      fc.uint8Array({ minLength: 1, maxLength: 30 }),
      fc.uint8Array({ minLength: 1000, maxLength: 3000 }),
    );
    const cuts = fc.array(fc.oneof(fc.constant(1), fc.integer({ min: 1, max: 2500 })), { minLength: 1, maxLength: 20 });
    await fc.assert(
      fc.property(fc.array(payload, { maxLength: 12 }), cuts, fc.boolean(), (payloads, sizes, eager) => {
        const stream = framed(payloads);
        const reader = new FrameReader({ frameBytesMax: 3000 });
        const found: Uint8Array[] = [];
        for (let at = 0, index = 0; at < stream.length; index += 1) {
          const size = sizes[index % sizes.length] as number;
          reader.push(stream.slice(at, at + size));
          at += size;
          if (eager) found.push(...payloadsIn(reader));
        }
        found.push(...payloadsIn(reader));
        expect(reader.pendingBytes).toBe(0);
        expect(found.map((bytes) => Buffer.from(bytes).toString("hex"))).toEqual(
          payloads.map((bytes) => Buffer.from(bytes).toString("hex")),
        );
      }),
    );
  });

  test("keeps no reference to the received bytes", () => {
    const stream = framed([new Uint8Array(5000).fill(1)]);
    const reader = new FrameReader({ frameBytesMax: 5000 });
    reader.push(stream);
    stream.fill(2);
    expect(reader.next()).toEqual(new Uint8Array(5000).fill(1));
  });

  test("reuses a payload's buffer only after the payload is released", () => {
    const reader = new FrameReader({ frameBytesMax: 300_000 });
    const next = (length: number, byte: number): Uint8Array => {
      reader.push(framed([new Uint8Array(length).fill(byte)]));
      return reader.next() as Uint8Array;
    };
    const first = next(250_000, 1);
    const second = next(250_000, 2);
    reader.release(first.subarray(7, 9));
    expect(next(260_000, 3).buffer).toBe(first.buffer);
    expect(next(100_000, 4).buffer).not.toBe(second.buffer);
    expect(Buffer.compare(second, Buffer.alloc(250_000, 2))).toBe(0);
  });

  test("allocates memory as bytes arrive, instead of trusting the length in the frame header", () => {
    const bytes = 8 << 20;
    const reader = new FrameReader({ frameBytesMax: bytes });
    const before = process.memoryUsage().arrayBuffers;
    reader.push(frameHeader(bytes));
    reader.push(Uint8Array.of(1));
    expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(1 << 20);
    const rest = Uint8Array.from({ length: bytes - 1 }, (_, index) => index % 251);
    for (let at = 0; at < rest.length; at += 16_384) reader.push(rest.subarray(at, at + 16_384));
    expect(Buffer.compare(reader.next() as Uint8Array, Buffer.concat([Uint8Array.of(1), rest]))).toBe(0);
  });

  test("counts the buffered bytes of frames that have not been read yet", () => {
    const reader = new FrameReader({ frameBytesMax: 100 });
    reader.push(Uint8Array.of(0, 0));
    expect(reader.pendingBytes).toBe(2);
    reader.push(Uint8Array.of(0, 3, 7));
    expect(reader.pendingBytes).toBe(5);
    expect(reader.next()).toBeUndefined();
    reader.push(Uint8Array.of(8, 9, 0));
    expect(reader.next()).toEqual(Uint8Array.of(7, 8, 9));
    expect(reader.pendingBytes).toBe(1);
  });

  test("rejects an oversized frame based on its header, before the payload arrives", () => {
    const reader = new FrameReader({ frameBytesMax: 100 });
    reader.push(Uint8Array.of(0, 0, 0));
    expect(codeOf(() => reader.push(Uint8Array.of(101)))).toBe("frame_too_large");
  });

  test("rejects a frame of length 0", () => {
    const reader = new FrameReader({ frameBytesMax: 100 });
    expect(codeOf(() => reader.push(new Uint8Array(4)))).toBe("frame");
  });

  test("returns a valid frame that precedes an invalid header", () => {
    const reader = new FrameReader({ frameBytesMax: 100 });
    reader.push(Uint8Array.of(0, 0, 0, 1, 7, 0xff, 0xff, 0xff, 0xff));
    expect(reader.next()).toEqual(Uint8Array.of(7));
    expect(codeOf(() => reader.next())).toBe("frame_too_large");
  });

  test("does not allocate an object per byte when a peer sends one byte at a time", () => {
    const bytes = 1_000_000;
    const reader = new FrameReader({ frameBytesMax: bytes });
    reader.push(frameHeader(bytes));
    const before = process.memoryUsage();
    for (let index = 0; index < bytes; index += 1) reader.push(Uint8Array.of(index));
    const after = process.memoryUsage();
    const payload = reader.next();
    expect(payload?.length).toBe(bytes);
    expect(payload?.[999_999]).toBe(999_999 & 0xff);
    // The measurement includes uncollected garbage. Allocating one object per byte would use twice as much memory as
    // this limit allows.
    expect(after.heapUsed + after.arrayBuffers - before.heapUsed - before.arrayBuffers).toBeLessThan(60 * bytes);
  });
});
