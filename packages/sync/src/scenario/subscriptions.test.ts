// Tests that a device receives the entries that `subscriptionsOf` names, when it receives them, and what that costs.
import { PROTOCOL_LIMITS } from "@concordat/client/protocol";
import type { Uuid } from "@concordat/replica";
import { expect, onTestFinished, test } from "vitest";
import { createSync, type SyncOptions } from "../index.js";
import { loadClient } from "../testing/released-library.js";
import type { Device } from "../testing/sync-world.js";
import { LONG_AGO, TRACKER_KINDS, type Tracker, trackerWorld } from "../testing/tracker-world.js";
import { hashedUuid } from "../write/hashed-uuid.js";

const open = async (options?: Partial<SyncOptions<Tracker>>) => {
  const tracker = await trackerWorld(options);
  onTestFinished(() => tracker.world.close());
  return tracker;
};

/** Returns the UUIDs of the entries that a device has received since the last call. */
const takeReceived = ({ heard }: Device): string[] =>
  (
    heard
      .splice(0)
      .join("")
      .match(/(?<="uuid":")[^"]+/g) ?? []
  ).sort();

test.for(["north", "south"])("one sync delivers an old issue in %s to the user who has opened it", async (area) => {
  const { createIssue, grant, openDevice, server } = await open({
    subscriptionsOf: async ({ user }): Promise<(Uuid | undefined)[]> =>
      (await server().kinds.view.query({ where: { area: user } })).entries.map(({ attributes }) => attributes.issue),
  });
  const [family] = [await createIssue(area), await createIssue(area)];
  grant("ann", { reads: ["north", "ann"], writes: ["north", "ann"] });
  const [ann, bob] = [await openDevice("ann"), await openDevice("bob")];
  const emptyView = await ann.db.kinds.view.create({ area: "ann" });
  const view = await ann.db.kinds.view.create({ area: "ann", issue: family[0] });
  await Promise.all([ann.db.sync(), bob.db.sync()]);
  expect([await ann.held(), await bob.held()]).toEqual([[...family, view, emptyView].sort(), []]);
  await ann.db.kinds.view.delete(view);
  await ann.db.sync();
  expect(await ann.held()).toEqual([emptyView]);
});

test.for(["north", "south"])("a change of the list or of one entry in %s sends only the difference", async (area) => {
  const { createIssue, lists, node, openDevice, server } = await open();
  const [first, second] = [await createIssue(area, 30), await createIssue(area)];
  const { db, device } = await openDevice("ann");
  const receive = async (): Promise<string[]> => db.sync().then(() => takeReceived(device));
  lists.set("ann", [first[0]]);
  expect(await receive()).toEqual(first.toSorted());
  lists.set("ann", [second[0], first[0]]);
  expect(await receive()).toEqual(second.toSorted());
  await server().kinds.comment.modify(first[1] as Uuid, { text: "edited" });
  expect(await receive()).toEqual([first[1]]);
  await node.restart(TRACKER_KINDS);
  expect(await receive()).toEqual([]);
});

test("a waiting device receives a subscribed entry's changes, descendants and moves at once", async () => {
  const { createIssue, grant, lists, openDevice, server, world } = await open();
  const [issue, comment] = (await createIssue("west")) as [Uuid, Uuid];
  // The user has no whole part, so only the subscription can end the wait.
  grant("ann", { reads: [] });
  lists.set("ann", [issue]);
  const db = await (await openDevice("ann")).device.openTab({ kinds: TRACKER_KINDS, autoSync: true });
  const steps: [write: () => Promise<unknown>, count: () => Promise<number>, expected: number][] = [
    [() => server().kinds.issue.modify(issue, { area: "south" }), () => db.kinds.comment.count(), 1],
    [() => server().kinds.issue.modify(issue, { title: "new" }), () => db.kinds.issue.count({ title: "new" }), 1],
    [() => server().kinds.reaction.create({ comment }), () => db.kinds.reaction.count(), 1],
    [() => server().kinds.issue.modify(issue, { area: "west" }), () => db.kinds.reaction.count(), 0],
  ];
  for (const [write, count, expected] of steps) {
    await expect.poll(() => world.waitingRequests).toBe(1);
    await write();
    await expect.poll(count).toBe(expected);
  }
});

test("the list is evaluated again after a wait, with the object that rightsOf has returned", async () => {
  const calls: unknown[] = [];
  const { createIssue, node, grant, world } = await open({
    longPollMs: 100,
    subscriptionsOf: (rights) => (calls.push(rights) > 1 ? new Set([issue.toUpperCase()]) : []),
  });
  const issue: Uuid = (await createIssue("south", 0))[0];
  grant("ann");
  expect(await (await node.post("ann", { waitMs: 100 })).text()).toContain(issue);
  expect(calls.map((rights) => rights === world.rights.get("ann"))).toEqual([true, true]);
});

test("a queued write and its upload count once after their entry has left the device", async () => {
  const { createIssue, lists, node, openDevice, server } = await open();
  const [issue] = await createIssue("south");
  lists.set("ann", [issue]);
  const { device, held } = await openDevice("ann");
  let losesResponses = false;
  const db = await device.openTab({
    kinds: TRACKER_KINDS,
    fetch: async (url, init) => {
      const response = await node.handle(
        new Request(url, { ...init, headers: { ...init.headers, "x-session": "ann" } }),
      );
      if (losesResponses) throw new TypeError("The response was lost.");
      return response;
    },
  });
  await db.sync();
  await db.kinds.issue.modify(issue, { votes: { increment: 1 } });
  await db.kinds.issue.putFile(issue, "screenshot", new Blob(["pixels"], { type: "image/png" }));
  lists.delete("ann");
  losesResponses = true;
  await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
  losesResponses = false;
  await db.sync();
  expect([db.status(), await db.kinds.issue.count(), await held()]).toMatchObject([{ rejected: [], unsent: 0 }, 0, []]);
  expect((await server().kinds.issue.get(issue))?.attributes).toMatchObject({
    votes: 1,
    screenshot: { type: "image/png" },
  });
});

