// A real connection takes time to close, and stays open on this side for a while after the partner has crashed.
import type { Channel } from "@concordat/protocol";
import { expect, onTestFinished, test, vi } from "vitest";
import { linkState, refused } from "../../testing/links.js";
import { closeAll, dial, originOf, partner, refreshFrom, testNode } from "../../testing/test-topology.js";

/** Links two nodes in both directions. `connect` wraps the connections on which the first node pulls. */
const openPair = async (connect: (dial: () => Channel) => Promise<Channel>) => {
  const [a, b] = [await testNode("a"), await testNode("b")];
  onTestFinished(() => closeAll([a, b]));
  await a.replica.create({ number: 1 });
  await refreshFrom(b, a);
  b.replica.setPartners([partner(b, a)]);
  a.replica.setPartners([partner(a, b, { connect: () => connect(() => dial(a, b)) })]);
  await vi.waitFor(() => {
    for (const { clock } of [a, b]) clock.advance(1_000);
    expect([linkState(a, b), linkState(b, a)]).toEqual(["in-sync", "in-sync"]);
  });
  return { a, b };
};

test("a link that is asked to reconnect many times closes its connection once", async () => {
  const closings: (() => Promise<void>)[] = [];
  let isSlow = false;
  const { a, b } = await openPair(async (dial) => {
    const channel = dial();
    const close = channel.close.bind(channel);
    channel.close = (reason) =>
      isSlow ? new Promise((resolve) => closings.push(() => close(reason).then(resolve))) : close(reason);
    return channel;
  });
  isSlow = true;
  for (let count = 0; count < 20; count += 1) a.replica.reconnectPartner(originOf(b));
  isSlow = false;
  await Promise.all(closings.map((finish) => finish()));
  expect(closings).toHaveLength(1);
});

test("an unreachable partner counts as pulling only after it has sent another request", async () => {
  let isReachable = true;
  const { a, b } = await openPair(async (dial) => (isReachable ? dial() : refused()));
  const isPulling = () => a.replica.status().partners[0]?.isPulling;
  expect(isPulling()).toBe(true);
  isReachable = false;
  a.replica.reconnectPartner(originOf(b));
  await vi.waitFor(() => expect(linkState(a, b)).toBe("unreachable"));
  expect(isPulling()).toBe(false);
  await a.replica.create({ number: 2 });
  await vi.waitFor(() => expect(isPulling()).toBe(true));
  expect(linkState(a, b)).toBe("unreachable");
});
