// Tests which values a rejected item lists as overwritten by its retry, and which values that retry claims to have seen.
import { describe, expect, test } from "vitest";
import { KINDS } from "../testing/board-kinds.js";
import { oneDevice } from "../testing/one-device.js";
import { itemSizesOf, retryAll, strictServer } from "../testing/strict-server.js";
import { DAY_MS } from "../testing/sync-world.js";

test.for([
  ["not_allowed", ["north"], { allows: () => false }],
  ["area_not_writable", ["north"], { writes: [] }],
  ["entry_not_found", [], {}],
] as const)("an item with the code %s lists a colleague's later edit", async ([code, areas, rights]) => {
  const { db, id, node, task, world } = await strictServer();
  await task.modify(id, { status: "done", notes: { set: { report: "Ann's" } } });
  world.grant("ann", areas, rights);
  await db.sync();
  expect(db.status().rejected).toMatchObject([{ code }]);
  expect(db.status().rejected[0]).not.toHaveProperty("mismatches");

  await node.db.kinds.task.modify(id, { status: "done", notes: { set: { report: "Bob's" } } });
  world.grant("ann", ["north"]);
  await db.sync();
  expect(db.status().rejected[0]?.mismatches).toEqual([
    { entry: id, attribute: "notes", key: "report", seen: undefined, written: "Ann's", current: "Bob's" },
  ]);

  await node.db.kinds.task.modify(id, { notes: { remove: ["report"] } });
  await db.sync();
  expect(db.status().rejected[0]).not.toHaveProperty("mismatches");
});

describe("an edit that its user has corrected can be retried after the entry has left the window", () => {
  const kinds = { ...KINDS, task: { ...KINDS.task, due: { ...KINDS.task.due, required: true } } };
  const windows = { task: { by: "due", keepMs: DAY_MS } };

  test.for([
    ["a register", { status: "wrong" }, { status: "right" }, { status: "right" }],
    [
      "a map key",
      { notes: { set: { tip: "wrong" } } },
      { notes: { set: { tip: "right" } } },
      { notes: { tip: "right" } },
    ],
  ] as const)("in %s", async ([, wrong, right, expected]) => {
    const { db, node, world } = await oneDevice(0, { replica: { kinds }, sync: { windows } as never });
    const due = new Date(world.nowMs);
    const id = await node.db.kinds.task.create({
      area: "north",
      title: "Tea",
      due,
      status: "new",
      notes: { tip: "none" },
    });
    world.grant("ann", ["north"], { allows: ({ after }) => !JSON.stringify(after?.attributes).includes("wrong") });
    await db.sync();
    for (const changes of [wrong, right]) await db.kinds.task.modify(id, changes);
    await db.sync();
    world.nowMs += 3 * DAY_MS;
    await db.sync();
    expect([itemSizesOf(db), await db.kinds.task.count()]).toEqual([[2], 0]);

    await retryAll(db);
    expect([itemSizesOf(db), (await node.db.kinds.task.get(id))?.attributes]).toMatchObject([[], expected]);
  });
});
