// Tests that a user who chooses their own subscriptions learns nothing about unreadable entries, and cannot take the
// memory of other users.
import type { SyncResponse } from "@concordat/client/protocol";
import { openReplica, type Uuid } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { expect, onTestFinished, test } from "vitest";
import { createSync, type SyncOptions } from "../index.js";
import { withCountedReads } from "../testing/counted-reads.js";
import { LONG_AGO, TRACKER_KINDS, type Tracker, trackerWorld } from "../testing/tracker-world.js";
import { hashedUuid } from "../write/hashed-uuid.js";

const MISSING = hashedUuid("missing");

/** Two thirds of this memory hold about 200 subscribed comments. */
const limits = { cacheBytesMax: 300_000 };

const open = async (options?: Partial<SyncOptions<Tracker>>) => {
  const tracker = await trackerWorld(options);
  onTestFinished(() => tracker.world.close());
  const post = (user: string, list: readonly Uuid[], members: object = {}): Promise<Response> => {
    if (!tracker.world.rights.has(user)) tracker.grant(user);
    tracker.lists.set(user, list);
    return tracker.node.post(user, members);
  };
  /** Syncs, and then starts a long poll. */
  const wait = async (user: string, list: readonly Uuid[]) => {
    const { parts } = (await (await post(user, list)).json()) as SyncResponse;
    const before = tracker.world.waitingRequests;
    const response = post(user, list, { tags: parts.map(({ area, kind, tag }) => [area, kind, tag]), waitMs: 25_000 });
    await expect.poll(() => tracker.world.waitingRequests).toBe(before + 1);
    return { response };
  };
  return { ...tracker, post, wait };
};

test("an unreadable entry gets the same response as a missing one, even if its descendants exceed the memory", async () => {
  const { createIssue, post, world } = await open({ limits });
  const [[secret, comment], [own]] = [await createIssue("west", 300), await createIssue("south")];
  const answers = [];
  for (const uuid of [MISSING, secret, comment as Uuid]) answers.push(await (await post("eve", [own, uuid])).text());
  expect(answers[0]).toContain(own);
  expect([new Set(answers).size, world.logged]).toEqual([1, []]);
});

test("a subscription reveals neither an unreadable kind nor the entries below it", async () => {
  const { createIssue, grant, post, server } = await open({ limits });
  const [issue, comment] = await createIssue("south", 300);
  await server().kinds.reaction.create({ comment: comment as Uuid });
  grant("eve", { grants: [{ reads: ["south"], kinds: ["issue", "reaction"], onDemand: true }] });
  const { parts } = (await (await post("eve", [issue, comment as Uuid])).json()) as SyncResponse;
  expect(parts.map(({ kind }) => kind)).toEqual(["issue"]);
});

test("the tags of another user's subscriptions reveal nothing", async () => {
  const { createIssue, grant, post } = await open();
  const secret = await createIssue("south");
  const { parts } = (await (await post("ann", [secret[0]])).json()) as SyncResponse;
  grant("eve", { grants: [] });
  const tagsIn = (area: string) => parts.map(({ kind, tag }) => [area, kind, tag]);
  for (const area of ["north", "south"])
    expect(await (await post("eve", secret, { tags: tagsIn(area) })).json()).toMatchObject({
      parts: [],
      dropped: { length: 2 },
    });
});

test("no change of an unreadable entry ends a long poll", async () => {
  const { createIssue, post, server, wait, world } = await open();
  const [[secret], [own]] = [await createIssue("west"), await createIssue("south")];
  const { response } = await wait("eve", [secret, own]);
  await server().kinds.issue.modify(secret, { title: "edited" });
  await server().kinds.comment.create({ issue: secret });
  await server().kinds.issue.modify(secret, { area: "east" });
  await server().kinds.issue.delete(secret);
  // The cache has applied all changes before it answers another request.
  await (await post("ann", [])).text();
  expect(world.waitingRequests).toBe(1);
  await server().kinds.issue.modify(own, { title: "news" });
  expect(await (await response).text()).toContain("news");
});

