import type { Uuid } from "@concordat/crdt";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { FORMAT, PURGED_SEQUENCE } from "../database/meta.js";
import type { Change, ChangeFeed, ChangesOptions } from "../index.js";
import { goBack, photographDisk } from "../testing/disks.js";
import {
  closeAll,
  createEntries,
  expectSound,
  pullOnce,
  refreshFrom,
  restart,
  type TestNode,
  testNode,
} from "../testing/test-topology.js";

let node: TestNode;
let stop: AbortController;

beforeEach(async () => {
  node = await testNode("a");
  stop = new AbortController();
});

afterEach(async () => {
  stop.abort();
  await expectSound([node]);
  await closeAll([node]);
});

const DAY_MICROS = 86_400_000_000;

const open = (options: ChangesOptions = {}): ChangeFeed => node.replica.changes({ signal: stop.signal, ...options });

const follow = (options?: ChangesOptions): AsyncIterator<Change> => open(options)[Symbol.asyncIterator]();

const take = async (feed: AsyncIterator<Change>, count: number): Promise<Change[]> => {
  const changes: Change[] = [];
  while (changes.length < count) {
    const { value, done } = await feed.next();
    if (done) throw new Error(`the feed ended after ${changes.length} changes`);
    changes.push(value);
  }
  return changes;
};

const summaryOf = (changes: readonly Change[]): unknown[] =>
  changes.map(({ kind, attributes }) => (kind === "put" ? attributes.title : kind));

test("the change feed delivers changes in commit order, starting at the time of the call", async () => {
  await createEntries(node, 1, "before");
  const feed = follow();
  const [first] = await createEntries(node, 2, "new");
  await node.replica.modify(first as Uuid, { title: "changed" });
  await node.replica.delete(first as Uuid);
  await createEntries(node, 1, "last");
  expect(summaryOf(await take(feed, 3))).toEqual(["new 1", "delete", "last 0"]);
});

test("each commit wakes a waiting reader", async () => {
  const feed = follow();
  for (const text of ["one", "two", "three"]) {
    const next = take(feed, 1);
    await createEntries(node, 1, text);
    expect(summaryOf(await next)).toEqual([`${text} 0`]);
  }
});

test("an entry that changes twice before it is read is delivered once, in its latest state", async () => {
  const feed = follow();
  const [first, second] = await createEntries(node, 3);
  await node.replica.modify(first as Uuid, { title: "twice" });
  await node.replica.modify(second as Uuid, { title: "once" });
  await node.replica.modify(first as Uuid, { title: "thrice" });
  expect(summaryOf(await take(feed, 3))).toEqual(["entry 2", "once", "thrice"]);
  const next = take(feed, 1);
  await createEntries(node, 1, "nothing in between");
  expect(summaryOf(await next)).toEqual(["nothing in between 0"]);
});

test("a change event contains the complete entry", async () => {
  const feed = follow();
  const uuid = await node.replica.create({ title: "text", tags: ["a"] });
  const [change] = await take(feed, 1);
  const entry = await node.replica.get(uuid);
  expect(change).toEqual({ kind: "put", position: expect.any(String), uuid, attributes: entry?.attributes, entry });
});

test("the change feed delivers replicated changes like local ones", async () => {
  const other = await testNode("b");
  await createEntries(other, 5);
  await refreshFrom(node, other);
  const feed = follow();
  const [first] = await createEntries(other, 3, "pulled");
  await other.replica.delete(first as Uuid);
  await pullOnce(node, other);
  expect(summaryOf(await take(feed, 3))).toEqual(["pulled 1", "pulled 2", "delete"]);
  await other.replica.close();
});

test("a slow reader receives every change, page by page", async () => {
  const feed = follow();
  const uuids = await createEntries(node, 2_500);
  await take(feed, 10);
  const late = await createEntries(node, 1, "late");
  const changes = await take(feed, 2_491);
  expect(changes.map(({ uuid }) => uuid)).toEqual([...uuids.slice(10), ...late]);
});

