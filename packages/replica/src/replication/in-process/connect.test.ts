import { memoryStorage } from "@concordat/storage";
import { afterEach, beforeEach, expect, test } from "vitest";
import { outcomeOf } from "../../api/failed-outcome.js";
import { connect, openReplica, type Replica } from "../../index.js";
import { Gate } from "../../testing/gate.js";

let replicas: Replica[];

beforeEach(async () => {
  replicas = await Promise.all(Array.from({ length: 4 }, () => openReplica({ storage: memoryStorage() })));
});

afterEach(() => Promise.all(replicas.map((replica) => replica.close())));

const expectShared = async (writer: Replica, title: string): Promise<void> => {
  const uuid = await writer.create({ title });
  for (const replica of replicas) {
    expect(await replica.waitFor(writer.token())).toEqual({ kind: "seen" });
    expect((await replica.get(uuid))?.attributes).toEqual({ title });
  }
};

const SHAPES = [
  [
    "a chain",
    [
      [0, 1],
      [1, 2],
      [2, 3],
    ],
  ],
  [
    "a chain from its end",
    [
      [2, 3],
      [1, 2],
      [0, 1],
    ],
  ],
  [
    "a star",
    [
      [1, 0],
      [2, 0],
      [3, 0],
    ],
  ],
  [
    "a ring",
    [
      [0, 1],
      [1, 2],
      [2, 3],
      [3, 0],
    ],
  ],
] as const;

test.each(SHAPES)("connects replicas in %s, regardless of which replica has the data", async (_, pairs) => {
  const [first, second, third, last] = replicas as [Replica, Replica, Replica, Replica];
  await last.create({ title: "before" });
  for (const [left, right] of pairs) connect(replicas[left] as Replica, replicas[right] as Replica);
  for (const replica of [last, first, second, third]) await expectShared(replica, "shared");
  expect(new Set(replicas.map(({ domainUuid }) => domainUuid)).size).toBe(1);
});

test.each(SHAPES)("connects empty replicas in %s while they all write concurrently", async (_, pairs) => {
  for (const [left, right] of pairs) connect(replicas[left] as Replica, replicas[right] as Replica);
  await Promise.all(replicas.map((replica) => replica.create({})));
  await expect.poll(() => Promise.all(replicas.map((replica) => replica.count()))).toEqual([4, 4, 4, 4]);
});

test("disconnecting one pair of replicas leaves the other connections running", async () => {
  const [a, b, c, d] = replicas as [Replica, Replica, Replica, Replica];
  connect(a, b);
  const connection = connect(c, b);
  connect(d, a);
  await expectShared(c, "first");
  connection.disconnect();
  await a.create({ title: "second" });
  expect(await b.waitFor(a.token())).toEqual({ kind: "seen" });
  expect(await d.waitFor(a.token())).toEqual({ kind: "seen" });
  expect((await outcomeOf(c.waitFor(a.token(), { timeoutMs: 0 }))).kind).toBe("timeout");
  expect(() => connect(a, a)).toThrow(/to itself/);
  await c.close();
  connection.disconnect();
});

test.each([
  ["neither", []],
  ["the first", [0]],
  ["the second", [1]],
  ["each", [0, 1]],
])("connects two empty replicas when %s writes immediately", async (_, writers) => {
  const [left, right] = replicas as [Replica, Replica];
  connect(left, right);
  const writes = Promise.all(writers.map((at) => (replicas[at] as Replica).create({ at })));
  const tokens = [left.token(), right.token()] as const;
  await writes;
  for (const [replica, other] of [
    [left, right],
    [right, left],
  ] as const) {
    for (const token of [...tokens, other.token()]) expect(await replica.waitFor(token)).toEqual({ kind: "seen" });
    expect((await replica.list()).entries).toHaveLength(writers.length);
  }
});

test("retries promptly when the partner's own refresh fails, without waiting for the next poll", async () => {
  const [empty] = replicas as [Replica];
  const filled = await openReplica({ storage: memoryStorage() });
  replicas.push(filled);
  await filled.create({ title: "kept" });
  const gate = new Gate();
  const origin = "repl://source";
  const failing = async (): Promise<never> => {
    await gate.pass();
    throw new Error("no line");
  };
  filled.addPartner({ origin, type: "pull", automaticRefresh: false, connect: failing });
  const refreshed = filled.refresh({ from: origin }).catch(() => undefined);
  connect(empty, filled);
  await expect.poll(() => empty.status().partners[0]?.message).toMatch(/itself being refreshed/);
  gate.open();
  await refreshed;
  expect(await empty.waitFor(filled.token(), { timeoutMs: 5_000 })).toEqual({ kind: "seen" });
});