test("new descendants of an entry that the user may no longer read do not take the user's share", async () => {
  const { createIssue, grant, post, server, wait, world } = await open({ limits });
  const [secret] = await createIssue("south");
  await (await post("eve", [secret])).text();
  grant("eve", { grants: [] });
  await wait("eve", [secret]);
  await server().transact(async ({ kinds }) => {
    for (let at = 0; at < 400; at += 1) await kinds.comment.create({ issue: secret });
  });
  await (await post("ann", [])).text();
  expect([world.waitingRequests, world.logged]).toEqual([1, []]);
});

test("after a change of the list during a wait, only the new list counts towards the user's share", async () => {
  const { createIssue, lists, server, wait, world } = await open({ limits });
  const [[first], [second]] = [await createIssue("south", 130), await createIssue("south", 130)];
  const { response } = await wait("ann", [first]);
  lists.set("ann", [second]);
  await server().kinds.issue.modify(first, { title: "news" });
  expect([(await response).status, world.logged]).toEqual([200, []]);
});

test("the node reads no descendants of an unreadable entry", async () => {
  let rows = 0;
  const storage = withCountedReads(memoryStorage(), (count) => {
    rows += count;
  });
  const db = await openReplica({ storage, kinds: TRACKER_KINDS, area: "area" });
  onTestFinished(() => db.close());
  const issue = await db.kinds.issue.create({ area: "west", activeAt: LONG_AGO });
  await db.transact(async ({ kinds }) => {
    for (let at = 0; at < 100; at += 1) await kinds.comment.create({ issue });
  });
  const countRowsFor = async (area: string): Promise<number> => {
    const grants = [{ reads: [area], kinds: ["issue", "comment"] as const, onDemand: true }];
    const rightsOf = () => ({ user: "eve", reads: [], writes: [], kinds: [], grants });
    const body = JSON.stringify({
      version: 1,
      user: "eve",
      client: "c",
      last: 0,
      floor: 1,
      tags: [],
      writes: [],
      waitMs: 0,
    });
    const init = { method: "POST", headers: { "content-type": "application/json" }, body };
    const before = rows;
    await (
      await createSync(db, { rightsOf, subscriptionsOf: () => [issue] })(new Request("http://localhost", init))
    ).text();
    return rows - before;
  };
  expect(await countRowsFor("south")).toBeLessThan(20);
  expect(await countRowsFor("west")).toBeGreaterThan(100);
});

test.for(["one list", "several open requests", "growth"])(
  "a user whose subscriptions exceed their share through %s displaces nobody",
  async (way) => {
    const { createIssue, post, server, wait, world } = await open({ limits });
    const [[own], [first], [second]] = [
      await createIssue("north", 20),
      await createIssue("south", 130),
      await createIssue("south", 130),
    ];
    const ann = await wait("ann", [own]);
    const eve = way === "one list" ? undefined : await wait("eve", [first]);
    if (way === "growth")
      await server().transact(async ({ kinds }) => {
        for (let at = 0; at < 130; at += 1) await kinds.comment.create({ issue: first });
      });
    const response = await (way === "growth" ? eve?.response : post("eve", eve ? [second] : [first, second]));
    expect(await response?.json()).toMatchObject({ code: "server_busy" });
    expect([world.waitingRequests, world.logged]).toEqual([1, [expect.any(RangeError)]]);
    await server().kinds.issue.modify(own, { title: "news" });
    expect(await (await ann.response).text()).toContain("news");
  },
);

test("a user's earlier lists make way for the current one, and not for other users' entries", async () => {
  const { createIssue, post, server, wait, world } = await open({ limits });
  const [own, comment] = await createIssue("north", 20);
  await (await post("ann", [own])).text();
  const { parts } = (await (await post("ann", [own])).json()) as SyncResponse;
  await wait("bob", [own]);
  for (let list = 0; list < 6; list += 1) {
    const response = await post("eve", [(await createIssue("south", 60))[0]]);
    expect(await response.json()).toMatchObject({ parts: { length: 2 } });
  }
  expect([world.waitingRequests, world.logged]).toEqual([1, []]);
  // Ann would receive all of her comments if the cache had dropped her subscriptions with their log.
  await server().kinds.comment.modify(comment as Uuid, { text: "edited" });
  const tags = parts.map(({ area, kind, tag }) => [area, kind, tag]);
  expect(await (await post("ann", [own], { tags })).json()).toMatchObject({ parts: [{ entries: { length: 1 } }] });
});