describe("a reader that resumes the change feed", () => {
  test("a reader resumes after the last position that it handled", async () => {
    await createEntries(node, 5);
    const [start] = await createEntries(node, 1, "start");
    const feed = follow();
    await node.replica.modify(start as Uuid, { title: "seen" });
    const [{ position = "" } = {}] = await take(feed, 1);
    await createEntries(node, 3, "missed");
    expect(summaryOf(await take(follow({ after: position }), 3))).toEqual(["missed 0", "missed 1", "missed 2"]);
    await restart(node);
    expect(summaryOf(await take(follow({ after: position }), 3))).toEqual(["missed 0", "missed 1", "missed 2"]);
  });

  test("a reader that stopped in the middle of a transaction receives the rest of it", async () => {
    const feed = follow();
    await createEntries(node, 4);
    const [, { position = "" } = {}] = await take(feed, 2);
    expect(summaryOf(await take(follow({ after: position }), 2))).toEqual(["entry 2", "entry 3"]);
  });

  test("a reader is reset if its position belongs to another database", async () => {
    await createEntries(node, 2);
    const feed = follow();
    await createEntries(node, 1);
    const [{ position = "" } = {}] = await take(feed, 1);
    const [server] = position.split(".");
    const strangers = [
      `${server}.1000`,
      `${server}.-1`,
      `${server}.1.5`,
      `${server}.`,
      `${server}`,
      "77777777-7777-4777-8777-777777777777.1",
      "",
      "nonsense",
    ];
    for (const after of strangers) {
      const [reset] = await take(follow({ after }), 1);
      expect(reset, after).toEqual({ kind: "reset", position });
    }
    const anew = follow({ after: "nonsense" });
    await take(anew, 1);
    await node.replica.create({ title: "after the reset" });
    expect(summaryOf(await take(anew, 1))).toEqual(["after the reset"]);
    // A reader can resume from the position of a reset event.
    expect(summaryOf(await take(follow({ after: position }), 1))).toEqual(["after the reset"]);
  });
});

describe("a reader that was offline", () => {
  /** Returns the position of an up-to-date reader. An entry is then deleted and purged before the reader resumes. */
  const positionBeforePurge = async (): Promise<string> => {
    const [first, second] = await createEntries(node, 2);
    await node.replica.delete(first as Uuid);
    const { position } = open();
    await node.replica.delete(second as Uuid);
    node.clock.micros += 8 * DAY_MICROS;
    expect(await node.replica.purge()).toMatchObject({ entries: 2 });
    return position;
  };

  test("a reader can resume from a feed's start position even if the feed delivered no changes", async () => {
    await createEntries(node, 1);
    const { position } = open();
    expect(open({ after: position }).position).toBe(position);
    await restart(node);
    await createEntries(node, 1, "missed");
    const feed = open({ after: position });
    const [change] = await take(feed[Symbol.asyncIterator](), 1);
    expect(summaryOf([change as Change])).toEqual(["missed 0"]);
    expect(feed.position).toBe(change?.position);
  });

  test("only a reader that missed a purged deletion is reset", async () => {
    const position = await positionBeforePurge();
    const newer = open().position;
    await createEntries(node, 1, "last");
    await restart(node);
    expect(summaryOf(await take(follow({ after: position }), 1))).toEqual(["reset"]);
    expect(summaryOf(await take(follow({ after: newer }), 1))).toEqual(["last 0"]);
  });

  test("a reader is reset if the database comes from a version that did not record purges", async () => {
    const position = await positionBeforePurge();
    await node.replica.close();
    const { storage } = node.options;
    const store = await storage.openStore((await storage.open()) as string);
    await store.commit({ operations: [FORMAT.write(3), PURGED_SEQUENCE.write(undefined)] });
    await store.close();
    await storage.close();
    await restart(node);
    const { position: newest } = open();
    await createEntries(node, 1, "last");
    await restart(node);
    expect(summaryOf(await take(follow({ after: position }), 1))).toEqual(["reset"]);
    expect(summaryOf(await take(follow({ after: newest }), 1))).toEqual(["last 0"]);
  });

  test("a reader is reset if the disk was rolled back past its position, even after many new writes", async () => {
    await createEntries(node, 3);
    const early = open().position;
    const photograph = await photographDisk(node);
    await createEntries(node, 3, "lost");
    const late = open().position;
    node = await goBack(node, photograph);
    await createEntries(node, 5, "other");
    expect(summaryOf(await take(follow({ after: late }), 1))).toEqual(["reset"]);
    expect(summaryOf(await take(follow({ after: early }), 2))).toEqual(["other 0", "other 1"]);
  });

  test("a reader can resume from a position that version 0.1 returned", async () => {
    await createEntries(node, 1);
    const [server, sequence] = open().position.split(".");
    const after = `${server}.${sequence}`;
    await createEntries(node, 1, "missed");
    expect(summaryOf(await take(follow({ after }), 1))).toEqual(["missed 0"]);
  });
});

