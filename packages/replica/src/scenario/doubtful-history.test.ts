// Where the records cannot give the exact result, a revert or a read has to say so.
import { expect, it, onTestFinished, vi } from "vitest";
import { RecordRules } from "../history/record/record-rules.js";
import type { Transaction, Uuid } from "../index.js";
import { closeAll, heal, SCHEMA, type TestNode, topology } from "../testing/test-topology.js";

const UUID = "ffffffff-ffff-4fff-8fff-ffffffffffff" as Uuid;

const openPair = async () => {
  const nodes = await topology(["a", "b"], { history: true, attributes: { ...SCHEMA, name: { unique: true } } });
  onTestFinished(() => closeAll(nodes));
  const [a, b] = nodes as [TestNode, TestNode];
  const write = async ({ replica }: TestNode, work: (tx: Transaction) => Promise<unknown>): Promise<Uuid> => {
    for (const { clock } of nodes) clock.advance(1_000);
    return (await replica.transact(work)).transactionId as Uuid;
  };
  return { nodes, a, b, write };
};

it("a revert reports a repeated unique value that has won, if its record has no row, as in version 1.5", async () => {
  const { a, b, nodes, write } = await openPair();
  await write(a, (tx) => tx.create({ name: "ann" }, { uuid: UUID }));
  await heal(nodes);
  await write(b, (tx) => tx.modify(UUID, { name: "anne" }));
  const { forEntry } = RecordRules.prototype;
  const withoutRow = vi.spyOn(RecordRules.prototype, "forEntry").mockImplementation(function (
    this: RecordRules,
    entry,
  ) {
    return { ...forEntry.call(this, entry), isRecorded: (name) => name !== "name" };
  });
  const repeat = await write(a, (tx) => tx.modify(UUID, { name: "ann", title: "Dr" })).finally(() =>
    withoutRow.mockRestore(),
  );
  await heal(nodes);
  const { skippedEntries } = await a.replica.revert({ transactions: [repeat] });
  expect(skippedEntries).toMatchObject([{ reason: "unrecorded", attributes: ["name"] }]);
});

it("a revert reports an entry that was created again and restored, once one of its reverts is undone", async () => {
  const { a, write } = await openPair();
  const create = (hits: number) => write(a, (tx) => tx.create({ hits }, { uuid: UUID, again: true }));
  const remove = () => write(a, (tx) => tx.delete(UUID));
  const revert = (...transactions: Uuid[]) => a.replica.revert({ transactions });
  await create(10);
  const firstDeletion = await remove();
  await revert(await create(20));
  const creation = await create(30);
  await revert(firstDeletion);
  const undone = await revert(creation, await remove());
  const { skippedEntries } = await revert(undone.revert?.id as Uuid);
  expect(skippedEntries).toMatchObject([{ reason: "ambiguous", message: expect.stringContaining("created again") }]);
});

it.each([true, false])("a read before two plain counts is complete if they were in sync: %s", async (isInSync) => {
  const { a, b, nodes, write } = await openPair();
  await write(a, (tx) => tx.create({ hits: 10 }, { uuid: UUID, again: true }));
  await heal(nodes);
  const at = (await a.replica.get(UUID))?.modifiedAt;
  await write(a, (tx) => tx.modify(UUID, { hits: { count: 20 } }));
  if (isInSync) await heal(nodes);
  await write(b, (tx) => tx.modify(UUID, { hits: { count: 30 } }));
  await heal(nodes);
  const expected = isInSync ? { attributes: { hits: 10 }, isComplete: true } : { isComplete: false };
  expect(await a.replica.get(UUID, { at: at ?? { ts: 0 } })).toMatchObject(expected);
});
