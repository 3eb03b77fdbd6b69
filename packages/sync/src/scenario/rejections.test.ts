// Tests what a page learns about a rejected transaction.
import { expect, test } from "vitest";
import { LATER_KINDS } from "../testing/board-kinds.js";
import { oneDevice } from "../testing/one-device.js";

test("a rejection names its attribute as the client declares it", async () => {
  const { db, device, id, node } = await oneDevice(1);
  const hidden = await node.db.kinds.task.create({ area: "west", title: "secret" });
  await node.db.kinds.task.create({ area: "north", title: "other", code: "A" });
  await db.sync();
  const later = await device.openTab({ kinds: LATER_KINDS });
  await node.db.kinds.task.modify(id, { title: "theirs" });
  for (const changes of [{ title: "mine" }, { code: "A" }, { blockedBy: hidden }, { area: "west" }])
    await db.kinds.task.modify(id, { votes: { increment: 1 }, ...changes });
  await later.kinds.task.modify(id, { size: 2 });
  await later.sync();
  expect(later.status().rejected.map(({ attribute, code }) => [code, attribute])).toEqual([
    ["version_mismatch", "name"],
    ["unique_violation", "code"],
    ["entry_not_found", "blockedBy"],
    ["area_not_writable", "area"],
    ["invalid_change", "size"],
  ]);
});

test("a mismatch lists the values that a retry would overwrite, while the user may read them", async () => {
  const { db, id, node } = await oneDevice(1);
  const { task } = node.db.kinds;
  await task.modify(id, { due: new Date(1), notes: { roof: "new" } });
  await db.sync();
  await task.modify(id, { due: new Date(2), status: "done", notes: { roof: "leaks" } });
  await db.kinds.task.modify(id, { title: "mine", due: new Date(3), status: "l", notes: { roof: "dry", wall: "wet" } });
  await db.kinds.task.modify(id, { status: "late" });
  await db.sync();
  expect(db.status().rejected[0]?.mismatches).toEqual([
    { entry: id, attribute: "due", seen: new Date(1), current: new Date(2), written: new Date(3) },
    { entry: id, attribute: "status", seen: "open", current: "done", written: "late" },
    { entry: id, attribute: "notes", key: "roof", seen: "new", current: "leaks", written: "dry" },
  ]);
  await task.modify(id, { status: "closed" });
  await db.sync();
  expect(db.status().rejected[0]?.mismatches?.[1]?.current).toBe("closed");
  await task.modify(id, { area: "west" });
  await db.sync();
  expect(db.status().rejected[0]?.mismatches).toEqual([]);
});
