// With the option `always`, version 1.5.0 repeats a unique value without a row in the transaction's history record.
import * as current from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { describe, expect, it, onTestFinished } from "vitest";
import { loadRelease } from "../released/released-bundle.js";
import type { ReleasedSyncLibrary } from "../testing/released-program.js";

const TEA = "aa000000-0000-4000-8000-000000000001" as current.Uuid;
const attributes = { code: { unique: true }, codes: { merge: "set", unique: true } } as const;

const INITIAL = { name: "Tea", code: 7, codes: [1] };
const REPEAT = { code: 7, codes: { add: [1] }, note: undefined };

type Write = (tx: current.Transaction) => Promise<unknown>;

const change: Write = (tx) => tx.modify(TEA, { code: 8, codes: { add: [2], remove: [1] } });
const repeat: Write = (tx) => tx.modify(TEA, REPEAT);
const remove: Write = (tx) => tx.delete(TEA);
const create: Write = (tx) => tx.create({ name: "Coffee", code: 9 }, { uuid: TEA, again: true });

const always =
  (changes: current.AttributeChanges): Write =>
  (tx) =>
    tx.modify(TEA, changes, { always: true } as never);

const together =
  (...writes: Write[]): Write =>
  async (tx) => {
    for (const write of writes) await write(tx);
  };

/** Each case has the transactions before and after the upgrade. */
const CASES: [string, Write[], Write[]][] = [
  ["left alone", [always(REPEAT)], []],
  ["repeated again", [always(REPEAT), always(REPEAT)], [repeat]],
  ["replaced before the upgrade", [always(REPEAT), change], []],
  ["replaced after the upgrade", [always(REPEAT)], [change]],
  ["deleted", [always(REPEAT)], [remove]],
  ["deleted in the same transaction", [together(always(REPEAT), remove)], []],
  ["changed first, and deleted in the same transaction", [change, together(always({ code: 8 }), remove)], []],
  ["deleted and created again", [always(REPEAT)], [remove, create]],
  ["deleted and created again in one transaction", [always(REPEAT)], [together(remove, create)]],
];

describe.for(CASES)("a unique value that version 1.5.0 has repeated, and that is %s", ([, before, after]) => {
  const upgrade = async () => {
    const options = { storage: memoryStorage(), attributes, history: true };
    let node = await (await loadRelease<ReleasedSyncLibrary>()).replica.openReplica(options);
    onTestFinished(() => node.close());
    const states: [current.ChangeId, current.Attributes | undefined][] = [];
    const run = async (write: Write, by = "job"): Promise<void> => {
      const { changeId } = await node.transact(write, { by });
      states.push([changeId as current.ChangeId, (await node.get(TEA))?.attributes]);
    };
    await run((tx) => tx.create(INITIAL, { uuid: TEA }), "office");
    for (const write of before) await run(write);
    await node.close();
    node = await current.openReplica(options);
    for (const write of after) await run(write);
    return { node, states };
  };

  it("is read as of each earlier time", async () => {
    const { node, states } = await upgrade();
    for (const [at, expected] of states) expect((await node.get(TEA, { at }))?.attributes).toEqual(expected);
    const [creation] = (await node.history({ oldestFirst: true })).transactions;
    expect(creation?.entries[0]?.after).toEqual(INITIAL);
  });

  it("has its initial value after a revert of all later writes", async () => {
    const { node } = await upgrade();
    expect(await node.revert({ by: "app job" })).toMatchObject({ skipped: 0 });
    expect((await node.get(TEA))?.attributes).toEqual(INITIAL);
  });
});

it("a repeated unique value belongs to its own creation, if another node has created and deleted the UUID", async () => {
  const { replica } = await loadRelease<ReleasedSyncLibrary>();
  const options = { storage: memoryStorage(), attributes, history: true };
  const old = await replica.openReplica(options);
  const other = await replica.openReplica({ ...options, storage: memoryStorage() });
  const sync = async (): Promise<void> => {
    const link = replica.connect(old, other);
    await other.waitFor(old.token());
    await old.waitFor(other.token());
    await link.disconnect();
  };
  await old.create({});
  await sync();
  await other.create({ name: "Coffee" }, { uuid: TEA });
  const deletion = (await other.transact(remove)).changeId as current.ChangeId;
  await expect.poll(() => Date.now() * 1_000).toBeGreaterThan(deletion.ts + 2_000);
  const { changeId } = await old.transact((tx) => tx.create(INITIAL, { uuid: TEA }));
  await old.transact(always(REPEAT));
  await sync();
  await Promise.all([old.close(), other.close()]);

  const node = await current.openReplica(options);
  onTestFinished(() => node.close());
  await node.transact(change);
  expect((await node.get(TEA, { at: changeId as current.ChangeId }))?.attributes).toEqual(INITIAL);
});
