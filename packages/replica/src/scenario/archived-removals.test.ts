import { expect, it, onTestFinished } from "vitest";
import { type ArchiveRow, defineKinds, type KindReplica, REMOVE, setRetention } from "../index.js";
import { DAY_MS, elapseAndPurge } from "../testing/history-nodes.js";
import { closeAll, expectConverged, heal, type TestNode, topology } from "../testing/test-topology.js";

const parts = { note: { type: "string" }, tags: { type: "string", merge: "set" } } as const;
const kinds = defineKinds({
  order: { ...parts, at: { type: "date", ordered: true } },
  line: { ...parts, order: { reference: "order", belongs: "cascade" } },
});

const kindsOf = ({ replica }: TestNode) => (replica as unknown as KindReplica<typeof kinds>).kinds;

it.for([
  ["order", { note: REMOVE }, true],
  ["line", { tags: { remove: ["gift"] } }, true],
  ["order", { note: REMOVE }, false],
] as const)(
  "a removal that loses to the expiry of its %s is listed if that was archived (%#)",
  async ([kind, edit, archives]) => {
    const nodes = await topology(["a", "b"], { kinds, attributes: {}, history: true });
    onTestFinished(() => closeAll(nodes));
    const [a, b] = nodes as [TestNode, TestNode];
    const values = { note: "private", tags: ["gift"] };
    const order = await kindsOf(a).order.create({ ...values, at: new Date(0) });
    const uuid = { order, line: await kindsOf(a).line.create({ ...values, order }) }[kind];
    await heal(nodes);
    await kindsOf(b)[kind].modify(uuid, edit as never);
    const rows: ArchiveRow[] = [];
    const archive = async (batch: readonly ArchiveRow[]) => rows.push(...batch);
    setRetention(a.replica, { order: { by: "at", keepMs: 0, ...(archives && { archive }) } });
    await a.replica.runRetention({ includeRecent: true });
    setRetention(a.replica, {});
    await heal(nodes);
    await elapseAndPurge(nodes, 8 * DAY_MS);
    await heal(nodes);
    await expectConverged(nodes);
    const { conflicts } = await b.replica.conflicts();
    expect([rows.length, conflicts]).toMatchObject(archives ? [2, [{ kind: "deletion", uuid }]] : [0, []]);
    for (const { id } of conflicts) await b.replica.resolveConflict(id, { action: "keep-winner" });
    expect((await b.replica.conflicts()).conflicts).toEqual([]);
  },
);
