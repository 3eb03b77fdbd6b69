// One node deletes a patron, while a disconnected node adds a loan and a fine that would have been deleted with her.
import { afterEach, expect, it } from "vitest";
import { closeAll, expectConverged, heal, type TestNode, topology } from "../testing/test-topology.js";

const kinds = {
  patron: { name: { type: "string" } },
  loan: { patron: { reference: "patron", belongs: "cascade", required: true } },
  fine: { loan: { reference: "loan", belongs: "cascade", required: true } },
  note: { patron: { reference: "patron" } },
} as const;

let nodes: TestNode[] = [];
afterEach(() => closeAll(nodes));

const deleteParentOfLateChild = async (isPurged: boolean) => {
  nodes = await topology(["central", "mobile"], { attributes: {}, kinds } as never);
  const [{ replica: central }, { replica: mobile }] = nodes as [TestNode, TestNode];
  const patron = await central.create({ kind: "patron", name: "Erika" });
  await heal(nodes);
  const loan = await mobile.create({ kind: "loan", patron });
  await mobile.create({ kind: "fine", loan });
  const note = await mobile.create({ kind: "note", patron });
  await central.delete(patron);
  await heal(nodes);
  if (isPurged) for (const { clock } of nodes) clock.micros += 30 * 86_400_000_000;
  await heal(nodes);
  for (const { replica } of nodes) await replica.purge();
  const [[ofLoan], [ofNote]] = [
    (await central.conflicts({ uuid: loan })).conflicts,
    (await central.conflicts({ uuid: note })).conflicts,
  ];
  const kindsLeft = async () => (await mobile.query()).entries.map(({ attributes }) => attributes.kind).sort();
  return { central, ofLoan, ofNote, kindsLeft };
};

it.each([
  { isPurged: false, others: ["bring-back"], fate: "which has been deleted" },
  { isPurged: true, others: [], fate: "which this node does not have" },
])("delete completes the cascade: $fate", async ({ fate, isPurged, others }) => {
  const { central, kindsLeft, ofLoan, ofNote } = await deleteParentOfLateChild(isPurged);
  expect(ofLoan).toMatchObject({ resolutions: ["delete", ...others], message: expect.stringContaining(fate) });
  expect(ofNote?.resolutions).toEqual(["keep-winner", ...others]);
  await central.resolveConflict(ofLoan?.cause ?? "", { action: "delete" });
  await heal(nodes);
  expect(await kindsLeft()).toEqual(["note"]);
  await expectConverged(nodes);
});

it("keep-winner neither deletes the child nor hides its conflict", async () => {
  const { central, kindsLeft, ofLoan } = await deleteParentOfLateChild(false);
  await expect(central.resolveConflict(ofLoan?.id ?? "", { action: "keep-winner" })).rejects.toMatchObject({
    code: "invalid_change",
  });
  await central.resolveConflict(ofLoan?.cause ?? "", { action: "keep-winner" });
  await heal(nodes);
  expect(await kindsLeft()).toEqual(["fine", "loan", "note"]);
  expect((await central.conflicts()).conflicts.map(({ id }) => id)).toEqual([ofLoan?.id]);
});
