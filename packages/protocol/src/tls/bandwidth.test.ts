import { afterAll, afterEach, expect, it } from "vitest";
import type { Channel } from "../channel/channel.js";
import { Bandwidth } from "./bandwidth.js";
import { TlsFixture } from "./testing/tls-fixture.js";

const fixture = new TlsFixture();
afterEach(() => fixture.closeAll());
afterAll(() => fixture.dispose());

const FRAMES = 8;
const FRAME = new Uint8Array(100_000).map((_, at) => at * 7 + (at >> 8));

/** Transfers all frames and returns the elapsed milliseconds. */
const transferMs = async (from: Channel, to: Channel): Promise<number> => {
  const startedAtMs = performance.now();
  const sending = (async () => {
    for (let sent = 0; sent < FRAMES; sent += 1) await from.send([FRAME]);
  })();
  for (let received = 0; received < FRAMES; received += 1) expect((await to.receive())?.length).toBe(FRAME.length);
  await sending;
  return performance.now() - startedAtMs;
};

it("a bandwidth limit on either the sender or the receiver throttles the transfer", async () => {
  const bytesPerSecond = 2_000_000;
  const least = ((FRAMES - 1) * FRAME.length * 1_000) / bytesPerSecond;
  const one = await fixture.pair();
  expect(await transferMs(new Bandwidth(bytesPerSecond).limit(one.supplier), one.consumer)).toBeGreaterThan(least);
  const other = await fixture.pair();
  expect(await transferMs(other.supplier, new Bandwidth(bytesPerSecond).limit(other.consumer))).toBeGreaterThan(least);
});

it("shares one bandwidth limit between two connections to a partner", async () => {
  const bandwidth = new Bandwidth(4_000_000);
  const pairs = [await fixture.pair(), await fixture.pair()];
  const startedAtMs = performance.now();
  await Promise.all(pairs.map(({ supplier, consumer }) => transferMs(bandwidth.limit(supplier), consumer)));
  expect(performance.now() - startedAtMs).toBeGreaterThan(((2 * FRAMES - 2) * FRAME.length) / 4_000);
});

it("interrupts a throttled send when the channel is closed", async () => {
  const { supplier, consumer } = await fixture.pair();
  const slow = new Bandwidth(1_000).limit(supplier);
  await slow.send([FRAME]);
  const waiting = slow.send([FRAME]);
  const refused = expect(waiting).rejects.toMatchObject({ code: "closed" });
  await consumer.receive();
  await slow.close();
  await refused;
});
