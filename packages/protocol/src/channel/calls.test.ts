import { expect, test } from "vitest";
import { Calls, keepCalling } from "./calls.js";
import type { Channel } from "./channel.js";
import { channelPair } from "./memory-channel.js";

const never = new AbortController().signal;

/** Sets up an outbound-only node, and collects the connections that it opens to its partner. */
const calling = () => {
  const calls = new Calls();
  const stop = new AbortController();
  const served: Channel[] = [];
  const pauses: number[] = [];
  const ended = keepCalling({
    connect: async () => {
      const [near, far] = channelPair({ partners: ["hub", "laptop"] });
      calls.arrived(far);
      return near;
    },
    onChannel: (channel) => served.push(channel),
    pause: async (failures) => pauses.push(failures),
    signal: stop.signal,
  });
  return { calls, served, pauses, stop, ended };
};

test("keeps an idle connection open for the partner, and starts serving it when the first frame arrives", async () => {
  const { calls, served, stop, ended } = calling();
  for (let count = 1; count <= 5; count += 1) {
    const channel = await calls.next("laptop", never);
    expect(served).toHaveLength(count - 1);
    await channel.send([Uint8Array.of(count)]);
    await channel.send([Uint8Array.of(100)]);
    await expect.poll(() => served.length).toBe(count);
    const near = served[count - 1] as Channel;
    expect([await near.receive(), await near.receive()]).toEqual([Uint8Array.of(count), Uint8Array.of(100)]);
    await near.send([Uint8Array.of(7)]);
    expect(await channel.receive()).toEqual(Uint8Array.of(7));
    expect(near).toMatchObject({ partner: "hub", traffic: { bytesSent: 5 } });
  }
  stop.abort();
  await ended;
});

test("backs off after each refused connection, and stops when aborted", async () => {
  const stop = new AbortController();
  const pauses: number[] = [];
  await keepCalling({
    connect: async () => {
      if (pauses.length % 2 === 0) throw new Error("nobody is there");
      const [near, far] = channelPair();
      await far.close();
      return near;
    },
    onChannel: () => expect.unreachable(),
    pause: async (failures) => {
      if (pauses.push(failures) === 4) stop.abort();
    },
    signal: stop.signal,
  });
  expect(pauses).toEqual([1, 2, 3, 4]);
});

test("reconnects without increasing the backoff when an idle connection is lost", async () => {
  const stop = new AbortController();
  const pauses: number[] = [];
  await keepCalling({
    connect: async () => {
      const [near] = channelPair();
      return Object.assign(near, { receive: () => Promise.reject(new Error("silent for too long")) });
    },
    onChannel: () => expect.unreachable(),
    pause: async (failures) => {
      if (pauses.push(failures) === 4) stop.abort();
    },
    signal: stop.signal,
  });
  expect(pauses).toEqual([1, 1, 1, 1]);
});

test("keeps only the newest idle connection per partner, and returns it for that partner only", async () => {
  const calls = new Calls();
  const pairs = ["a", "a", "b"].map((partner) => channelPair({ partners: ["hub", partner] }));
  for (const [, far] of pairs) calls.arrived(far);
  expect(await pairs[0]?.[0].receive()).toBeUndefined();
  for (const [partner, at] of [
    ["b", 2],
    ["a", 1],
  ] as const) {
    await (await calls.next(partner, never)).send([Uint8Array.of(at)]);
    expect(await pairs[at]?.[0].receive()).toEqual(Uint8Array.of(at));
  }

  const gone = new AbortController();
  const given = calls.next("a", gone.signal);
  const wanted = calls.next("a", never);
  gone.abort();
  await expect(given).rejects.toMatchObject({ code: "timeout" });
  await expect(calls.next("a", gone.signal)).rejects.toMatchObject({ code: "timeout" });
  const [, late] = channelPair({ partners: ["hub", "a"] });
  calls.arrived(late);
  expect((await wanted).partner).toBe("a");

  // A connection that closed while it was idle must not be returned.
  const [near, far] = channelPair({ partners: ["hub", "a"] });
  calls.arrived(far);
  await near.close();
  await new Promise((resolve) => setImmediate(resolve));
  await expect(calls.next("a", AbortSignal.timeout(20))).rejects.toMatchObject({ code: "timeout" });
});

test.each([
  { keepsSpare: true, keptCalls: 1 },
  { keepsSpare: false, keptCalls: 0 },
])(
  "treats the active connection as lost when the partner opens an unexpected extra connection (%o)",
  async (partner) => {
    const calls = new Calls(() => partner.keepsSpare);
    const call = (): Channel => {
      const [near, far] = channelPair({ partners: ["hub", "laptop"] });
      calls.arrived(far);
      return near;
    };
    const first = call();
    const used = await calls.next("laptop", never);
    for (let count = 0; count < partner.keptCalls; count += 1) call();
    await first.send([Uint8Array.of(1)]);
    expect(await used.receive()).toEqual(Uint8Array.of(1));

    const listening = used.receive();
    const fromAnotherNetwork = call();
    await expect(listening).rejects.toMatchObject({ code: "connection_lost" });
    await (await calls.next("laptop", never)).send([Uint8Array.of(2)]);
    expect(await fromAnotherNetwork.receive()).toEqual(Uint8Array.of(2));
  },
);

test("waits for the current connection to close, then reconnects after a delay, if no spare connection is kept", async () => {
  const stop = new AbortController();
  const steps: string[] = [];
  await keepCalling({
    connect: async () => {
      steps.push("connect");
      const [near, far] = channelPair();
      await far.send([Uint8Array.of(1)]);
      return near;
    },
    onChannel: async () => {
      await new Promise((resolve) => setImmediate(resolve));
      if (steps.length > 1) stop.abort();
      steps.push("served");
    },
    keepsSpare: () => false,
    pause: async (failures) => steps.push(`pause ${failures}`),
    signal: stop.signal,
  });
  expect(steps).toEqual(["connect", "served", "pause 1", "connect", "served", "pause 1"]);
});
