import { Calls, channelPair, keepCalling, ProtocolError } from "@concordat/protocol";
import { expect, test, vi } from "vitest";
import { becomes, eventually, usePairOfCopies } from "../../testing/links.js";
import { expectConverged, originOf, partner, type TestNode } from "../../testing/test-topology.js";

let hub: TestNode;
let laptop: TestNode;

usePairOfCopies((pair) => {
  [hub, laptop] = pair;
});

/**
 * Lets the laptop connect to the hub, which cannot connect back. Returns a function that interrupts these connections.
 */
const callHub = (calls: Calls, signal: AbortSignal): (() => void) => {
  const open = new Set<() => void>();
  void keepCalling({
    connect: async () => {
      const [near, far] = channelPair({ partners: [originOf(hub), originOf(laptop)] });
      const lost = new ProtocolError("connection_lost", "cut", { blame: "network" });
      open.add(() => void Promise.all([near.close(lost), far.close(lost)]));
      calls.arrived(far);
      return near;
    },
    onChannel: (channel) => void laptop.replica.accept(channel),
    pause: () => new Promise((resolve) => setImmediate(resolve)),
    signal,
  });
  return () => {
    for (const cut of open) cut();
    open.clear();
  };
};

test("a hub can run several concurrent pulls from an outbound-only node over connections that the node opens", async () => {
  const calls = new Calls();
  const stop = new AbortController();
  hub.replica.setPartners([
    partner(hub, laptop, { calls: true, connect: (signal) => calls.next(originOf(laptop), signal) }),
  ]);
  await becomes(hub, laptop, "away");
  const cut = callHub(calls, stop.signal);
  await becomes(hub, laptop, "in-sync");
  for (let round = 0; round < 5; round += 1) {
    const id = await laptop.replica.create({ title: `round ${round}` });
    await eventually(async () => {
      hub.clock.advance(1_000);
      expect(await hub.replica.get(id)).toBeDefined();
    });
    // This uses a second connection, in addition to the connection that waits for changes.
    expect(await hub.replica.compareWith(originOf(laptop))).toMatchObject({ differences: [] });
    cut();
  }
  await eventually(() => expectConverged([hub, laptop]));
  stop.abort();
  cut();
  await eventually(() => {
    hub.clock.advance(1_000);
    expect(hub.replica.status().partners[0]).toMatchObject({ state: "away", failures: 0 });
  });
});

test("an outbound-only node that disconnects as a pull starts is reported as offline instead of failed", async () => {
  const connect = vi.fn(async () => {
    const [near, far] = channelPair({ partners: [originOf(hub), originOf(laptop)] });
    await near.close();
    return far;
  });
  hub.replica.setPartners([partner(hub, laptop, { calls: true, connect })]);
  await eventually(() => {
    hub.clock.advance(1_000);
    expect(connect.mock.calls.length).toBeGreaterThan(2);
  });
  expect(hub.replica.status().partners[0]).toMatchObject({ state: "away", failures: 0 });
});
