import { channelPair } from "@concordat/protocol";
import { openReplica, type Replica, systemClock } from "@concordat/replica";
import { outcomeOf } from "@concordat/replica/internal";
import { memoryStorage, type Storage } from "@concordat/storage";
import { expect, test } from "vitest";

/** The value of `changelog_max_age`. */
const WINDOW_MS = 3_600_000;
const COMMITS = 40;
const WINDOWS = 30;

interface Node {
  readonly storage: Storage;
  replica: Replica;
}

let passedMs = 0;

const clock = {
  ...systemClock,
  wallMicros: () => systemClock.wallMicros() + passedMs * 1_000,
  monotonicMs: () => systemClock.monotonicMs() + passedMs,
};

const start = (storage: Storage): Promise<Replica> =>
  openReplica({
    storage,
    clock,
    changelogMaxAgeMs: WINDOW_MS,
    attributes: { hits: { merge: "counter" }, tags: { merge: "set" } },
  });

const connectTo = (supplier: Node) => {
  const [near, far] = channelPair({ partners: ["repl://supplier", "repl://consumer"] });
  void supplier.replica.accept(far);
  return near;
};

const meet = async (left: Node, right: Node): Promise<void> => {
  await left.replica.pullFrom(connectTo(right));
  await right.replica.pullFrom(connectTo(left));
};

/** Changes one entry repeatedly, and creates and deletes others. */
const writeForOneWindow = async (nodes: readonly [Node, Node], lasting: string): Promise<void> => {
  for (let commit = 0; commit < COMMITS; commit += 1) {
    const { replica } = nodes[commit % 2] as Node;
    const tags = { add: [`t${commit % 7}`], remove: [`t${(commit + 3) % 7}`] };
    await replica.modify(lasting as Parameters<Replica["modify"]>[0], { hits: { increment: 1 }, tags, commit });
    if (commit % 4 < 2) await replica.delete(await replica.create({ title: "short-lived" }));
    if (commit % 10 === 9) await meet(...nodes);
    passedMs += WINDOW_MS / COMMITS;
  }
  for (const { replica } of nodes) await outcomeOf(replica.purge());
};

/** Returns the total size of all keys and values in a node's database. */
const databaseBytes = async (node: Node): Promise<number> => {
  await node.replica.close();
  const { storage } = node;
  const store = await storage.openStore((await storage.open()) as string);
  const snapshot = await store.snapshot();
  const { rows } = await snapshot.scan({ from: new Uint8Array() }, { rowsMax: 1_000_000, bytesMax: 1 << 30 });
  await snapshot.close();
  await storage.close();
  node.replica = await start(storage);
  return rows.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
};

test("a database under constant writes stops growing once tombstones are purged", async () => {
  const [a, b] = await Promise.all(
    [memoryStorage(), memoryStorage()].map(async (storage) => ({ storage, replica: await start(storage) })),
  );
  if (a === undefined || b === undefined) throw new Error("two nodes were to be started");
  const partner = { origin: "repl://supplier", type: "pull", automaticRefresh: false } as const;
  b.replica.setPartners([{ ...partner, connect: async () => connectTo(a) }]);
  await b.replica.refresh({ from: partner.origin });
  b.replica.setPartners([]);
  const lasting = await a.replica.create({ title: "lasting" });
  await meet(a, b);
  const early: number[] = [];
  for (let window = 1; window <= WINDOWS; window += 1) {
    await writeForOneWindow([a, b], lasting);
    if (window === WINDOWS / 2) for (const node of [a, b]) early.push(await databaseBytes(node));
  }
  for (const [index, node] of [a, b].entries())
    expect(await databaseBytes(node)).toBeLessThanOrEqual((early[index] ?? 0) * 1.4);
  await meet(a, b);
  expect(await a.replica.digest()).toEqual(await b.replica.digest());
  expect((await a.replica.get(lasting))?.attributes.hits).toBe(WINDOWS * COMMITS);
  for (const { replica } of [a, b]) expect((await replica.verify()).problems).toEqual([]);
  await Promise.all([a.replica.close(), b.replica.close()]);
});
