import type { ServerUuid } from "@concordat/crdt";
import { expect, it } from "vitest";
import { isOwnerRunning, nextHeartbeat } from "./standby.js";

const [owner, other] = ["owner", "other"] as unknown as [ServerUuid, ServerUuid];

type Partner = Parameters<typeof isOwnerRunning>[1][number];

const linkTo = (serverUuid: ServerUuid, connected = true): Partner => ({ connected, peer: { serverUuid } }) as Partner;
const unmet = { connected: false } as Partner;
const site = { connected: false, site: {} } as Partner;

// The node has stood by since second 100, and it is now second 110.
it.for<[string, [ServerUuid, number] | undefined, Partner[], boolean]>([
  ["a partner has a recent heartbeat", [owner, 95], [linkTo(owner)], true],
  ["a partner with a recent heartbeat is unreachable", [owner, 95], [linkTo(owner, false)], true],
  ["the link to a full node has yet to connect", [owner, 95], [unmet], true],
  ["a node that is no partner has had a heartbeat since", [owner, 105], [linkTo(other)], true],
  ["a partner runs an earlier release", undefined, [linkTo(owner)], true],
  ["a partner has just taken over", [other, 0], [linkTo(owner)], true],
  ["a partner has stopped its bridge", [owner, 45], [linkTo(owner)], false],
  ["this node has just replaced the owner", [owner, 95], [site, linkTo(other)], false],
  ["a partner with an earlier release is lost", undefined, [linkTo(owner, false), unmet], false],
])("knows whether the owner runs the bridge if %s", ([, last, partners, isRunning]) => {
  const heartbeat = last && { server: last[0], atMs: 1_000 * last[1] };
  expect(isOwnerRunning({ owner, heartbeat, sinceMs: 100_000, nowMs: 110_000 }, partners)).toBe(isRunning);
});

it("renews the heartbeat only if it is old, in the future, or another node's", () => {
  const last = { server: owner, atMs: 100_000 };
  expect([101_000, 120_000, 0].map((nowMs) => nextHeartbeat(last, owner, nowMs).atMs)).toEqual([100_000, 120_000, 0]);
  expect(nextHeartbeat(last, other, 101_000)).toEqual({ server: other, atMs: 101_000 });
});
