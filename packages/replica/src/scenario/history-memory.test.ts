// The memory used by a history read does not grow with the number of versions that an entry has had.
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import type { ChangeId, Uuid } from "@concordat/crdt";
import { describe, expect, it, onTestFinished } from "vitest";
import type { AnyChanges } from "../api/entry.js";
import type { Replica } from "../index.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import { historyNodes } from "../testing/history-nodes.js";
import { observedStorage } from "../testing/observed-storage.js";
import { heal, refreshFrom, testNode } from "../testing/test-topology.js";

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;

/**
 * Returns the bytes in all buffers that are still reachable. Garbage collection runs twice, because only the second run
 * finishes freeing unreachable buffers.
 */
const bufferBytes = (): number => {
  collectGarbage();
  collectGarbage();
  return process.memoryUsage().arrayBuffers;
};

const lowerLimits = (limits: Partial<Record<keyof typeof REPLICA_LIMITS, number>>): void => {
  const former = { ...REPLICA_LIMITS };
  Object.assign(REPLICA_LIMITS, limits);
  onTestFinished(() => void Object.assign(REPLICA_LIMITS, former));
};

const write = async (replica: Replica, uuid: Uuid, changes: AnyChanges): Promise<ChangeId> =>
  (await replica.transact((tx) => tx.modify(uuid, changes))).changeId as ChangeId;

describe("an entry with many large versions", () => {
  const [VERSIONS, VALUE_BYTES] = [200, 50_000];
  const photoOf = (version: number): string => `${version} `.padEnd(VALUE_BYTES, "x");

  it("history reads do not hold all of an entry's large versions in memory", async () => {
    lowerLimits({ historyCacheBytesMax: 10 * VALUE_BYTES });
    const meter = { isOn: false, readBytes: 0, peakBytes: 0 };
    const storage = observedStorage((rows) => {
      meter.readBytes += rows.reduce((sum, row) => sum + (row?.length ?? 0), 0);
      if (!meter.isOn || meter.readBytes < VERSIONS * VALUE_BYTES * 1.5) return;
      // Measuring is slow, so it happens only once, when most versions have been read.
      meter.peakBytes = bufferBytes();
      meter.isOn = false;
    });
    const [{ replica }] = await historyNodes(1, { storage });
    const uuid = await replica.create({ photo: photoOf(0) });
    const times: ChangeId[] = [];
    for (let version = 1; version <= VERSIONS; version += 1)
      times.push(await write(replica, uuid, { photo: photoOf(version) }));
    await replica.delete(uuid);

    const reads = {
      "as of a time": async () => (await replica.get(uuid, { at: times[6] as ChangeId }))?.attributes,
      "its creation": async () =>
        (await replica.history({ entry: uuid, oldestFirst: true, limit: 1 })).transactions[0]?.entries[0]?.after,
      "the deleted entries": async () => (await replica.deletedEntries({ since: times.at(-1) })).entries[0]?.attributes,
      "its transactions": async () =>
        (await replica.history({ entry: uuid, entriesMax: 0, limit: 1_000 })).transactions.length,
    };
    const results = [];
    for (const [name, read] of Object.entries(reads)) {
      const idleBytes = bufferBytes();
      Object.assign(meter, { isOn: true, readBytes: 0, peakBytes: idleBytes });
      results.push(await read());
      // Each history record contains two values, so the records take up twice as much space as the versions.
      expect.soft(meter.peakBytes - idleBytes, name).toBeLessThan((VERSIONS * VALUE_BYTES) / 2);
    }
    expect(results).toEqual([{ photo: photoOf(7) }, { photo: photoOf(0) }, { photo: photoOf(VERSIONS) }, VERSIONS + 2]);
  });
});

it("point-in-time reads return large values correctly, even if a set or a map began as a plain value", async () => {
  const [a] = await historyNodes(1, { attributes: {} });
  const b = await testNode("b", { history: true });
  onTestFinished(() => b.replica.close());
  await refreshFrom(b, a);
  const large = (name: string): string => name.padEnd(2_000, ".");
  const uuid = await a.replica.create({ text: large("a"), tags: [large("a")], settings: { one: large("a") } });
  const steps: AnyChanges[] = [
    { text: large("b"), tags: [large("b")], settings: { one: large("b") } },
    { text: "short", tags: { add: [large("c")] }, settings: { set: { two: large("c") } } },
    { text: large("d"), tags: { remove: [large("b")] }, settings: { set: { two: large("d") } } },
    { text: large("e"), tags: { add: ["last"] }, settings: { set: { two: "last" } } },
  ];
  const expected = new Map<ChangeId, unknown>();
  for (const [at, changes] of steps.entries()) {
    await heal([a, b]);
    const { replica } = at === 0 ? a : b;
    expected.set(await write(replica, uuid, changes), (await replica.get(uuid))?.attributes);
  }
  for (const [at, attributes] of expected) expect((await b.replica.get(uuid, { at }))?.attributes).toEqual(attributes);
});

it.each<[string, (version: number) => AnyChanges]>([
  ["many changes", () => ({ hits: { increment: 1 } })],
  ["large set elements", (version) => ({ tags: { add: [`${version}`.padEnd(5_000)] } })],
])(
  "a point-in-time read is rejected if %s exceed its memory limit, but the history can still be paginated",
  async (_, changeOf) => {
    const [{ replica }] = await historyNodes(1);
    const uuid = await replica.create({ title: "Busy" });
    const at = await write(replica, uuid, changeOf(0));
    lowerLimits({ entryLogBytesMax: 30_000 });
    expect(await replica.get(uuid, { at })).toBeDefined();

    for (let version = 1; version < 20; version += 1) await write(replica, uuid, changeOf(version));
    await replica.delete(uuid);
    await expect(replica.get(uuid, { at })).rejects.toMatchObject({ code: "entry_too_large" });
    const { transactions } = await replica.history({ entry: uuid });
    expect(transactions).toHaveLength(22);
    expect(transactions[0]?.entries).toMatchObject([{ action: "deleted", before: { title: "Busy" } }]);
    expect(transactions.at(-1)?.entries.map(({ action, after }) => [action, after])).toEqual([["created", {}]]);
    expect((await replica.deletedEntries()).entries).toMatchObject([{ attributes: { title: "Busy" } }]);
  },
);
