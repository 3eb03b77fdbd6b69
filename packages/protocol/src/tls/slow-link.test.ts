/* Each transfer in this file takes at least twice as long as the frame timeout and the idle timeout. */

import { afterAll, describe, it } from "vitest";
import type { Channel } from "../channel/channel.js";
import { DEFAULT_LIMITS } from "../limits.js";
import { meetTls } from "./connect-tls.js";
import type { Meeting } from "./meeting.js";
import { Inbox } from "./testing/inbox.js";
import { throttledProxy } from "./testing/throttled-proxy.js";
import { SUPPLIER, TlsFixture } from "./testing/tls-fixture.js";

const fixture = new TlsFixture();
afterAll(() => fixture.dispose());

const limits = { ...DEFAULT_LIMITS, frameTimeoutMs: 1_500, idleTimeoutMs: 1_500, replyFrameBytesMax: 32 << 20 };

const slowPort = async (port: number, bytesPerSecond: number): Promise<number> => {
  const proxy = await throttledProxy(port, bytesPerSecond);
  fixture.onDispose(() => proxy.close());
  return proxy.port;
};

const slowPair = async (bytesPerSecond: number, hasReports = true): Promise<readonly [Channel, Channel]> => {
  const { channels, listener } = await fixture.listen({ limits });
  const consumer = await fixture.connect(await slowPort(listener.address.port, bytesPerSecond), { limits });
  const pair = [await channels.next(), consumer] as const;
  if (hasReports) for (const channel of pair) channel.reportProgress?.();
  return pair;
};

describe.concurrent("a slow link", { timeout: 60_000 }, () => {
  it("carries a large frame from a partner that does not support progress reports", async ({ expect }) => {
    const [supplier, consumer] = await slowPair(100_000, false);
    const [, frame] = await Promise.all([supplier.send([new Uint8Array(300_000)]), consumer.receive()]);
    expect([frame?.length, consumer.traffic.bytesSent]).toEqual([300_000, 0]);
  });

  it.for([
    ["fits into the kernel's buffers", 300_000],
    ["exceeds the kernel's buffers", 24_000_000],
  ] as const)("keeps the sender connected while a frame that %s is being read", async ([, bytes], { expect }) => {
    const [supplier, consumer] = await slowPair(bytes / 3);
    const supply = async (): Promise<unknown> => {
      await supplier.send([new Uint8Array(bytes)]);
      return [await supplier.receive(), await supplier.receive({ idle: true })];
    };
    const consume = async (): Promise<void> => {
      // The reports queue up behind this frame, which the supplier does not read until it has finished sending.
      await consumer.send([Uint8Array.of(1)]);
      expect((await consumer.receive())?.length).toBe(bytes);
      await consumer.send([Uint8Array.of(2)]);
    };
    const [requests] = await Promise.all([supply(), consume()]);
    expect(requests).toEqual([Uint8Array.of(1), Uint8Array.of(2)]);
  });

  it("times out a sender whose partner reads nothing", async ({ expect }) => {
    const { supplier } = await fixture.pair(limits);
    supplier.reportProgress?.();
    await expect(supplier.send([new Uint8Array(24_000_000)])).rejects.toMatchObject({ code: "timeout" });
  });

  it("gives an unknown peer no additional time", async ({ expect }) => {
    const met = new Inbox<Meeting>();
    const { listener } = await fixture.listen({ limits, onMeeting: met.put });
    const port = await slowPort(listener.address.port, 100_000);
    const identity = fixture.certificates.make();
    const stranger = await meetTls({ host: "127.0.0.1", port, partner: SUPPLIER, identity, limits });
    fixture.onDispose(() => stranger.close());
    stranger.send([new Uint8Array(300_000)]).catch(() => undefined);
    await expect((await met.next()).receive()).rejects.toMatchObject({ code: "timeout" });
  });
});
