import { PROTOCOL_LIMITS, type SyncResponse } from "@concordat/client/protocol";
import { expect, onTestFinished, test } from "vitest";
import { createSync, type SyncLimits } from "../index.js";
import { DAY_MS, Device, SyncWorld } from "../testing/sync-world.js";

const setUp = async (limits: Partial<SyncLimits> = {}) => {
  const world = new SyncWorld({ sync: { limits } });
  onTestFinished(() => world.close());
  const node = await world.addNode();
  for (const user of ["ann", "bob", "cy"]) world.grant(user, [user], { kinds: ["task"] });
  /** Starts a request that waits for changes. */
  const startWaiting = async (user: string, more: object = {}) => {
    const { parts } = (await (await node.post(user, {})).json()) as SyncResponse;
    const tags = parts.map(({ area, kind, tag }) => [area, kind, tag]);
    const [leaving, others] = [new AbortController(), world.waitingRequests];
    const response = node.post(user, { tags, waitMs: 25_000, ...more }, { signal: leaving.signal });
    await expect.poll(() => world.waitingRequests).toBe(others + 1);
    const leave = async () => {
      leaving.abort();
      await response;
    };
    return { response, leave };
  };
  return { world, node, startWaiting };
};

const outcomeOf = async (response: Promise<Response>) => {
  const answer = await response;
  return [answer.status, ((await answer.json()) as { code?: string }).code];
};

const numbered = (length: number) => Array.from({ length }, (_, at) => ({ number: at + 1, nonce: 0, operations: [] }));

test("a malformed or oversized request is rejected", async () => {
  const { world, node } = await setUp();
  const invalid = [
    { writes: numbered(PROTOCOL_LIMITS.writesMax + 1) },
    { writes: [{ number: 1, nonce: 0.5, operations: [] }] },
    { writes: numbered(2).slice(1) },
    { tags: Array.from({ length: PROTOCOL_LIMITS.partsMax + 1 }, () => ["a", "b", "c"]) },
    { token: "?" },
    { sums: [["ann", "task", "short"]] },
    { subSums: [["ann", "task", 0, [], ""]] },
    { subSums: [["ann", "task", 4, [1, 2], "A".repeat(12)]] },
    { sums: [["ann", "task", "A".repeat(12 * (PROTOCOL_LIMITS.sumsMax + 1))]] },
    { pageBytes: -1 },
    { floor: 2 },
    { last: -1 },
  ];
  for (const body of invalid) expect(await outcomeOf(node.post("ann", body))).toEqual([400, "invalid_request"]);
  for (const body of ["", "null", `{"version":1,"x":${"[".repeat(9_000)}${"]".repeat(9_000)}}`])
    expect(await outcomeOf(node.post("ann", {}, { body }))).toEqual([400, "invalid_request"]);
  expect(await outcomeOf(node.post("ann", { version: 2 }))).toEqual([400, "unsupported_version"]);
  expect(await outcomeOf(node.post("ann", {}, { method: "PUT" }))).toEqual([405, "invalid_request"]);
  const form = { headers: { "content-type": "text/plain", "x-session": "ann" } };
  expect(await outcomeOf(node.post("ann", {}, form))).toEqual([415, "invalid_request"]);
  const endless = new ReadableStream({ pull: (controller) => controller.enqueue(new Uint8Array(100_000)) });
  expect(await outcomeOf(node.post("ann", {}, { body: endless, duplex: "half" }))).toEqual([413, "request_too_large"]);
  expect(world.logged).toEqual([]);
});

test("open requests are limited per user and in total, and an aborted request frees its slot", async () => {
  const { node, startWaiting } = await setUp({ requestsPerUserMax: 1, requestsMax: 2 });
  const ann = await startWaiting("ann");
  expect(await outcomeOf(node.post("ann", {}))).toEqual([429, "too_many_clients"]);
  const bob = await startWaiting("bob");
  expect(await outcomeOf(node.post("cy", {}))).toEqual([503, "server_busy"]);
  await ann.leave();
  expect((await node.post("ann", {})).status).toBe(200);
  await node.db.close();
  expect(await outcomeOf(bob.response)).toEqual([503, "server_busy"]);
});

test("the total body size of open requests is limited", async () => {
  const { node, startWaiting } = await setUp({ bodyBytesMax: 3_000 });
  const large = { padding: "x".repeat(2_000) } as object;
  const ann = await startWaiting("ann", large);
  expect(await outcomeOf(node.post("bob", large))).toEqual([503, "server_busy"]);
  await ann.leave();
  expect((await node.post("bob", large)).status).toBe(200);
});

