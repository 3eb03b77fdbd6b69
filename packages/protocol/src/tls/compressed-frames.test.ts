import { deflateRawSync } from "node:zlib";
import { afterAll, afterEach, describe, expect, it } from "vitest";
import type { Channel } from "../channel/channel.js";
import { encodeValue } from "../messagepack/value.js";
import { throttledProxy } from "./testing/throttled-proxy.js";
import { TlsFixture } from "./testing/tls-fixture.js";

const fixture = new TlsFixture();
afterEach(() => fixture.closeAll());
afterAll(() => fixture.dispose());

const FRAMES = 120;
const FRAME = new TextEncoder().encode("amber basalt cedar delta ember fjord garnet ".repeat(6_000));

/** Sends all frames, and resolves to the bytes on the wire. */
const transfer = async (from: Channel, to: Channel): Promise<number> => {
  const sending = (async () => {
    for (let sent = 0; sent < FRAMES; sent += 1) await from.send([FRAME.subarray(0, 100), FRAME.subarray(100)]);
  })();
  for (let received = 0; received < FRAMES; received += 1) {
    const payload = await to.receive();
    expect(Buffer.compare(payload as Uint8Array, FRAME)).toBe(0);
  }
  await sending;
  return to.traffic.bytesReceived;
};

const slowPair = async (bytesPerSecond: number): Promise<{ supplier: Channel; consumer: Channel }> => {
  const served = await fixture.listen();
  const proxy = await throttledProxy(served.listener.address.port, bytesPerSecond);
  fixture.onDispose(() => proxy.close());
  const consumer = await fixture.connect(proxy.port);
  return { consumer, supplier: await served.channels.next() };
};

describe("compression on a TLS channel", () => {
  it("compresses large frames on a slow link", async () => {
    // The socket buffers take several megabytes at once, which makes the link look faster during the first second.
    const { supplier, consumer } = await slowPair(1_000_000);
    supplier.compress?.();
    expect(await transfer(supplier, consumer)).toBeLessThan((FRAMES * FRAME.length) / 2);
  });

  it("does not compress frames for a partner that has not announced support", async () => {
    const { supplier, consumer } = await slowPair(5_000_000);
    expect(await transfer(supplier, consumer)).toBeGreaterThan(FRAMES * FRAME.length);
  });

  it("rejects a compressed payload that exceeds the limit or differs from its announced size", async () => {
    for (const [length, code] of [
      [2 ** 30, "frame_too_large"],
      [99, "frame"],
      [101, "frame"],
    ] as const) {
      const { consumer, supplier } = await fixture.pair();
      await supplier.send([encodeValue([27, length, Uint8Array.from(deflateRawSync(new Uint8Array(100)))])]);
      await expect(consumer.receive()).rejects.toMatchObject({ code, blame: "peer" });
    }
  });
});
