import type { Uuid } from "@concordat/crdt";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { backupOf, inPieces } from "../testing/backups.js";
import {
  closeAll,
  createEntries,
  expectConverged,
  heal,
  originOf,
  pullOnce,
  restart,
  type TestNode,
  topology,
} from "../testing/test-topology.js";

const DAY_MS = 86_400_000;

let nodes: TestNode[];
let a: TestNode;
let b: TestNode;
let c: TestNode;
let group: Uuid;

beforeEach(async () => {
  nodes = await topology(["a", "b", "c"], { purgeWaitsForPartners: true });
  [a, b, c] = nodes as [TestNode, TestNode, TestNode];
  group = await a.replica.create({ tags: ["root"] });
  await heal(nodes);
});
afterEach(() => closeAll(nodes));

const pass = (days: number): void => {
  for (const { clock } of nodes) clock.micros += days * DAY_MS * 1_000;
};

/** Adds a member on `c`, and removes the member on `a` a day later. */
const addAndRemove = async (): Promise<void> => {
  await c.replica.modify(group, { tags: { add: ["ann"] } });
  pass(1);
  await a.replica.modify(group, { tags: { remove: ["ann"] } }, { always: true });
};

const expectRemoved = async (): Promise<void> => {
  await heal(nodes);
  for (const { name, replica } of nodes) expect((await replica.get(group))?.attributes.tags, name).toEqual(["root"]);
};

describe("purgeWaitsForPartners", () => {
  it("keeps a removal through an outage of any length and a restart, and purges it afterwards", async () => {
    await addAndRemove();
    pass(400);
    await restart(a);
    await heal([a, b]);
    expect(await a.replica.purge()).toMatchObject({ entries: 0 });
    await expectRemoved();
    for (const { replica } of nodes) expect(await replica.purge()).toMatchObject({ entries: 1 });
    await expectConverged(nodes);
  });

  it("reports a wait as overdue once it delays the purge, until the partner is forgotten", async () => {
    const overdue = () => a.replica.status().purgeWaitsFor?.flatMap((one) => (one.isOverdue ? one.origin : []));
    await a.replica.delete(group);
    pass(6);
    await heal([a, b]);
    expect(overdue()).toEqual([]);
    pass(2);
    await heal([a, b]);
    expect(overdue()).toEqual([originOf(c)]);
    expect(await a.replica.purge()).toMatchObject({ entries: 0 });
    await a.replica.runRetention({ forget: [originOf(c)] });
    expect(overdue()).toEqual([]);
    expect(await a.replica.purge()).toMatchObject({ entries: 1 });
  });

  it.each([2, 3, 4])("keeps a removal that a supplier has purged, if the pull ends after %i frames", async (frames) => {
    await addAndRemove();
    await pullOnce(b, a);
    await createEntries(a, 10);
    pass(15);
    for (const supplier of [b, c]) await pullOnce(a, supplier);
    expect(await a.replica.purge()).toMatchObject({ entries: 1 });
    expect(await pullOnce(b, a, { afterFrames: frames })).toBe("cut");
    await heal([b, c]);
    await expectRemoved();
  });

  it("waits for a write that a partner passed on before a restore discarded it there", async () => {
    const backup = await backupOf(c);
    await addAndRemove();
    pass(1);
    await pullOnce(a, b);
    pass(15);
    await pullOnce(b, c);
    await c.replica.restore({ backup: inPieces(backup), discardLocalChanges: true });
    await pullOnce(a, c);
    expect(await a.replica.purge()).toMatchObject({ entries: 0 });
    await expectRemoved();
  });
});
