import { afterAll, afterEach, describe, expect, it, onTestFinished, vi } from "vitest";
import type { Channel } from "../channel/channel.js";
import { FRAME_HEADER_BYTES, frameHeader } from "../channel/frame.js";
import { DEFAULT_LIMITS } from "../limits.js";
import { CONSUMER, closed, SUPPLIER, TlsFixture } from "./testing/tls-fixture.js";

const fixture = new TlsFixture();
afterEach(() => fixture.closeAll());
afterAll(() => fixture.dispose());

const bytes = (length: number, seed = 1): Uint8Array => Uint8Array.from({ length }, (_, i) => (i * 31 + seed) & 0xff);

const sameBytes = (a: Uint8Array | undefined, b: Uint8Array): boolean => a !== undefined && Buffer.compare(a, b) === 0;

/** Opens a supplier channel whose consumer is a raw TLS socket. */
const withBareConsumer = async (limits = {}) => {
  const served = await fixture.listen({ limits: { ...DEFAULT_LIMITS, ...limits } });
  const socket = fixture.stranger(served.listener.address.port);
  return { socket, supplier: await served.channels.next() };
};

const sendAll = async (channel: Channel, payloads: readonly Uint8Array[]): Promise<void> => {
  for (const payload of payloads) await channel.send([payload]);
};

/** Blocks the thread, to simulate the work of applying a frame. */
const workFor = (ms: number): void => {
  const until = performance.now() + ms;
  while (performance.now() < until);
};

describe("a TLS channel", () => {
  it("applies the same frame limits when the supplier opens the connection", async () => {
    const calls: Channel[] = [];
    const served = await fixture.listen({ onCall: (channel) => calls.push(channel) });
    const supplier = await fixture.connect(served.listener.address.port, { supplies: true });
    await expect.poll(() => calls.length).toBe(1);
    const consumer = calls[0] as Channel;
    expect([consumer.partner, supplier.partner, served.channels.size]).toEqual([CONSUMER, SUPPLIER, 0]);
    const sending = supplier.send([bytes(DEFAULT_LIMITS.replyFrameBytesMax)]);
    expect((await consumer.receive())?.length).toBe(DEFAULT_LIMITS.replyFrameBytesMax);
    await sending;
    const tooLarge = consumer.send([bytes(DEFAULT_LIMITS.requestFrameBytesMax + 1)]).catch(() => {});
    await expect(supplier.receive()).rejects.toMatchObject({ code: "frame_too_large" });
    await tooLarge;
  });

  it("fails with a version error if the partner does not accept supplier-initiated connections", async () => {
    const served = await fixture.listen();
    await expect(fixture.connect(served.listener.address.port, { supplies: true })).rejects.toMatchObject({
      code: "version",
    });
  });

  it("transfers frames in both directions, concatenates multi-part frames, and counts bytes", async () => {
    const { consumer, supplier } = await fixture.pair();
    expect([consumer.partner, supplier.partner]).toEqual([SUPPLIER, CONSUMER]);
    await consumer.send([bytes(3), new Uint8Array(0), bytes(2, 9)]);
    expect(await supplier.receive()).toEqual(Uint8Array.of(...bytes(3), ...bytes(2, 9)));
    await supplier.send([bytes(70_000, 5)]);
    expect(sameBytes(await consumer.receive(), bytes(70_000, 5))).toBe(true);
    expect(consumer.traffic).toEqual({ bytesSent: 5 + FRAME_HEADER_BYTES, bytesReceived: 70_000 + FRAME_HEADER_BYTES });
    expect(supplier.traffic).toEqual({ bytesSent: 70_000 + FRAME_HEADER_BYTES, bytesReceived: 5 + FRAME_HEADER_BYTES });
  });

  it("transfers 8 MiB frames, whether they are sent in one part or several", async () => {
    const { consumer, supplier } = await fixture.pair();
    const payload = bytes(DEFAULT_LIMITS.replyFrameBytesMax);
    const parts = Array.from({ length: 8192 }, (_, i) => payload.subarray(i * 1024, (i + 1) * 1024));
    const sent = (async () => {
      await supplier.send([payload]);
      await supplier.send(parts);
    })();
    expect(sameBytes(await consumer.receive(), payload)).toBe(true);
    expect(sameBytes(await consumer.receive(), payload)).toBe(true);
    await sent;
  });

  it("delivers small frames separately and in order before a clean close", async () => {
    const { consumer, supplier } = await fixture.pair();
    const payloads = Array.from({ length: 5_000 }, (_, i) => bytes(1 + (i % 40), i));
    const sent = sendAll(consumer, payloads).then(() => consumer.close());
    for (const payload of payloads) expect(await supplier.receive()).toEqual(payload);
    expect(await supplier.receive()).toBeUndefined();
    expect(await supplier.receive()).toBeUndefined();
    await sent;
  });

  it("delivers sent frames to a reader that starts after the sender has closed", async () => {
    const { consumer, supplier } = await fixture.pair();
    await sendAll(supplier, [bytes(10), bytes(20), bytes(30_000)]);
    await supplier.close();
    for (const length of [10, 20, 30_000]) expect(await consumer.receive()).toEqual(bytes(length));
    expect(await consumer.receive()).toBeUndefined();
    await expect(consumer.send([bytes(1)])).rejects.toMatchObject({ code: "connection_lost" });
  });

  it("rejects an attempt to send an empty frame, and keeps the channel usable", async () => {
    const { consumer, supplier } = await fixture.pair();
    await expect(consumer.send([])).rejects.toMatchObject({ code: "frame", blame: "caller" });
    await expect(consumer.send([new Uint8Array(0)])).rejects.toMatchObject({ code: "frame" });
    await consumer.send([bytes(1)]);
    expect(await supplier.receive()).toEqual(bytes(1));
  });
});

