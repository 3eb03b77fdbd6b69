// Two nodes apply the same `create` of a client. The two creations (twins) must behave as one entry, but a site's twin
// must never change an entry that has left the site's areas.
import { REMOVE } from "@concordat/replica";
import { describe, expect, onTestFinished, test } from "vitest";
import { syncWithin } from "../testing/one-device.js";
import { Device, type NodeOptions, SyncWorld, type TestNode } from "../testing/sync-world.js";

const site = { reads: ["north"], writes: ["north"] };
const initial = { area: "north", title: "new", votes: 2, tags: ["raw", "vegan"], notes: { seat: 1, salt: 1, ice: 1 } };
const edit = { title: "served", tags: { remove: ["raw"] }, notes: { set: { seat: 2 }, remove: ["salt"] } };
const edited = { ...initial, status: "open", title: "served", tags: ["vegan"], notes: { seat: 2, ice: 1 } };

/** Lets `first` apply a creation whose response is lost. `resend` sends that creation to `second`. */
const setUp = async (ofSecond: NodeOptions = {}) => {
  const world = new SyncWorld({ replica: { area: "area", chunk: { entriesMax: 1, bytesMax: 4_096 } } });
  onTestFinished(() => world.close());
  const [first, second] = [await world.addNode(), await world.addNode(ofSecond)];
  // This hub takes no part in meetings, so it never learns of the entry.
  const lagging = await world.addNode();
  world.nodes.pop();
  onTestFinished(() => lagging.db.close());
  world.grant("ann", ["north"]);
  const device = new Device(world, "ann");
  const db = await device.openTab();
  const id = await db.kinds.task.create(initial);
  device.failNextWrite("lose-response");
  await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
  const resend = async (): Promise<void> => {
    world.nowMs += 1_000;
    device.node = second;
    await syncWithin(db, 3);
    world.nowMs += 1_000;
  };
  const read = async (node: TestNode) => (await node.db.kinds.task.get(id))?.attributes;
  const conflicts = async () => (await first.db.conflicts()).conflicts;
  const outcome = async () => {
    await world.meet();
    return [await read(first), await read(second), (await conflicts()).map(({ kind }) => kind)];
  };
  return { world, first, second, lagging, device, db, id, resend, read, conflicts, outcome };
};

describe.for(["a full node", "a site"])("a creation that is resent to %s", (name) => {
  const open = () => setUp(name === "a site" ? { site } : {});

  test("does not undo the edits of values, set elements and map keys", async () => {
    const { first, id, outcome, resend } = await open();
    await first.db.kinds.task.modify(id, edit);
    await resend();
    expect(await outcome()).toEqual([edited, edited, []]);
  });

  test("loses a set element that both twins have added, and that one has removed later", async () => {
    const { first, id, outcome, resend, second, world } = await open();
    await resend();
    for (const node of [first, second]) await node.db.kinds.task.modify(id, { tags: { add: ["hot"] } });
    world.nowMs += 1_000;
    await first.db.kinds.task.modify(id, { tags: { remove: ["hot"] } });
    expect(await outcome()).toMatchObject([initial, initial, []]);
  });

  test.for([
    { remover: "first", last: "removal" },
    { remover: "second", last: "removal" },
    { remover: "first", last: "write" },
  ] as const)(
    "lists a removal on the $remover node as a conflict, and the later $last wins",
    async ({ last, remover }) => {
      const { conflicts, first, id, outcome, resend, second, world } = await open();
      await resend();
      const [removing, other] = remover === "first" ? [first, second] : [second, first];
      const write = { status: "done", notes: { set: { lemon: 1 } } };
      const modify = async (node: TestNode, changes: Parameters<typeof node.db.kinds.task.modify>[1]) => {
        world.nowMs += 1_000;
        await node.db.kinds.task.modify(id, changes);
      };
      await modify(removing, write);
      if (last === "removal") await modify(other, write);
      await modify(removing, { status: REMOVE, notes: { remove: ["lemon"] } });
      if (last === "write") await modify(other, write);
      const removed = { ...initial, status: "open" };
      const written = { ...initial, status: "done", notes: { ...initial.notes, lemon: 1 } };
      const [winner, loser] = last === "removal" ? [removed, written] : [written, removed];
      expect(await outcome()).toEqual([winner, winner, ["overwrite", "overwrite"]]);
      for (const conflict of await conflicts()) await first.db.resolveConflict(conflict.id, { action: "keep-loser" });
      expect(await outcome()).toEqual([loser, loser, []]);
      await modify(second, write);
      expect(await outcome()).toEqual([written, written, []]);
    },
  );

  test.for(["first", "second"] as const)("stays deleted after a deletion on the %s node", async (where) => {
    const { id, outcome, resend, ...nodes } = await open();
    await resend();
    for (const node of [nodes.first, nodes.second]) await node.db.kinds.task.modify(id, { title: "same edit" });
    await nodes[where].db.delete(id);
    expect(await outcome()).toEqual([undefined, undefined, []]);
  });

  test("lists an edit that the deletion has not seen, which can be restored", async () => {
    const { conflicts, first, id, outcome, resend, second } = await open();
    await resend();
    await second.db.kinds.task.modify(id, edit);
    await first.db.delete(id);
    expect(await outcome()).toEqual([undefined, undefined, ["deletion"]]);
    await first.db.resolveConflict((await conflicts())[0]?.id as string, { action: "keep-loser" });
    expect(await outcome()).toEqual([edited, edited, []]);
  });
});