describe("a refresh", () => {
  test("a refresh resets both waiting and resuming readers", async () => {
    const other = await testNode("b");
    await createEntries(other, 3);
    const [own] = await createEntries(node, 1);
    const feed = follow();
    await node.replica.modify(own as Uuid, { title: "before the refresh" });
    const [{ position = "" } = {}] = await take(feed, 1);
    const waiting = take(feed, 1);
    await refreshFrom(node, other, { discardLocalChanges: true });
    expect(summaryOf(await waiting)).toEqual(["reset"]);
    expect(summaryOf(await take(follow({ after: position }), 1))).toEqual(["reset"]);
    const next = take(feed, 1);
    await node.replica.create({ title: "after the refresh" });
    expect(summaryOf(await next)).toEqual(["after the refresh"]);
    await other.replica.close();
  });
});

describe("the end of a change feed", () => {
  test("aborting the signal ends the change feed, both before it starts and while it is waiting", async () => {
    const waiting = follow().next();
    stop.abort();
    expect(await waiting).toEqual({ done: true, value: undefined });
    expect(await follow().next()).toEqual({ done: true, value: undefined });
  });

  test("the feed can be aborted in the middle of a page", async () => {
    const feed = follow();
    await createEntries(node, 5);
    await take(feed, 2);
    stop.abort();
    expect(await feed.next()).toEqual({ done: true, value: undefined });
  });

  test("the feed ends when the replica closes", async () => {
    const feed = node.replica.changes()[Symbol.asyncIterator]();
    const waiting = feed.next();
    await node.replica.close();
    expect(await waiting).toEqual({ done: true, value: undefined });
    await restart(node);
  });

  test("the feed removes its listeners when the reader stops", async () => {
    const { signal } = stop;
    const added = vi.spyOn(signal, "addEventListener");
    const removed = vi.spyOn(signal, "removeEventListener");
    for (let reader = 0; reader < 5; reader += 1) {
      const changes = node.replica.changes({ signal });
      await createEntries(node, 1);
      for await (const { kind } of changes) {
        expect(kind).toBe("put");
        break;
      }
    }
    expect(added).toHaveBeenCalled();
    expect(removed).toHaveBeenCalledTimes(added.mock.calls.length);
  });
});

test("with follow: false, the feed ends once it has caught up, and its position resumes it", async () => {
  const readBatch = async (after: string) => {
    const [feed, kinds] = [open({ after, follow: false }), [] as string[]];
    for await (const { kind } of feed) kinds.push(kind);
    return { kinds, position: feed.position };
  };
  const start = open().position;
  expect(await readBatch(start)).toEqual({ kinds: [], position: start });
  await node.replica.delete(await node.replica.create({}));
  await node.replica.create({});
  await node.replica.announce();
  const { position } = open();
  expect(await readBatch(start)).toEqual({ kinds: ["delete", "put"], position });
  expect(await readBatch("unknown")).toEqual({ kinds: ["reset"], position });
  expect(() => open({ follow: "no" as never })).toThrow(expect.objectContaining({ code: "invalid_argument" }));
});