describe("frame limits", () => {
  it("rejects a received frame of length 0 and closes the channel", async () => {
    const { socket, supplier } = await withBareConsumer();
    socket.write(frameHeader(0));
    await expect(supplier.receive()).rejects.toMatchObject({ code: "frame", blame: "peer" });
    await expect(supplier.send([bytes(1)])).rejects.toMatchObject({ code: "frame" });
    await closed(socket);
  });

  it("applies the request frame limit on the accepting side", async () => {
    const { consumer, supplier } = await fixture.pair({ requestFrameBytesMax: 100 });
    await sendAll(consumer, [bytes(100), bytes(101)]);
    expect(await supplier.receive()).toEqual(bytes(100));
    await expect(supplier.receive()).rejects.toMatchObject({ code: "frame_too_large", blame: "peer" });
  });

  it("applies the reply frame limit on the connecting side", async () => {
    const { consumer, supplier } = await fixture.pair({ requestFrameBytesMax: 10, replyFrameBytesMax: 100 });
    await sendAll(supplier, [bytes(100), bytes(101)]);
    expect(await consumer.receive()).toEqual(bytes(100));
    await expect(consumer.receive()).rejects.toMatchObject({ code: "frame_too_large" });
  });

  it("reports a lost connection if the peer closes in the middle of a frame", async () => {
    const { socket, supplier } = await withBareConsumer();
    socket.end(Buffer.concat([frameHeader(10), bytes(4)]));
    await expect(supplier.receive()).rejects.toMatchObject({ code: "connection_lost", blame: "network" });
  });
});

describe("small frames", () => {
  it("batches small frames from one event loop tick, and copies the caller's bytes", async () => {
    const { consumer, supplier } = await fixture.pair();
    let turns = 0;
    setImmediate(() => {
      turns += 1;
    });
    const payload = bytes(3);
    for (let i = 0; i < 10; i += 1) {
      await supplier.send([payload]);
      payload.fill(i + 10);
    }
    expect(turns).toBe(0);
    for (let i = 0; i < 10; i += 1) {
      expect(await consumer.receive()).toEqual(i === 0 ? bytes(3) : new Uint8Array(3).fill(i + 9));
    }
  });

  it("applies back-pressure to small frames once too many are unsent", async () => {
    const { supplier } = await fixture.pair({ frameTimeoutMs: 300 });
    const failure = await sendAll(supplier, Array(10_000).fill(bytes(10_000))).catch((error: unknown) => error);
    expect(failure).toMatchObject({ code: "timeout", retryable: true });
    expect(supplier.traffic.bytesSent).toBeLessThan(20_000_000);
  });
});

describe("long frames", () => {
  it("yields to the event loop after each large frame, however fast the frames arrive", async () => {
    const { consumer, supplier } = await fixture.pair();
    const count = 20;
    const sent = sendAll(supplier, Array<Uint8Array>(count).fill(bytes(100_000)));
    let turns = 0;
    const turn = (): void => {
      turns += 1;
      immediate = setImmediate(turn);
    };
    let immediate = setImmediate(turn);
    const arrivals = new Set<number>();
    for (let frame = 0; frame < count; frame += 1) {
      await consumer.receive();
      arrivals.add(turns);
      workFor(5);
    }
    clearImmediate(immediate);
    expect(arrivals.size).toBe(count);
    await sent;
  });
});

describe("back-pressure", () => {
  it("buffers at most one frame for a slow reader, and loses nothing", async () => {
    const { consumer, supplier } = await fixture.pair();
    const frameBytes = 2 * 1024 * 1024;
    const count = 40;
    const payload = bytes(frameBytes);
    const sent = sendAll(supplier, Array(count).fill(payload));
    let consumed = 0;
    for (let i = 0; i < count; i += 1) {
      expect(sameBytes(await consumer.receive(), payload)).toBe(true);
      consumed += frameBytes + FRAME_HEADER_BYTES;
      await new Promise((resolve) => setImmediate(resolve));
      // The channel may have read ahead, by at most one socket chunk.
      expect(consumer.traffic.bytesReceived - consumed).toBeLessThanOrEqual(64 * 1024);
    }
    await sent;
  });

  it("times out a send without excessive buffering if the peer stops reading", async () => {
    const { consumer, supplier } = await fixture.pair({ frameTimeoutMs: 300 });
    const payload = bytes(1024 * 1024);
    const failure = await sendAll(supplier, Array(1_000).fill(payload)).catch((error: unknown) => error);
    expect(failure).toMatchObject({ code: "timeout", retryable: true });
    expect(supplier.traffic.bytesSent).toBeLessThan(64 * payload.length);
    expect(consumer.traffic.bytesReceived).toBe(0);
    await expect(supplier.receive()).rejects.toMatchObject({ code: "timeout" });
  });
});

