// The route updates its cache from the records of recent commits, and reads the store only if those do not suffice.
import type { Uuid } from "@concordat/client";
import type { SyncResponse } from "@concordat/client/protocol";
import { cacheSourceOf } from "@concordat/replica/sync";
import { expect, onTestFinished, test, vi } from "vitest";
import { createSync } from "../create-sync.js";
import { oneDevice } from "../testing/one-device.js";
import { ask, voteFor } from "../testing/plain-client.js";
import type { SyncWorld, TestNode } from "../testing/sync-world.js";

const tagsOf = ({ parts }: SyncResponse): string[][] => parts.map(({ area, kind, tag }) => [area, kind, tag]);

/** Checks that the node's running route has the same entries as a new route, which reads them from the store. */
const expectSameAsStore = async (world: SyncWorld, node: TestNode): Promise<void> => {
  const running = node.handle;
  const stopping = new AbortController();
  const rightsOf = () => world.rights.get("ann");
  node.handle = createSync(node.db, { rightsOf, signal: stopping.signal, onWarning: () => undefined });
  const stored = await ask(node, {});
  stopping.abort();
  node.handle = running;
  expect(await ask(node, { tags: tagsOf(stored) })).toMatchObject({ parts: [], dropped: [] });
};

/** Starts a route whose cache follows the feed, and counts the snapshots that the cache takes from then on. */
const startFollowing = async () => {
  const { world, node, id, ids } = await oneDevice(3);
  await ask(node, {});
  await node.db.kinds.task.modify(id, { title: "first" });
  const tags = tagsOf(await ask(node, {}));
  const { mock } = vi.spyOn(Object.getPrototypeOf(cacheSourceOf(node.db)), "advance");
  onTestFinished(() => void vi.restoreAllMocks());
  return { world, node, id, ids, tags, countSnapshots: (): number => mock.calls.length };
};

test("the answer to ordinary writes needs no snapshot", async () => {
  const { world, node, id, ids, tags, countSnapshots } = await startFollowing();
  await node.db.kinds.task.delete(ids[1] as Uuid);
  await node.db.kinds.task.modify(ids[2] as Uuid, { area: "secret" });
  const writes = [1, 2].map((number) => ({ number, nonce: number, operations: voteFor(id, 2) }));
  const { parts } = await ask(node, { tags, writes });
  expect(parts).toMatchObject([{ removed: ids.slice(1).sort(), entries: [{ uuid: id, attributes: { votes: 4 } }] }]);
  expect(countSnapshots()).toBe(0);
  await expectSameAsStore(world, node);
});

test("a large commit is not kept in memory", async () => {
  const { world, node, id, tags, countSnapshots } = await startFollowing();
  await node.db.kinds.task.modify(id, { title: "x".repeat(300_000) });
  await ask(node, { tags });
  expect(countSnapshots()).toBeGreaterThan(0);
  await expectSameAsStore(world, node);
});

test("a failed commit never reaches a client", async () => {
  const { node, id, ids, tags } = await startFollowing();
  node.commitError = new Error("The disk is full.");
  await expect(node.db.kinds.task.modify(id, { title: "lost" })).rejects.toThrow();
  node.commitError = undefined;
  await node.db.kinds.task.modify(ids[1] as Uuid, { title: "stored" });
  expect((await ask(node, { tags })).parts).toMatchObject([{ entries: [{ attributes: { title: "stored" } }] }]);
});

test("the cache equals the store while entries share a unique value or a UUID", async () => {
  const { world, node, id } = await startFollowing();
  const other = await world.addNode();
  const { task } = node.db.kinds;
  const twin = crypto.randomUUID() as Uuid;
  let loser = id;
  const steps = [
    () => other.db.kinds.task.create({ area: "north", title: "other", status: "done" }, { uuid: twin }),
    () => task.create({ area: "north", title: "own", tags: ["own"] }, { uuid: twin }),
    () => world.pull(node, other),
    () => task.modify(twin, { votes: { increment: 1 } }),
    () => task.modify(id, { code: "A" }),
    async () => {
      world.nowMs += 1_000;
      loser = await other.db.kinds.task.create({ area: "north", title: "later", code: "A" });
    },
    () => world.pull(node, other),
    () => task.modify(loser, { title: "still a duplicate" }),
    () => task.delete(id),
    () => task.modify(loser, { title: "the holder" }),
  ];
  for (const step of steps) {
    await step();
    await expectSameAsStore(world, node);
  }
});
