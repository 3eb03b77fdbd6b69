// Tests a server whose validators transform values, with a page that does not have those validators.
import type { Client } from "@concordat/client";
import * as v from "valibot";
import { expect, test } from "vitest";
import { KINDS } from "../testing/board-kinds.js";
import { oneDevice } from "../testing/one-device.js";

const type = v.pipe(v.string(), v.trim());
const task = { ...KINDS.task, title: { type }, tags: { type, merge: "set" }, notes: { type, merge: "map" } } as const;
const quoted = v.pipe(
  v.string(),
  v.transform((text) => (text.startsWith("> ") ? text : `> ${text}`)),
);
const comment = { ...KINDS.comment, text: { type: quoted } } as const;
const options = { replica: { kinds: { ...KINDS, comment, task } } };

test("a client can overwrite and expect its own untransformed values", async () => {
  const { node, id, db } = await oneDevice(1, options);
  await db.sync();
  const typed = { title: " first ", tags: [" red "], notes: { day: " Monday " } };
  await db.kinds.task.modify(id, typed);
  await db.transact(async ({ kinds }) => {
    await kinds.task.expect(id, typed);
    await kinds.task.modify(id, { title: " second ", notes: { day: " Friday " } });
  });
  await db.sync();
  expect(db.status().rejected).toEqual([]);
  expect((await node.db.kinds.task.get(id))?.attributes).toMatchObject({ title: "second", notes: { day: "Friday" } });
});

test("somebody else's change is still a conflict", async () => {
  const { node, id, db } = await oneDevice(1, options);
  await db.sync();
  await db.kinds.task.modify(id, { title: " mine " });
  await node.db.kinds.task.modify(id, { title: "theirs" });
  await db.sync();
  expect(db.status().rejected).toMatchObject([{ code: "version_mismatch" }]);
});

test.for(["created", "modified"])("a client can delete an entry that it has %s, with its children", async (how) => {
  const { node, id, db } = await oneDevice(1, options);
  await node.db.kinds.task.modify(id, { tags: ["blue"], notes: { week: "first" } });
  await db.sync();
  const uuid = how === "created" ? await db.kinds.task.create({ area: "north", title: " new " }) : id;
  await db.kinds.task.modify(uuid, { tags: { add: [" red ", " blue "] }, notes: { set: { day: " Monday " } } });
  await db.kinds.comment.create({ task: uuid, text: "Hello" });
  await db.kinds.task.delete(uuid);
  await db.sync();
  expect([db.status().rejected, await node.db.get(uuid)]).toEqual([[], undefined]);
});

test.for([{ title: "theirs" }, { tags: { add: ["green"] } }, { notes: { set: { day: "Friday" } } }])(
  "somebody else's change %j still rejects the deletion",
  async (changes) => {
    const { node, id, db, device } = await oneDevice(1, options);
    await db.sync();
    await db.kinds.task.modify(id, { title: " mine ", tags: [" red "] });
    device.failNextWrite("lose-response");
    await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
    await node.db.kinds.task.modify(id, changes);
    await db.kinds.task.delete(id);
    await db.sync();
    expect(db.status().rejected).toMatchObject([{ code: "version_mismatch", writes: [{ op: "delete" }] }]);
  },
);

test("a deletion is not too large because of the client's own values", async () => {
  const { node, db } = await oneDevice(0, options);
  await db.sync();
  for (let count = 0; count < 6; count += 1) await db.kinds.task.create({ area: "north", title: "x".repeat(100_000) });
  await db.kinds.task.deleteAll({ area: "north" });
  await db.sync();
  expect([db.status().rejected, await node.db.kinds.task.count()]).toEqual([[], 0]);
});

test("a page with the validator can edit one member of a default", async () => {
  const offer = { type: v.object({ label: v.string(), text: quoted }), default: { label: "Old", text: "Hello" } };
  const kinds = { ...KINDS, task: { ...KINDS.task, offer } } as const;
  const { device, id } = await oneDevice(1, { replica: { kinds } });
  const db = (await device.openTab({ kinds })) as unknown as Client<typeof kinds>;
  await db.sync();
  const edited = { label: "New", text: "> Hello" };
  await db.kinds.task.modify(id, { offer: edited });
  expect((await db.kinds.task.get(id))?.attributes.offer).toEqual(edited);
  await db.sync();
  expect((await db.kinds.task.get(id))?.attributes.offer).toEqual(edited);
});

test("a page that lacks the node's defaults can edit and delete an entry that it has just created", async () => {
  const kinds = { ...KINDS, task: { ...KINDS.task, status: { type: v.optional(v.string(), "new") } } } as const;
  const { db, node } = await oneDevice(0, { replica: { kinds } });
  const [edited, deleted] = [
    await db.kinds.task.create({ area: "north", title: "Tea" }),
    await db.kinds.task.create({ area: "north", title: "Tea" }),
  ];
  await db.kinds.task.modify(edited, { status: "done" });
  await db.kinds.task.delete(deleted);
  await db.sync();
  expect([db.status().rejected, await node.db.kinds.task.count({ status: "done" })]).toEqual([[], 1]);
});