describe("deadlines", () => {
  it("times out a frame whose bytes arrive steadily but too slowly", async () => {
    const { socket, supplier } = await withBareConsumer({ frameTimeoutMs: 300 });
    socket.write(frameHeader(1_000));
    const trickle = setInterval(() => socket.write("x"), 20);
    try {
      await expect(supplier.receive()).rejects.toMatchObject({ code: "timeout", blame: "peer" });
    } finally {
      clearInterval(trickle);
    }
    await closed(socket);
  });

  it("switches to the frame timeout when a frame starts during an idle wait", async () => {
    const { socket, supplier } = await withBareConsumer({ frameTimeoutMs: 300, idleTimeoutMs: 3_600_000 });
    const received = expect(supplier.receive({ idle: true })).rejects.toMatchObject({ code: "timeout" });
    socket.write(frameHeader(1_000));
    const trickle = setInterval(() => socket.write("x"), 20);
    await received.finally(() => clearInterval(trickle));
  });

  it("applies the idle timeout instead of the frame timeout to an idle wait", async () => {
    const { consumer, supplier } = await fixture.pair({ frameTimeoutMs: 100, idleTimeoutMs: 600 });
    const started = performance.now();
    await expect(supplier.receive({ idle: true })).rejects.toMatchObject({ code: "timeout" });
    expect(performance.now() - started).toBeGreaterThan(500);
    expect(await consumer.receive()).toBeUndefined();
  });

  it("counts time toward the frame timeout only while a receive is pending", async () => {
    const { socket, supplier } = await withBareConsumer({ frameTimeoutMs: 100 });
    socket.write(Buffer.concat([frameHeader(5), bytes(3)]));
    const { supplier: clock } = await fixture.pair({ frameTimeoutMs: 300 });
    await expect(clock.receive()).rejects.toMatchObject({ code: "timeout" });
    socket.write(bytes(2));
    expect(await supplier.receive()).toEqual(Uint8Array.of(...bytes(3), ...bytes(2)));
  });
});

describe("close", () => {
  it("rejects a pending receive and all later calls with the code closed", async () => {
    const { consumer, supplier } = await fixture.pair();
    const waiting = expect(consumer.receive()).rejects.toMatchObject({ code: "closed", blame: "caller" });
    await consumer.close();
    await waiting;
    await expect(consumer.receive()).rejects.toMatchObject({ code: "closed" });
    await expect(consumer.send([bytes(1)])).rejects.toMatchObject({ code: "closed" });
    await consumer.close();
    expect(await supplier.receive()).toBeUndefined();
  });

  it.for([undefined, new Error("the disk is full")])(
    "can be repeated without a warning (reason: %s)",
    async (reason) => {
      const warn = vi.spyOn(process, "emitWarning").mockReturnValue();
      onTestFinished(() => warn.mockRestore());
      const { consumer, supplier } = await fixture.pair();
      const closings = Array.from({ length: 20 }, () => consumer.close(reason));
      await Promise.all([...closings, supplier.close()]);
      expect(warn).not.toHaveBeenCalled();
    },
  );

  it("closing with a reason delivers the frames already sent, and rejects calls with that reason as the cause", async () => {
    const { consumer, supplier } = await fixture.pair();
    const reason = new Error("the disk is full");
    await supplier.send([bytes(7)]);
    await supplier.close(reason);
    await expect(supplier.receive()).rejects.toMatchObject({ code: "closed", cause: reason });
    expect(await consumer.receive()).toEqual(bytes(7));
  });

  it("reports connection_lost if the peer resets the connection", async () => {
    const served = await fixture.listen();
    const { port } = served.listener.address;
    const tcp = fixture.tcp(port);
    const socket = fixture.stranger(port, { socket: tcp });
    const supplier = await served.channels.next();
    const received = expect(supplier.receive()).rejects.toMatchObject({ code: "connection_lost", blame: "network" });
    socket.write(frameHeader(100), () => tcp.resetAndDestroy());
    await received;
    await expect(supplier.send([bytes(1)])).rejects.toMatchObject({ code: "connection_lost" });
  });

  it("rejects a second concurrent receive or send", async () => {
    const { consumer, supplier } = await fixture.pair();
    const first = consumer.receive();
    await expect(consumer.receive()).rejects.toThrow(TypeError);
    const sending = supplier.send([bytes(30_000)]);
    await expect(supplier.send([bytes(1)])).rejects.toThrow(TypeError);
    await sending;
    expect(await first).toEqual(bytes(30_000));
  });
});
