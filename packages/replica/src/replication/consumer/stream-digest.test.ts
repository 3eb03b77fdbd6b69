import type { Channel } from "@concordat/protocol";
import { afterEach, beforeEach, expect, test } from "vitest";
import {
  closeAll,
  createEntries,
  dial,
  expectConverged,
  refreshFrom,
  type TestNode,
  testNode,
} from "../../testing/test-topology.js";
import { observed, withoutFeatures } from "../../testing/wire.js";

let a: TestNode;
let b: TestNode;

beforeEach(async () => {
  a = await testNode("a");
  b = await testNode("b");
  await createEntries(a, 3);
});

afterEach(() => closeAll([a, b]));

/** Records the digest lengths of the streams over `channel`. */
const watched = (channel: Channel) => {
  const digestBytes: number[] = [];
  const over = observed(channel, (message) => {
    if (message.type === "end") digestBytes.push(message.digest.length);
  });
  return { over, digestBytes };
};

test.each([
  { partner: "a partner that supports crc32", dialled: dial, bytes: 4 },
  {
    partner: "an older partner",
    dialled: (from: TestNode, to: TestNode) => withoutFeatures(dial(from, to)),
    bytes: 32,
  },
])("a stream from $partner ends with a digest of $bytes bytes", async ({ dialled, bytes }) => {
  const refreshed = watched(dialled(b, a));
  await refreshFrom(b, a, { over: refreshed.over });
  expect(refreshed.digestBytes).toEqual([bytes]);
  await createEntries(a, 2);
  const pulled = watched(dialled(b, a));
  expect(await b.replica.pullFrom(pulled.over)).toEqual({ kind: "applied", entries: 2 });
  expect(pulled.digestBytes).toEqual([bytes]);
  await expectConverged([a, b]);
});
