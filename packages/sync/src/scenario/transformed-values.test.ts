// Tests a server whose validators transform values, with a page that does not have those validators.
import * as v from "valibot";
import { expect, test } from "vitest";
import { KINDS } from "../testing/board-kinds.js";
import { oneDevice } from "../testing/one-device.js";

const type = v.pipe(v.string(), v.trim());
const task = { ...KINDS.task, title: { type }, tags: { type, merge: "set" }, notes: { type, merge: "map" } } as const;
const options = { replica: { kinds: { ...KINDS, task } } };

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