test.for<[string, () => unknown]>([
  ["throws", () => Promise.reject(new Error("The query failed."))],
  ["returns nothing", () => undefined],
  ["returns a string", () => hashedUuid("issue")],
  ["returns entries", () => [{ uuid: hashedUuid("issue") }]],
])("if subscriptionsOf %s, the device drops nothing, and its write counts once", async ([, fail]) => {
  let list = (): unknown => [family[0]];
  const { createIssue, openDevice, server, world } = await open({ subscriptionsOf: () => list() as [] });
  const [family, working] = [await createIssue("south"), list];
  const { db, held } = await openDevice("ann");
  await db.sync();
  list = fail;
  await db.kinds.issue.modify(family[0], { votes: { increment: 1 } });
  await expect(db.sync()).rejects.toMatchObject({ code: "server_error" });
  expect([await held(), world.logged]).toEqual([family.toSorted(), [expect.any(Error)]]);
  list = working;
  await db.sync();
  expect([db.status().unsent, (await server().kinds.issue.get(family[0]))?.attributes.votes]).toEqual([0, 1]);
});

test("the route sends the first 1,000 distinct UUIDs, and warns once about the rest and about malformed ones", async () => {
  const { createIssue, lists, openDevice, world } = await open();
  const [[last], [beyond]] = [await createIssue("south", 0), await createIssue("south", 0)];
  const missing = Array.from({ length: 999 }, (_, at) => hashedUuid("missing", at));
  lists.set("ann", ["issue-17", ...missing, ...missing, last, beyond]);
  const { db, held } = await openDevice("ann");
  await db.sync();
  await db.sync();
  expect(await held()).toEqual([last]);
  expect(world.logged).toEqual([expect.stringContaining("issue-17"), expect.stringContaining("1001")]);
});

test("parts on demand count towards the limit on parts only if they have subscribed entries", async () => {
  const { createIssue, grant, lists, openDevice, world } = await open();
  const areas = (prefix: string, length: number) => Array.from({ length }, (_, at) => `${prefix} ${at}`);
  const grants = [{ reads: areas("other", 5_000), kinds: ["issue"] as const, onDemand: true }];
  grant("ann", { reads: areas("own", PROTOCOL_LIMITS.partsMax - 1), kinds: ["view"], grants });
  const [[first], [second]] = [await createIssue("other 1", 0), await createIssue("other 2", 0)];
  const { db, held } = await openDevice("ann");
  lists.set("ann", [first]);
  await db.sync();
  lists.set("ann", [first, second]);
  await expect(db.sync()).rejects.toMatchObject({ code: "too_many_areas" });
  expect([await held(), world.logged.at(-1)]).toEqual([[first], expect.stringContaining("4001")]);
});

test("onDemand must be a boolean, and subscriptionsOf must be a function", async () => {
  const { grant, openDevice, server } = await open({ windows: undefined });
  const { db } = await openDevice("ann");
  await db.sync();
  grant("ann", { grants: [{ reads: ["south"], kinds: ["issue"], onDemand: "yes" as never }] });
  await expect(db.sync()).rejects.toMatchObject({ code: "server_error" });
  expect(() => createSync(server(), { rightsOf: () => undefined, subscriptionsOf: [] as never })).toThrow(
    expect.objectContaining({ code: "invalid_argument" }),
  );
});

test("subscriptionsOf knows the type of the session that rightsOf has spread into the rights", async () => {
  const { createIssue, node, openDevice, server } = await open();
  const family = await createIssue("north");
  const session = { user: "ann", pinned: [family[0]] };
  node.handle = createSync(server(), {
    windows: { issue: { by: "activeAt", keepMs: 1 } },
    rightsOf: async () => ({ ...session, reads: ["north"], writes: [], kinds: ["issue", "comment"] }),
    subscriptionsOf: ({ pinned }) => pinned,
  });
  const { db, held } = await openDevice("ann");
  await db.sync();
  expect(await held()).toEqual(family.toSorted());
});

test("subscribed entries follow a restore and a change of the schema", async () => {
  const { createIssue, lists, node, openDevice, server } = await open();
  const [issue, comment] = await createIssue("south");
  const restore = await node.backUp();
  await server().kinds.comment.create({ issue });
  lists.set("ann", [issue]);
  const { db, held } = await openDevice("ann");
  await db.sync();
  expect(await held()).toHaveLength(3);
  await restore();
  await db.sync();
  expect(await held()).toEqual([issue, comment].sort());
  await node.restart({ ...TRACKER_KINDS, comment: { ...TRACKER_KINDS.comment, issue: { reference: "issue" } } });
  await db.sync();
  expect(await held()).toEqual([issue]);
});

test("a client of version 2.0.0 receives and loses subscribed entries", async () => {
  const { createIssue, lists, openDevice, server, world } = await open();
  const [own, other] = [await createIssue("north"), await createIssue("south")];
  const recent = await server().kinds.issue.create({ area: "north", activeAt: new Date(world.nowMs) });
  const { db, held } = await openDevice("ann", await loadClient());
  lists.set("ann", [own[0], other[0], recent]);
  await db.sync();
  expect(await held()).toEqual([...own, ...other, recent].sort());
  await server().kinds.issue.modify(recent, { activeAt: LONG_AGO });
  lists.set("ann", [recent]);
  await db.sync();
  expect(await held()).toEqual([recent]);
});
