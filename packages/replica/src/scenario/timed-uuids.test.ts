import { expect, onTestFinished, test } from "vitest";
import { createEntries, testNode } from "../testing/test-topology.js";

test("create generates version 7 UUIDs that state the time, and ascend even while the clock stands still", async () => {
  const node = await testNode("a");
  onTestFinished(() => node.replica.close());
  node.clock.micros += 86_400_000_000;
  const uuids = [...(await createEntries(node, 2_500)), ...(await createEntries(node, 3))];
  expect(uuids.toSorted()).toEqual(uuids);
  expect(uuids.filter((uuid) => !/^.{14}7.{4}[89ab]/.test(uuid))).toEqual([]);
  expect(Number.parseInt(String(uuids[0]).replace("-", "").slice(0, 12), 16)).toBe(
    Math.floor(node.clock.micros / 1_000),
  );
  expect(new Set(uuids.map((uuid) => uuid.slice(-12))).size).toBe(uuids.length);
});
