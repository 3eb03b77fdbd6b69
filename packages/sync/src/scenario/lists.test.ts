// Tests pagination, search and live results in the library and in the client, which share their query code.
import { MemorySource } from "@concordat/replica/portable";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { oneDevice } from "../testing/one-device.js";

const INVALID = { code: "invalid_argument" };

const follow = async <T>(results: AsyncIterable<T>): Promise<T[]> => {
  const all: T[] = [];
  void (async () => {
    for await (const result of results) all.push(result);
  })();
  await expect.poll(() => all.length).toBe(1);
  return all;
};

describe.for(["library", "client"])("in the %s", (side) => {
  const open = async () => {
    const { db, node } = await oneDevice(0);
    for (let at = 0; at < 9; at += 1) {
      const due = at < 5 ? new Date(at % 2) : undefined;
      await node.db.kinds.task.create({ area: "north", title: at < 2 ? "Door" : "Wall", due });
    }
    await db.sync();
    return (side === "client" ? db : (node.db as unknown as typeof db)).kinds;
  };

  test.for([false, true])("each page leads back to the page before it (reverse: %s)", async (reverse) => {
    const { task } = await open();
    const query = { orderBy: "due", missing: "last", reverse, limit: 2 } as const;
    for (let page = await task.query(query); page.next;) {
      const following = await task.query({ ...query, after: page.next });
      const back = { ...query, before: following.previous };
      expect([await task.query(back), (await follow(task.live(back)))[0]?.entries]).toEqual([page, page.entries]);
      page = following;
    }
  });

  test("a page whose entries were deleted still leads back", async () => {
    const { task } = await open();
    const { entries, next: after } = await task.query({ limit: 7 });
    for (const { uuid } of (await task.query({ after })).entries) await task.delete(uuid);
    const { previous: before } = await task.query({ after });
    expect((await task.query({ limit: 2, before })).entries).toEqual(entries.slice(5));
    for (const mistake of [{ after, before }, { after: before }, { before: after }, { before, reverse: true }])
      await expect(task.query(mistake)).rejects.toMatchObject(INVALID);
  });

  test("searchIn limits a search to some attributes", async () => {
    const { task } = await open();
    const query = { search: "or", searchIn: ["title"] } as const;
    expect([(await task.query(query)).entries.length, (await task.totals(query))[0]?.count]).toEqual([2, 2]);
    expect(await task.max("due", { search: "north", searchIn: ["title"] })).toBeUndefined();
    for (const searchIn of [[], ["titel"], "title"])
      await expect(task.query({ search: "or", searchIn: searchIn as never })).rejects.toMatchObject(INVALID);
  });

  test("a live result follows the kinds that it includes or filters by", async () => {
    const { comment, task } = await open();
    const id = await task.create({ area: "north", title: "Roof" });
    const tasks = await follow(task.live({ where: { title: "Roof" }, include: { "comment.task": true } }));
    const comments = await follow(comment.live({ include: { task: true } }));
    const totals = await follow(comment.liveTotals({ where: { or: [{ task: { where: { status: "done" } } }] } }));
    const latest = () => [
      tasks.at(-1)?.entries[0]?.included["comment.task"].length,
      comments.at(-1)?.entries[0]?.included.task?.attributes.status,
      totals.at(-1)?.[0]?.count,
    ];
    const remark = await comment.create({ task: id });
    await expect.poll(latest).toEqual([1, "open", 0]);
    await task.modify(id, { status: "done" });
    await expect.poll(latest).toEqual([1, "done", 1]);
    await comment.delete(remark);
    await expect.poll(latest).toEqual([0, undefined, 0]);
  });
});

test("a client does not recount a kind when that kind or another kind changes", async () => {
  const { db, id, node } = await oneDevice(3);
  await db.sync();
  const totals = await follow(db.kinds.task.liveTotals());
  const scan = vi.spyOn(MemorySource.prototype, "scan");
  onTestFinished(() => scan.mockRestore());
  await db.kinds.comment.delete(await db.kinds.comment.create({ task: id }));
  await node.db.kinds.comment.create({ task: id });
  await db.sync();
  await node.db.kinds.task.delete(id);
  await db.sync();
  await expect.poll(() => totals.at(-1)?.[0]?.count).toBe(2);
  expect(scan).not.toHaveBeenCalled();
});

test("a client's live result changes when an unsent child follows its parent to another area", async () => {
  const { db, device, id, node } = await oneDevice(1);
  await db.sync();
  await db.kinds.task.modify(id, { title: "Mine" });
  await db.kinds.comment.create({ task: id });
  const results = await follow(db.kinds.comment.live({}));
  const { version } = results[0]?.entries[0] ?? {};
  await node.db.kinds.task.modify(id, { area: "south", title: "Theirs" });
  device.faultOf = () => (db.status().rejected.length > 0 ? "lose-request" : undefined);
  await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
  expect(db.status()).toMatchObject({ unsent: 1, rejected: [{ code: "version_mismatch" }] });
  await expect.poll(() => results.at(-1)?.entries[0]?.version).not.toBe(version);
});

test("a client's live result drops a rejected write that lies beneath a later unsent write", async () => {
  const { db, device, id, node } = await oneDevice(1);
  await node.db.kinds.task.create({ area: "north", title: "Door", code: "taken" });
  await db.sync();
  await db.kinds.task.modify(id, { code: "taken" });
  await db.kinds.task.modify(id, { votes: { increment: 1 } });
  const results = await follow(db.kinds.task.live({ where: { votes: 1 } }));
  device.faultOf = () => (db.status().rejected.length > 0 ? "lose-request" : undefined);
  await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
  expect(db.status()).toMatchObject({ unsent: 1, rejected: [{ code: "unique_violation" }] });
  await expect.poll(() => results.map(({ entries }) => entries[0]?.attributes.code)).toEqual(["taken", undefined]);
});
