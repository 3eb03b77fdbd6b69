import type { Uuid } from "@concordat/crdt";
import { connect, type Replica, type Schema } from "@concordat/replica";
import { expect, test } from "vitest";
import { type NodeUnderTest, nodeUnderTest } from "./testing/node-under-test.js";

const attributes: Schema = {
  name: { unique: true },
  owner: { reference: true },
  members: { merge: "set", reference: true },
};

const late = "3f2b8c1e-9d4a-4e6f-8a7b-5c0d1e2f3a4b" as Uuid;
/** The entry that loses the conflict over the unique name has the lower UUID, so it comes first in an export. */
const LOSER = "00000000-0000-4000-8000-000000000001" as Uuid;
const WINNER = "ffffffff-0000-4000-8000-000000000002" as Uuid;

const meet = async (left: Replica, right: Replica): Promise<void> => {
  const connection = connect(left, right);
  expect(await right.waitFor(left.token())).toEqual({ kind: "seen" });
  expect(await left.waitFor(right.token())).toEqual({ kind: "seen" });
  connection.disconnect();
};

/**
 * Creates a node with an entry that has a duplicate unique name, and a hidden reference to an entry that has not been
 * replicated yet.
 */
const nodeWithHidden = async (): Promise<NodeUnderTest> => {
  const [here, there] = [await nodeUnderTest(attributes), await nodeUnderTest(attributes)];
  await here.replica.create({ title: "first" });
  await meet(here.replica, there.replica);
  await here.replica.create({ name: "x" }, { uuid: WINNER });
  // Make sure that this entry has a later timestamp, so that the first entry keeps the name.
  const writtenAtMs = Date.now();
  await expect.poll(Date.now, { interval: 1 }).toBeGreaterThan(writtenAtMs);
  await there.replica.create({ name: "x", owner: late, members: [WINNER, late] }, { uuid: LOSER });
  await meet(here.replica, there.replica);
  return here;
};

test.each(["into the node that it comes from", "into a new one"])(
  "preserves values hidden by the schema across an export and an import %s",
  async (where) => {
    const from = await nodeWithHidden();
    const hidden = { owner: late, members: [late] };
    expect(await from.replica.get(LOSER)).toMatchObject({ hiddenValues: hidden });
    const to = where === "into a new one" ? await nodeUnderTest(attributes) : from;
    await to.import(Buffer.from(await from.exported()));
    expect(await to.replica.get(WINNER)).toMatchObject({ attributes: { name: "x" } });
    expect(await to.replica.get(LOSER)).toMatchObject({ attributes: { name: "x" }, hiddenValues: hidden });
    expect((await to.replica.conflicts()).conflicts[0]).toMatchObject({ kind: "unique", winner: { uuid: WINNER } });
    await to.replica.modify(WINNER, { name: "y" });
    await to.replica.create({}, { uuid: late });
    expect((await to.replica.get(LOSER))?.attributes).toEqual({ name: "x", owner: late, members: [late, WINNER] });
    expect((await to.replica.verify()).problems).toEqual([]);
  },
);

test.each([
  ["PUT", { title: "new", name: "x" }],
  ["PATCH", { title: "new", members: [] }],
])("preserves values hidden by the schema across a %s of other attributes", async (method, written) => {
  const { replica, send } = await nodeWithHidden();
  const answer = await send(method, `/v1/entries/${LOSER}`, { attributes: written });
  expect(answer.status).toBe(200);
  await replica.delete(WINNER);
  await replica.create({}, { uuid: late });
  expect((await replica.get(LOSER))?.attributes).toEqual({ title: "new", name: "x", owner: late, members: [late] });
});

test("imports an export of version 1.5, which has a duplicate only as a hidden value", async () => {
  const to = await nodeUnderTest(attributes);
  const lines = [
    { uuid: LOSER, attributes: { title: "second" }, hiddenValues: { name: "x" } },
    { uuid: WINNER, attributes: { name: "x" } },
  ];
  await to.import(Buffer.from(lines.map((line) => `${JSON.stringify(line)}\n`).join("")));
  expect((await to.replica.get(LOSER))?.attributes).toEqual({ title: "second", name: "x" });
  expect((await to.replica.conflicts()).conflicts).toMatchObject([{ winner: { uuid: WINNER } }]);
});
