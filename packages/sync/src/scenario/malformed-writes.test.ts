// Tests that a malformed transaction in a client's queue never blocks the other transactions.
import { PROTOCOL_LIMITS } from "@concordat/client/protocol";
import { expect, test } from "vitest";
import { oneDevice } from "../testing/one-device.js";
import { ask, type Members, PlainClient, voteFor, votesOn } from "../testing/plain-client.js";

const DEEP: unknown = JSON.parse(`${"[".repeat(400)}${"]".repeat(400)}`);
const EMPTY_TOKEN = "AQ";

const withChange = (name: string, change: unknown) => (valid: Members) => ({
  operations: [valid, { ...valid, changes: { [name]: change } }],
});

/** Each function derives the members of a malformed write from a valid operation. */
const MALFORMED: Record<string, (valid: Members) => Members> = {
  "a fractional increment": withChange("votes", { merge: "counter", increment: 0.75 }),
  "a change without a merge type": withChange("title", { value: "Tea" }),
  "a set without its removals": withChange("tags", { merge: "set", add: ["tea"] }),
  "a deeply nested value": withChange("title", { merge: "register", value: DEEP }),
  "an operation without changes": (valid) => ({ operations: [{ ...valid, changes: undefined }] }),
  "an invalid UUID": (valid) => ({ operations: [{ ...valid, uuid: "TEA" }] }),
  "null as an operation": () => ({ operations: [null] }),
  "an object as its operations": (valid) => ({ operations: valid }),
  "a number as isRetry": (valid) => ({ operations: [valid], isRetry: 1 }),
  "an invalid token": (valid) => ({ operations: [valid], token: "?" }),
  "an invalid former": (valid) => ({ operations: [valid], former: {} }),
  "a string as carried": () => ({ operations: [], carried: "old" }),
  "carried without a token": (valid) => ({
    operations: [],
    carried: { client: "old", number: 1, operations: [valid] },
  }),
};

const setUp = async () => {
  const { world, node, id } = await oneDevice(1);
  const client = new PlainClient(node);
  const sendBetweenVotes = (write: Members): Promise<boolean> =>
    client.send({ operations: voteFor(id, 1) }, write, { operations: voteFor(id, 100) });
  return { world, node, id, client, sendBetweenVotes, valid: voteFor(id, 10)[0] as Members };
};

test.for(Object.entries(MALFORMED))("a transaction with %s is rejected on its own", async ([, spoil]) => {
  const { world, node, id, client, sendBetweenVotes, valid } = await setUp();
  expect([await sendBetweenVotes(spoil(valid)), await votesOn(node, id)]).toEqual([true, 101]);
  expect([client.rejected, world.rejections]).toMatchObject([["invalid_change"], [{ code: "invalid_change" }]]);
});

test.for(Object.entries(MALFORMED))("an applied transaction is confirmed if it returns with %s", async ([, spoil]) => {
  const { world, id, sendBetweenVotes, valid } = await setUp();
  await sendBetweenVotes({ operations: [valid] });
  const second = await world.addNode();
  const { last } = await ask(second, { last: 1, writes: [{ number: 2, nonce: 1, ...spoil(valid) }] });
  expect([last, await votesOn(second, id), world.rejections]).toEqual([2, 111, []]);
});

test("a malformed carried transaction is confirmed if it has a receipt under its former ID", async () => {
  const { world, node, client, valid } = await setUp();
  await client.send({ operations: [valid] });
  const writes = [{ number: 1, nonce: 0, operations: [], carried: { client: "by hand", number: 1 } }];
  expect([(await ask(node, { client: "new", writes })).last, world.rejections]).toEqual([1, []]);
});

test("a carried transaction with the former number 0 is rejected on its own", async () => {
  const { world, node, id, client, sendBetweenVotes, valid } = await setUp();
  const other = await world.addNode();
  await other.db.kinds.task.create({ area: "north", title: "Elsewhere" });
  const changes = { status: { merge: "register", value: "done", seen: "open" } };
  const carried = { client: "old", number: 0, operations: [{ ...valid, changes }] };
  await sendBetweenVotes({ token: other.db.token(), operations: [], carried });
  expect([client.rejected, await votesOn(node, id), world.logged]).toEqual([["invalid_change"], 101, []]);
});

test("a transaction with too many operations is rejected on its own", async () => {
  const { node, id, client, sendBetweenVotes, valid } = await setUp();
  await sendBetweenVotes({ operations: Array.from({ length: PROTOCOL_LIMITS.operationsMax + 1 }, () => valid) });
  expect([client.rejected, await votesOn(node, id)]).toEqual([["entry_too_large"], 101]);
});

test("no odd value in any member of an operation blocks the queue", async () => {
  const { world, client, valid } = await setUp();
  const nested: unknown = JSON.parse(`${"[".repeat(40)}${"]".repeat(40)}`);
  const odd = [
    nested,
    null,
    "",
    "\ud800",
    2 ** 53 - 1,
    -1e300,
    [[null]],
    { $bytes: 1 },
    { $object: 1 },
    { "\ud800": 1 },
  ];
  for (const value of odd) {
    const changes = [
      { title: { merge: "register", value, seen: value } },
      { due: { merge: "register", value } },
      { blockedBy: { merge: "register", value } },
      { votes: { merge: "counter", increment: value } },
      { tags: { merge: "set", add: [value], remove: [value] } },
      { notes: { merge: "map", set: { [String(value)]: value }, remove: [], seen: {} } },
      { notes: { merge: "map", set: {}, remove: [value], seen: { [String(value)]: value } } },
    ];
    const members = [
      ...changes.flatMap((one) => [{ changes: one }, { changes: one, isCondition: true }]),
      ...["kind", "uuid", "salt", "seen", "changes"].map((name) => ({ [name]: value })),
    ];
    for (const one of members)
      expect([await client.send({ operations: [{ ...valid, ...one }] }), world.logged], JSON.stringify(one)).toEqual([
        true,
        [],
      ]);
  }
});

test.for([7, [{ op: "rename" }], DEEP].map((operations) => ({ operations })))(
  "a malformed report or sample is ignored (%#)",
  async ({ operations }) => {
    const { world, node } = await setUp();
    const writes = [{ number: 1, nonce: 1, operations: [], withdrawn: { code: "not_allowed", operations } }];
    expect([(await ask(node, { writes, sample: operations })).last, world.rejections]).toEqual([1, []]);
  },
);

test.for([{ op: "rename" }, { changes: { title: { merge: "text" } } }])(
  "a request with %o fails, because a later version may understand it",
  async (members) => {
    const { node, valid } = await setUp();
    const operations = [{ ...valid, ...members }];
    for (const write of [{ operations }, { token: EMPTY_TOKEN, carried: { client: "old", number: 1, operations } }])
      expect((await node.post("ann", { writes: [{ number: 1, nonce: 1, ...write }] })).status).toBe(400);
  },
);
