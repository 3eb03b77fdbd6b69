import { afterEach, expect, it } from "vitest";
import { createNode } from "../../../apps/node/test/testing/nodes.js";
import { WRONGS } from "../src/wrong.js";
import { BREAKS, EXPECTED, FAILS_VECTORS, failuresOf, failuresOfAll } from "./mistakes.js";
import { PeerProcess } from "./peer-process.js";

const peers = [];
afterEach(() => {
  for (const peer of peers.splice(0)) peer.destroy();
});

const startPeer = async (options) => {
  const peer = await PeerProcess.create();
  peers.push(peer);
  await options.before?.(peer);
  await peer.start(options);
  return peer;
};

const idsOf = (results, outcome) => results.filter((one) => one.outcome === outcome).map(({ id }) => id);

it("the minimal peer passes all applicable conformance requirements, and the test entries are cleaned up", async () => {
  const scratch = await createNode();
  const pin = await scratch.certificate();
  const before = (peer) => scratch.addPartner(peer, { certificate: peer.certificate });
  const peer = await startPeer({ partnerPort: scratch.port, pin, before });
  const { exitCode, stdout, stderr } = await scratch.run("conformance", peer.origin, "--json");
  expect(stderr).toBe("");
  const { requirements, cleanUp } = JSON.parse(stdout);
  expect(requirements.filter(({ outcome }) => outcome === "failed")).toEqual([]);
  expect(idsOf(requirements, "not tested")).toEqual([
    "transport.supply",
    "call.waits",
    "call.again",
    "call.pulls",
    "frames.progress",
    "consumer.written",
    "consumer.follow",
    "consumer.crc32",
    "consumer.deflate",
    "consumer.progress",
    "consumer.ahead",
    "follow.changed",
    "mirror.withholds",
    "incremental.refresh-required",
    "follow.at-once",
    "follow.waits",
    "stream.crc32",
    "vector.pages",
    "vector.ranges",
    "rules.forwards",
    "rules.settings",
    "rules.offers",
    "contacts.answers",
    "membership.token",
    "membership.stranger",
    "membership.rename",
    "membership.messages",
  ]);
  expect(exitCode).toBe(0);
  expect(cleanUp).toMatchObject({ left: 0 });
  expect(cleanUp.deleted).toBeGreaterThan(0);
});

it("each simulated bug fails the conformance requirement that it violates", async () => {
  expect(Object.keys({ ...BREAKS, ...FAILS_VECTORS }).sort()).toEqual(Object.keys(WRONGS).sort());
  // Some bugs only appear once the peer has entries, which the "relay.entries" requirement sends to it.
  expect(await failuresOfAll((wrong) => ["relay.entries", BREAKS[wrong]])).toEqual(EXPECTED);
});

it.each([
  "consumer.digest",
  "consumer.older-row",
  "consumer.resumes",
  "consumer.refresh-required",
  "mirror.sets",
  "cursor",
])("a new peer, which has to refresh first, passes %s alone", async (id) => {
  expect(await failuresOf(undefined, [id])).toEqual([]);
});