test("a resend does not bring back an entry that was restored and deleted again", async () => {
  const { conflicts, first, id, outcome, resend, world } = await setUp();
  const editor = await world.addNode();
  await editor.db.kinds.task.modify(id, { votes: { increment: 1 } });
  await first.db.delete(id);
  await world.pull(first, editor);
  await first.db.resolveConflict((await conflicts())[0]?.id as string, { action: "keep-loser" });
  await first.db.delete(id);
  await resend();
  expect(await outcome()).toEqual([undefined, undefined, []]);
});

test("a UUID that was deleted and created again on purpose keeps its new values", async () => {
  const { first, id, outcome, resend } = await setUp();
  await first.db.delete(id);
  await first.db.kinds.task.create({ area: "north", title: "again" }, { uuid: id, again: true });
  await resend();
  expect(await outcome()).toMatchObject([{ title: "again", votes: 0 }, { title: "again" }, []]);
});

test.for([3, 4, 5])("a write to joined twins survives a pull that ends after %i messages", async (messagesMax) => {
  const { first, id, outcome, resend, second, world } = await setUp();
  await resend();
  await world.meet();
  await first.db.kinds.task.modify(id, edit);
  // This write puts the twin with the new values after the twin with the removals in the feed.
  await first.db.kinds.task.modify(id, { status: "open" });
  await world.pull(second, first, messagesMax);
  expect(await outcome()).toEqual([edited, edited, []]);
});

