import type { ServerUuid } from "@concordat/crdt";
import { expect, it } from "vitest";
import { type Heartbeat, isOwnerMissing, nextHeartbeat, type Standby } from "./standby.js";

const [owner, other] = ["owner", "other"] as unknown as [ServerUuid, ServerUuid];

type Partner = Parameters<typeof isOwnerMissing>[1][number];

const linkTo = (serverUuid: ServerUuid): Partner => ({ peer: { serverUuid } }) as Partner;
const unmet = {} as Partner;
const site = { site: {} } as Partner;

const HOUR = 3_600;
const NOW_MS = 1_000_000_000;
const ago = (seconds: number): number => NOW_MS - 1_000 * seconds;
const ran = (seconds: number, server = owner): Heartbeat => ({ server, atMs: ago(seconds), isContinuous: true });
const caughtUp = (seconds: number): Heartbeat => ({ ...ran(seconds), isContinuous: false });

// The node has stood by for ten seconds.
const STANDBY: Standby = {
  owner,
  heartbeat: undefined,
  nowMs: NOW_MS,
  sinceMs: ago(10),
  isFromOwnersBackup: false,
};

it.for<[string, Partial<Standby>, boolean]>([
  ["runs the bridge", { heartbeat: ran(15) }, false],
  ["has stopped its bridge", { heartbeat: ran(75) }, true],
  ["calls catchUp every few minutes", { heartbeat: caughtUp(600) }, false],
  ["no longer calls catchUp", { heartbeat: caughtUp(26 * HOUR) }, true],
  ["has just taken over", { heartbeat: ran(600, other) }, false],
  ["has recorded no turn", {}, false],
])("judges an owner that %s, whether or not it is a partner", ([, read, isMissing]) => {
  for (const partners of [[linkTo(owner)], [linkTo(other)], [unmet], []])
    expect(isOwnerMissing({ ...STANDBY, ...read }, partners)).toBe(isMissing);
});

it.for<[string, Heartbeat | undefined, Partner[], boolean]>([
  ["the owner is no partner", ran(15), [site, linkTo(other)], true],
  ["the owner is no partner, and has recorded no turn", undefined, [], true],
  ["the owner has had a turn since", ran(5), [linkTo(other)], false],
  ["the owner is a partner", ran(15), [linkTo(owner)], false],
  ["the link to a full node has yet to connect", ran(15), [unmet], false],
])("judges the owner of a restored backup if %s", ([, heartbeat, partners, isMissing]) => {
  expect(isOwnerMissing({ ...STANDBY, heartbeat, isFromOwnersBackup: true }, partners)).toBe(isMissing);
});

it("renews the heartbeat only if it is old, in the future, another node's, or from another method", () => {
  const last = ran(20);
  expect(nextHeartbeat(last, ran(19))).toBe(last);
  for (const turn of [ran(0), ran(100), ran(19, other), caughtUp(19)]) expect(nextHeartbeat(last, turn)).toBe(turn);
});
