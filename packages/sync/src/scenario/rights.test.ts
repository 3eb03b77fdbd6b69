// The sync route isolates users from each other, even if a client has been tampered with.
import { randomUUID } from "node:crypto";
import type { SyncResponse } from "@concordat/client/protocol";
import { defineKinds, openReplica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { expect, onTestFinished, test } from "vitest";
import { createSync } from "../index.js";
import { Device, SyncWorld } from "../testing/sync-world.js";
import { entryUuidOf } from "../write/hashed-uuid.js";

const setUp = async () => {
  const world = new SyncWorld();
  onTestFinished(() => world.close());
  const node = await world.addNode();
  const { task, salary, project } = node.db.kinds;
  const ids = {
    own: await task.create({ area: "north", title: "x" }),
    readable: await task.create({ area: "all", title: "x" }),
    secret: await task.create({ area: "secret", title: "x" }),
    deleted: await task.create({ area: "secret", title: "x" }),
    pay: await salary.create({ area: "north" }),
    plan: await project.create({ area: "north" }),
  };
  await node.db.kinds.review.create({ project: ids.plan });
  await task.delete(ids.deleted);
  world.grant("ann", ["north", "south", "all"], { writes: ["north", "south"] });
  const device = new Device(world, "ann");
  const db = await device.openTab();
  await db.sync();
  return { world, node, ...ids, device, db };
};

const to = (value: unknown, seen?: unknown) => ({ merge: "register", value, seen });

test("every write for which the user lacks permission is rejected, and changes nothing", async () => {
  const { node, own, readable, secret, deleted, pay, plan } = await setUp();
  const create = { op: "create", kind: "task", uuid: entryUuidOf("ann", "s"), salt: "s" };
  const [modify, remove] = ["modify", "delete"].map((op) => ({ op, kind: "task", uuid: own, changes: {} }));
  const comment = (task: string) => ({ ...create, kind: "comment", changes: { task: to(task) } });
  const cases: readonly (readonly [object, string])[] = [
    ...[secret, deleted, pay, plan, randomUUID()].flatMap((uuid) => [
      [{ ...modify, uuid }, "entry_not_found"] as const,
      [{ ...remove, uuid }, "entry_not_found"] as const,
    ]),
    ...[secret, deleted, pay, randomUUID()].map((uuid) => [comment(uuid), "entry_not_found"] as const),
    [{ ...modify, changes: { blockedBy: to(secret.toUpperCase()) } }, "entry_not_found"],
    [{ ...remove, uuid: readable }, "area_not_writable"],
    [comment(readable), "area_not_writable"],
    [{ ...modify, changes: { area: to("all", "north") } }, "area_not_writable"],
    [{ ...modify, changes: { area: to(undefined, "north") } }, "area_not_writable"],
    [{ ...create, changes: { area: to("secret"), title: to("t") } }, "area_not_writable"],
    [{ ...create, changes: { title: to("t") } }, "area_not_writable"],
    [{ ...create, kind: "salary", changes: { area: to("north") } }, "not_allowed"],
    [{ ...create, kind: "constructor", changes: {} }, "not_allowed"],
    [{ ...create, uuid: secret, changes: { area: to("north"), title: to("t") } }, "not_allowed"],
    [{ ...create, uuid: entryUuidOf("bob", "s"), changes: { area: to("north"), title: to("t") } }, "not_allowed"],
    // The project has a review, which this user must neither delete nor move.
    [{ ...remove, kind: "project", uuid: plan }, "not_allowed"],
    [{ ...modify, kind: "project", uuid: plan, changes: { area: to("south", "north") } }, "not_allowed"],
    [{ ...modify, changes: { kind: to("salary", "task") } }, "invalid_change"],
    [{ ...modify, changes: { constructor: to(1) } }, "invalid_change"],
    [{ ...modify, changes: { votes: to({ by: "other", step: 1e15, total: 0 }) } }, "invalid_change"],
    [{ ...modify, changes: { title: to({ $bytes: "%" }, "x") } }, "invalid_change"],
    [{ ...modify, changes: { title: to(null, "x") } }, "invalid_change"],
    [{ ...modify, changes: { title: to("\ud800", "x") } }, "invalid_change"],
    [{ ...modify, changes: { title: to(7, "x") } }, "entry_invalid"],
  ];
  const digest = await node.db.digest();
  for (const [operation, code] of cases) {
    const response = await node.post("ann", { writes: [{ number: 1, nonce: 1, operations: [operation] }] });
    const { last, rejected } = (await response.json()) as SyncResponse;
    expect([operation, last, rejected?.code]).toEqual([operation, 0, code]);
  }
  expect(await node.db.digest()).toEqual(digest);
});

test("children are moved and deleted with their parent, both on the server and immediately on the client", async () => {
  const { world, node, own, db } = await setUp();
  const comment = await db.kinds.comment.create({ task: own });
  await db.kinds.task.modify(own, { area: "south" });
  await db.sync();
  expect((await node.db.get(comment))?.attributes.area).toBe("south");
  world.grant("bob", ["north"]);
  const bob = await new Device(world, "bob").openTab();
  await bob.sync();
  expect([await bob.kinds.comment.count(), await db.kinds.comment.count()]).toEqual([0, 1]);

  await db.kinds.task.delete(own);
  expect(await db.kinds.comment.count()).toBe(0);
  await db.sync();
  expect([await node.db.get(comment), db.status().rejected]).toEqual([undefined, []]);
});

test("the allows callback is called for the children that a transaction deletes or moves", async () => {
  const { world, node, own, db } = await setUp();
  const comment = await node.db.kinds.comment.create({ task: own, text: "by Bob" });
  world.grant("ann", ["north", "south"], {
    allows: async ({ kind, before }) => kind !== "comment" || before?.attributes.text !== "by Bob",
  });
  await db.kinds.task.modify(own, { area: "south" });
  await db.kinds.task.modify(own, { title: "allowed" });
  await db.kinds.task.delete(own);
  await db.sync();
  expect(db.status().rejected.map(({ code }) => code)).toEqual(["not_allowed", "not_allowed"]);
  expect((await node.db.getMany([own, comment])).map((entry) => entry?.attributes)).toMatchObject([
    { area: "north", title: "allowed" },
    { area: "north" },
  ]);
});

test("a client drops entries that it may no longer read, and never receives entries that it may not read", async () => {
  const { world, node, own, readable, secret, deleted, pay, device, db } = await setUp();
  const { task } = node.db.kinds;
  const [moved, lost] = [
    await task.create({ area: "north", title: "x" }),
    await task.create({ area: "south", title: "x" }),
  ];
  await db.sync();
  for (const uuid of [moved, lost, own]) await db.kinds.task.modify(uuid, { title: "edited" });
  world.grant("ann", ["north", "all"]);
  await task.modify(moved, { area: "secret" });
  await task.modify(secret, { area: "elsewhere" });
  await db.sync();

  const reopened = await device.openTab();
  expect((await reopened.kinds.task.query({ orderBy: "title" })).entries.map(({ uuid }) => uuid)).toEqual([
    own,
    readable,
  ]);
  expect(reopened.status().rejected).toMatchObject([moved, lost].map((entry) => ({ code: "entry_not_found", entry })));
  expect([secret, deleted, pay].filter((uuid) => device.heard.join().includes(uuid))).toEqual([]);
});

test("a waiting request rereads the user's rights before it responds", async () => {
  const { world, node, own } = await setUp();
  const { parts } = (await (await node.post("ann", {})).json()) as SyncResponse;
  const tags = parts.map(({ area, kind, tag }) => [area, kind, tag]);
  const waiting = node.post("ann", { tags, waitMs: 25_000 });
  await expect.poll(() => world.waitingRequests).toBe(1);
  world.rights.delete("ann");
  await node.db.kinds.task.modify(own, { votes: { increment: 1 } });
  expect((await waiting).status).toBe(401);
});

test("one user's queued writes are never sent under another user's session", async () => {
  const { world, node, own, device, db } = await setUp();
  world.grant("bob", ["north"]);
  await db.kinds.task.modify(own, { title: "by Ann" });
  for (const [session, code] of [
    ["bob", "wrong_user"],
    ["nobody", "unauthorized"],
  ] as const) {
    device.session = session;
    await expect(db.sync()).rejects.toMatchObject({ code });
    expect(db.status()).toMatchObject({ unsent: 1, problem: { code } });
  }
  expect((await device.openTab({ user: "bob" })).status()).toMatchObject({ unsent: 0, hasData: false });
  device.session = "ann";
  await db.sync();
  expect((await node.db.kinds.task.get(own))?.attributes.title).toBe("by Ann");
});

test("two users with the same client ID do not share receipts or counter rows", async () => {
  const { world, node, own } = await setUp();
  world.grant("bob", ["north"]);
  const operations = [
    { op: "modify", kind: "task", uuid: own, changes: { votes: { merge: "counter", increment: 1 } } },
  ];
  for (const user of ["ann", "bob", "ann"]) await node.post(user, { writes: [{ number: 1, nonce: 1, operations }] });
  expect((await node.db.kinds.task.get(own))?.attributes.votes).toBe(2);
});

test.for([{ reads: "north" }, { user: undefined }, { kinds: ["tsak"] }, { writes: [undefined] }])(
  "malformed rights (%o) grant no access, and are logged",
  async (mistake) => {
    const { world, node } = await setUp();
    world.grant("ann", ["north"], mistake as object);
    expect((await node.post("ann", {})).status).toBe(500);
    expect(world.logged).toEqual([expect.any(TypeError)]);
  },
);

test("createSync warns of unique attributes that span areas", async () => {
  const area = { type: "string" } as const;
  const kinds = defineKinds({
    task: { area, code: { unique: true }, number: { uniqueWith: ["code"] }, slug: { uniqueWith: ["area"] } },
    account: { email: { unique: true } },
  });
  const db = await openReplica({ storage: memoryStorage(), kinds });
  onTestFinished(() => db.close());
  const warned: unknown[] = [];
  const onWarning = (message: string) => warned.push(message.split(" ")[1]);
  createSync(db, { rightsOf: () => undefined, kinds: ["task"], onWarning });
  expect(warned).toEqual(["task.code", "task.number"]);
});
