// Tests clients that misstate their position. The node must recover their transactions, or tell the operator.
import { expect, test } from "vitest";
import { oneDevice } from "../testing/one-device.js";
import { ask, PlainClient, voteFor, votesOn } from "../testing/plain-client.js";
import { DAY_MS } from "../testing/sync-world.js";

const NO_TOKEN = expect.stringMatching(/"ann" does not send the token/);

const setUp = async (overrides: PlainClient["overrides"] = {}) => {
  const { world, node, id } = await oneDevice(1);
  const client = Object.assign(new PlainClient(node), { overrides });
  const vote = (increment: number): Promise<boolean> => client.send({ operations: voteFor(id, increment) });
  const purgeAfter = async (days: number): Promise<void> => {
    await world.meet();
    world.nowMs += days * DAY_MS;
    await world.meet();
    for (const { db } of world.nodes) await db.purge();
    expect(node.db.status().totals.tombstones).toBe(0);
  };
  return { world, node, id, client, vote, purgeAfter };
};

test("a node asks for a resend until it is complete, even after a restart", async () => {
  const { world, node, id, client, vote } = await setUp();
  const restore = await node.backUp();
  for (const increment of [1, 10]) await vote(increment);
  await restore();
  client.overrides = { last: 2 };
  expect([await vote(100), client.last]).toEqual([false, 0]);
  expect(world.logged).toEqual([expect.stringMatching(/"ann" has ignored a request to resend/)]);

  await node.restart();
  client.token = (await ask(node, { token: client.token, writes: client.log.slice(0, 1) })).token;
  expect([await client.send(), client.last]).toEqual([false, 1]);
  client.overrides = {};
  expect([await client.send(), await votesOn(node, id)]).toEqual([true, 111]);
});

test("a node stops asking for a resend once replication has delivered the transactions", async () => {
  const { world, id, client, vote } = await setUp();
  const second = await world.addNode();
  await vote(1);
  Object.assign(client, { node: second, overrides: { last: 1 } });
  expect(await vote(10)).toBe(false);
  await world.meet();
  expect([await client.send(), await votesOn(second, id)]).toEqual([true, 11]);
});

test("a client cannot skip a transaction by raising its last number", async () => {
  const { node, client, vote } = await setUp();
  await vote(1);
  expect(await ask(node, { last: 2, token: client.token })).toMatchObject({ last: 1 });
});

test.for(["no", "an outdated"])("a client with %s token resends what a restore has lost", async (mistake) => {
  const { world, node, id, client, vote } = await setUp();
  await vote(1);
  client.overrides = { token: mistake === "no" ? undefined : client.token };
  const restore = await node.backUp();
  await vote(10);
  await restore();
  expect([await vote(100), await votesOn(node, id), world.logged]).toEqual([true, 111, []]);
});

test("a client without a token resends to a second node, and its increments count once", async () => {
  const { world, node, id, client, vote } = await setUp({ token: undefined });
  await vote(1);
  const second = await world.addNode();
  await vote(10);
  client.node = second;
  await vote(100);
  await world.meet();
  expect(await votesOn(node, id)).toBe(111);
});

test("a client without a token causes a gap if it no longer keeps the missing transactions", async () => {
  const { world, node, client, vote } = await setUp({ token: undefined });
  await vote(1);
  const restore = await node.backUp();
  await vote(10);
  await restore();
  client.overrides.floor = 3;
  expect([await client.send(), await vote(100), world.logged.length]).toEqual([true, true, 1]);
  expect(node.db.status().losses).toMatchObject([{ gaps: [{ user: "ann", first: 2, last: 2 }] }]);
});

test("a node that knows nothing of a client without a token accepts it, and warns once for each restore", async () => {
  const { world, node, client, vote } = await setUp({ token: undefined });
  const restore = await node.backUp();
  await vote(1);
  for (const logged of [[NO_TOKEN], [NO_TOKEN, NO_TOKEN]]) {
    await restore();
    expect([await client.send(), await vote(10), world.logged]).toEqual([true, true, logged]);
  }
});

test.for([
  { situation: "a purge", days: 8, roams: false, logged: [] },
  { situation: "90 idle days", days: 91, roams: false, logged: [NO_TOKEN] },
  { situation: "a purge of a second node's receipts", days: 8, roams: true, logged: [NO_TOKEN] },
])("a client without a token resends nothing after $situation", async ({ days, logged, roams }) => {
  const { world, node, id, client, vote, purgeAfter } = await setUp({ token: undefined });
  await vote(1);
  if (roams) client.node = await world.addNode();
  await vote(10);
  await purgeAfter(days);
  // A write of another client removes the local records that are older than 90 days.
  await ask(node, { client: "other", writes: [{ number: 1, nonce: 1, operations: [] }] });
  expect(await ask(node, { last: 2 })).toMatchObject({ last: 2 });
  client.node = node;
  expect([await vote(100), await votesOn(node, id), world.logged]).toEqual([true, 111, logged]);
});

test("a client without a token does not replay what a rollback has discarded", async () => {
  const { world, node, id, client, vote } = await setUp({ token: undefined });
  await vote(1);
  const backup: Uint8Array[] = [];
  for await (const bytes of node.db.backup()) backup.push(bytes.slice());
  await vote(10);
  await node.db.restore({ backup: ReadableStream.from(backup), discardLocalChanges: true, rejectReplays: true });
  expect([await client.send(), await votesOn(node, id), world.logged]).toEqual([true, 1, [NO_TOKEN]]);
});

test.for([
  { number: 1, isPurged: false, isRetry: true },
  { number: 1, isPurged: true, isRetry: false },
  { number: 2, isPurged: true, isRetry: true },
])("a reused number is reported once: %o", async ({ isPurged, isRetry, number }) => {
  const { world, node, id, vote, purgeAfter } = await setUp();
  for (const increment of [1, 10]) await vote(increment);
  if (isPurged) await purgeAfter(8);
  const writes = [{ number, nonce: 99, isRetry, operations: voteFor(id, 5) }];
  for (const _attempt of [1, 2]) await ask(node, { last: number - 1, writes });
  expect(world.logged).toEqual([expect.stringContaining(`"ann" has used the number ${number} for two`)]);
});

test.for([undefined, false])("a carried transaction is a retry, although isRetry is %s", async (isRetry) => {
  const { node, id, client, vote } = await setUp();
  const restore = await node.backUp();
  await vote(5);
  await restore();
  const carried = { client: "by hand", number: 1, operations: voteFor(id, 5) };
  const writes = [{ number: 1, nonce: 0, token: client.token, isRetry, operations: [], carried }];
  expect([(await ask(node, { client: "new", writes })).last, await votesOn(node, id)]).toEqual([1, 5]);
});

test("a transaction that the node has asked for is a retry, even without its token", async () => {
  const { node, id, client, vote } = await setUp();
  const restore = await node.backUp();
  await vote(1);
  const changes = { status: { merge: "register", value: "done" } };
  await client.send({ operations: [{ op: "modify", kind: "task", uuid: id, changes }] });
  await restore();
  client.overrides = { floor: 2 };
  expect([await client.send(), (await node.db.kinds.task.get(id))?.attributes.status]).toEqual([true, "done"]);
});