test("one user's requests can take only half of the memory for requests", async () => {
  const { node, startWaiting } = await setUp({ bodyBytesMax: 7_000 });
  const large = { padding: "x".repeat(2_000) } as object;
  await startWaiting("ann", large);
  expect([(await node.post("ann", large)).status, (await node.post("bob", large)).status]).toEqual([503, 200]);
});

test("a download counts as an open request until it is read or cancelled", async () => {
  const { node } = await setUp({ requestsPerUserMax: 1 });
  await node.db.kinds.task.create({ area: "ann", title: "x".repeat(100_000) });
  for (const isRead of [true, false, true]) {
    const download = await node.post("ann", {});
    expect([download.status, (await node.post("ann", {})).status]).toEqual([200, 429]);
    await (isRead ? download.text() : download.body?.cancel());
  }
});

test("an area that is larger than the cache is delivered in pages", async () => {
  const { world, node } = await setUp({ cacheBytesMax: 100_000 });
  for (let at = 0; at < 40; at += 1) await node.db.kinds.task.create({ area: "ann", title: "茶".repeat(3_000) });
  const db = await new Device(world, "ann").openTab();
  await db.sync();
  expect([await db.kinds.task.count({ title: "茶".repeat(3_000) }), world.logged]).toEqual([40, []]);
});

test("an indexed area that has most of a kind's entries causes no warning", async () => {
  const { world, node } = await setUp();
  await node.db.transact(async ({ kinds }) => {
    for (let at = 0; at < 2_600; at += 1) await kinds.task.create({ area: at % 10 ? "ann" : "bob", title: "x" });
  });
  expect([(await node.post("ann", { pageBytes: 0 })).status, world.logged]).toEqual([200, []]);
});

test("a user may write from only a limited number of clients per day", async () => {
  const { world, node } = await setUp({ clientsPerUserMax: 2 });
  const write = async (user: string, client: string) => (await node.post(user, { client, writes: numbered(1) })).status;
  expect([await write("ann", "1"), await write("ann", "2"), await write("ann", "3")]).toEqual([200, 200, 429]);
  expect([await write("ann", "1"), await write("bob", "3")]).toEqual([200, 200]);
  world.nowMs += DAY_MS + 1_000;
  expect(await write("ann", "3")).toBe(200);
});

test("the cache evicts unused response parts, and rejects an oversized part without affecting the others", async () => {
  const { world, node } = await setUp({ cacheBytesMax: 30_000 });
  for (const [area, length] of [
    ["ann", 10_000],
    ["bob", 10_000],
    ["cy", 30_000],
  ] as const)
    await node.db.kinds.task.create({ area, title: "x".repeat(length) });
  for (const user of ["ann", "bob", "ann"]) expect((await node.post(user, {})).status).toBe(200);
  for (const _attempt of [1, 2]) expect(await outcomeOf(node.post("cy", {}))).toEqual([503, "server_busy"]);
  expect([(await node.post("bob", {})).status, world.logged]).toEqual([200, [expect.any(RangeError)]]);
});

test("a large response part is delivered in full, and is compressed if the client accepts compression", async () => {
  const { world, node } = await setUp();
  await node.db.transact(async ({ kinds }) => {
    for (let at = 0; at < 1_100; at += 1) await kinds.task.create({ area: "ann", title: `é${at}` });
  });
  const db = await new Device(world, "ann").openTab();
  await db.sync();
  expect(await db.kinds.task.count()).toBe(1_100);
  const headers = { "content-type": "application/json", "x-session": "ann", "accept-encoding": "br, gzip" };
  const { body } = await node.post("ann", {}, { headers });
  const { parts } = (await new Response(body?.pipeThrough(new DecompressionStream("gzip"))).json()) as SyncResponse;
  expect(parts[0]?.entries).toHaveLength(1_100);
});

test.for([
  { rightsOf: undefined },
  { limit: {} },
  { limits: { requestsMax: 0 } },
  { kinds: ["tsak"] },
  { longPollMs: 0 },
  { signal: true },
])("createSync rejects the options %o", async (mistake) => {
  const { node } = await setUp();
  const create = () => createSync(node.db, { rightsOf: () => undefined, ...(mistake as object) });
  expect(create).toThrow(expect.objectContaining({ code: "invalid_argument" }));
});