describe("a site's twin of an entry that has moved to another shop", () => {
  const moved = { ...edited, area: "south" };
  const open = async () => {
    const opened = await setUp({ site });
    await opened.first.db.kinds.task.modify(opened.id, { ...edit, area: "south" });
    return opened;
  };

  test("follows the entry, and changes nothing", async () => {
    const { outcome, resend } = await open();
    await resend();
    expect(await outcome()).toEqual([moved, undefined, []]);
  });

  test("is deleted if the entry has been deleted there", async () => {
    const { first, id, outcome, resend } = await open();
    await first.db.delete(id);
    await resend();
    expect(await outcome()).toEqual([undefined, undefined, []]);
  });

  test("stays apart if the resend is forged, even after an edit and a deletion", async () => {
    const { device, id, outcome, resend, second } = await open();
    device.prepare = async (request) => JSON.parse(JSON.stringify(request).replace("vegan", "forged"));
    await resend();
    await second.db.kinds.task.modify(id, { notes: { remove: ["ice"] } });
    expect(await outcome()).toEqual([moved, expect.objectContaining({ area: "north" }), ["creation"]]);
    await second.db.delete(id);
    expect(await outcome()).toEqual([moved, undefined, []]);
  });

  const changes = [
    { title: "mine" },
    { votes: { increment: 1 } },
    { tags: [] },
    { notes: { remove: ["ice"] } },
    { notes: { remove: ["seat"] } },
  ];

  test.for(changes)("stays apart if it arrives with the edit %j", async (change) => {
    const { id, outcome, resend, second } = await open();
    await resend();
    await second.db.kinds.task.modify(id, change);
    expect(await outcome()).toEqual([moved, expect.anything(), ["creation"]]);
  });

  test.for(changes)("cannot make the edit %j after it has followed", async (change) => {
    const { conflicts, first, id, outcome, resend, second, world } = await open();
    await resend();
    await world.pull(first, second);
    await second.db.kinds.task.modify(id, change);
    expect(await outcome()).toEqual([moved, undefined, ["waiting"]]);
    await first.db.resolveConflict((await conflicts())[0]?.id as string, { action: "keep-winner" });
    expect(await outcome()).toEqual([moved, undefined, []]);
  });

  test("keeps the edits of both twins when an operator merges them", async () => {
    const { conflicts, first, id, outcome, resend, second, world } = await open();
    await resend();
    await second.db.kinds.task.modify(id, { notes: { remove: ["ice"] } });
    await world.meet();
    await first.db.resolveConflict((await conflicts())[0]?.id as string, { action: "merge" });
    expect(await outcome()).toEqual([{ ...moved, notes: { seat: 2 } }, undefined, []]);
  });

  test("lists the other shop's edits if an operator accepts its deletion", async () => {
    const { conflicts, first, id, outcome, resend, second, world } = await open();
    await resend();
    await second.db.delete(id);
    await world.meet();
    await first.db.resolveConflict((await conflicts())[0]?.id as string, { action: "keep-loser" });
    expect(await outcome()).toEqual([undefined, undefined, ["deletion"]]);
  });

  test("has its deletion listed if that arrives through a hub that lacks the entry", async () => {
    const { conflicts, first, id, lagging, read, resend, second, world } = await open();
    await resend();
    await second.db.delete(id);
    lagging.admit(second);
    await world.copy(second, lagging);
    await world.pull(lagging, second);
    await world.pull(first, lagging);
    expect([await read(first), (await conflicts()).map(({ kind }) => kind)]).toEqual([moved, ["deletion"]]);
    await first.db.resolveConflict((await conflicts())[0]?.id as string, { action: "keep-winner" });
    expect(await read(first)).toBeUndefined();
  });

  const decisions = [false, true].flatMap((hasFollowed) =>
    (["keep-winner", "keep-loser"] as const).map((action) => ({ hasFollowed, action })),
  );

  test.for(decisions)("leaves its deletion to an operator: %j", async ({ hasFollowed, action }) => {
    const { conflicts, first, id, outcome, read, resend, second, world } = await open();
    await resend();
    if (hasFollowed) await world.pull(first, second);
    await second.db.delete(id);
    expect(await outcome()).toEqual([moved, undefined, ["waiting"]]);
    const partner = await world.addNode();
    await first.db.resolveConflict((await conflicts())[0]?.id as string, { action });
    await world.pull(partner, first);
    expect(await read(partner)).toEqual(action === "keep-winner" ? moved : undefined);
  });
});

test("a user's retry of a rejected creation is deleted together with its original", async () => {
  const { world, first, second, db, id, resend, outcome } = await setUp();
  world.grant("ann", ["north"], { kinds: ["project"] });
  await resend();
  world.grant("ann", ["north"]);
  await db.sync();
  expect(db.status().rejected).toMatchObject([{ mayHaveBeenApplied: true }]);
  await db.retry(db.status().rejected[0]?.id ?? "");
  await syncWithin(db, 3);
  expect(await second.db.kinds.task.count()).toBe(1);
  await first.db.kinds.task.delete(id);
  expect(await outcome()).toEqual([undefined, undefined, []]);
});

test.for([1, 2])(
  "a value that a user has amended in retry 1 of %i survives an edit of the original",
  async (retries) => {
    const { world, first, db, id, resend, outcome } = await setUp();
    world.grant("ann", ["north"], { kinds: ["project"] });
    await resend();
    await first.db.kinds.task.modify(id, { title: "served" });
    for (let retry = 1; retry <= retries; retry += 1) {
      world.nowMs += 1_000;
      world.grant("ann", ["north"]);
      await db.sync();
      await db.retry(db.status().rejected[0]?.id ?? "", async ({ kinds }) => {
        if (retry === 1) await kinds.task.modify(id, { title: "amended" });
      });
      if (retry < retries) world.grant("ann", ["north"], { kinds: ["project"] });
      await syncWithin(db, 3);
    }
    expect(await outcome()).toMatchObject([{ title: "amended" }, { title: "amended" }, ["overwrite"]]);
  },
);
