import type { Uuid } from "@concordat/crdt";
import type { Channel, Message } from "@concordat/protocol";
import { faultyStorage, memoryStorage } from "@concordat/storage";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { outcomeOf } from "../api/failed-outcome.js";
import { settled } from "../testing/event-loop.js";
import { Gate } from "../testing/gate.js";
import { gatedCommits } from "../testing/gated-commits.js";
import {
  closeAll,
  createEntries,
  dial,
  expectConverged,
  expectSound,
  refreshFrom,
  restart,
  type TestNode,
  testNode,
} from "../testing/test-topology.js";
import { cutAfter, held, observed } from "../testing/wire.js";

const ENTRIES = 9;
const CHUNK = 2;
/** The stream has Hello, Begin, five chunks and End. */
const FRAMES = 8;

let a: TestNode;
let b: TestNode;
/** The number of entries that B has received in all attempts. */
let transferred: number;

beforeEach(async () => {
  a = await testNode("a", { chunk: { entriesMax: CHUNK, bytesMax: 1 << 20 } });
  b = await testNode("b");
  await createEntries(a, ENTRIES);
  transferred = 0;
});

afterEach(async () => {
  await expectSound([a, b]);
  await closeAll([a, b]);
});

const count = (message: Message): void => {
  if (message.type === "chunk") transferred += message.records.length;
};

const counted = (): Channel => observed(dial(b, a), count);

const refreshCutAfter = async (frames: number): Promise<void> => {
  await expect(refreshFrom(b, a, { over: cutAfter(counted(), frames) })).rejects.toMatchObject({
    code: "connection_lost",
  });
};

const databases = async ({ options }: TestNode): Promise<number> => (await options.storage.names()).length;

describe("an interrupted refresh resumes where it stopped", () => {
  for (let frames = 2; frames < FRAMES; frames += 1) {
    test(`a refresh resumes after an interruption at frame ${frames}`, async () => {
      const before = await b.replica.digest();
      await refreshCutAfter(frames);
      expect(await b.replica.digest()).toEqual(before);
      expect(b.replica.status().refresh).toBeUndefined();
      expect(await refreshFrom(b, a, { over: counted() })).toMatchObject({ kind: "refreshed", entries: ENTRIES });
      expect(transferred).toBeLessThanOrEqual(ENTRIES + CHUNK);
      await expectConverged([a, b]);
    });
  }

  test("a refresh completes even if every attempt but the last is interrupted", async () => {
    for (let cuts = 0; cuts < 4; cuts += 1) await refreshCutAfter(4);
    await refreshFrom(b, a, { over: counted() });
    expect(transferred).toBeLessThanOrEqual(ENTRIES + 4 * CHUNK);
    await expectConverged([a, b]);
  });

  test("a refresh keeps the chunks that were waiting for the disk when the connection broke", async () => {
    const [storage, disk] = [gatedCommits(b.options.storage), new Gate()];
    await restart(b, { storage });
    storage.holdCommit(disk, 0);
    const interrupted = refreshCutAfter(6);
    await disk.reached;
    await settled();
    disk.open();
    await interrupted;
    await refreshFrom(b, a, { over: counted() });
    expect(transferred).toBe(ENTRIES + CHUNK);
    await expectConverged([a, b]);
  });

  test("the progress of a resumed refresh includes the earlier attempts", async () => {
    await refreshCutAfter(6);
    const reported: string[] = [];
    await refreshFrom(b, a, {
      onProgress: ({ entries, entriesEstimate }) => reported.push(`${entries} of ${entriesEstimate}`),
    });
    expect(reported).toEqual(["8 of 9", "9 of 9"]);
  });

  test("a resumed refresh includes the supplier's later changes and deletions", async () => {
    await refreshCutAfter(6);
    const { entries } = await a.replica.list();
    const [deleted, changed] = entries;
    if (!deleted || !changed) throw new Error("a has entries");
    await a.replica.delete(deleted.uuid);
    await a.replica.modify(changed.uuid, { title: "changed" });
    await createEntries(a, 2, "new");
    await refreshFrom(b, a);
    await expectConverged([a, b]);
  });

  test("a resumed refresh accepts changes from a server that was unknown to the supplier when the copy began", async () => {
    await refreshCutAfter(5);
    const c = await testNode("c");
    await refreshFrom(c, a);
    await createEntries(c, 3, "c's");
    await outcomeOf(a.replica.pullFrom(dial(a, c)));
    await refreshFrom(b, a);
    await expectConverged([a, b, c]);
    await c.replica.close();
  });

  test("a refresh resumes after both nodes restart", async () => {
    await refreshCutAfter(6);
    await restart(b);
    await restart(a);
    await refreshFrom(b, a, { over: counted() });
    expect(transferred).toBeLessThanOrEqual(ENTRIES + CHUNK);
    await expectConverged([a, b]);
  });
});

test("a partial copy from one supplier is deleted when the node refreshes from another", async () => {
  await refreshCutAfter(6);
  expect(await databases(b)).toBe(2);
  const c = await testNode("c");
  await createEntries(c, 1, "c's");
  await refreshFrom(b, c);
  // B now has two databases: the copy from C, and its own previous database.
  expect(await databases(b)).toBe(2);
  await expectConverged([b, c]);
  await c.replica.close();
});

test("an interruption before the first chunk does not block the next refresh", async () => {
  for (const frames of [1, 2, 1, 2]) await refreshCutAfter(frames);
  expect(await databases(b)).toBeLessThanOrEqual(2);
  await refreshFrom(b, a);
  await expectConverged([a, b]);
});

describe("cancelling a refresh", () => {
  test("an aborted refresh changes nothing, and the next refresh continues where it stopped", async () => {
    const before = await b.replica.digest();
    const cancel = new AbortController();
    const gate = new Gate();
    const over = held(counted(), ({ type }) => (type === "end" ? gate.pass() : undefined));
    const refreshing = refreshFrom(b, a, { over, signal: cancel.signal });
    await gate.reached;
    cancel.abort();
    gate.open();
    await expect(refreshing).rejects.toMatchObject({ code: "closed" });
    expect(await b.replica.digest()).toEqual(before);
    await refreshFrom(b, a, { over: counted() });
    expect(transferred).toBeLessThanOrEqual(ENTRIES + CHUNK);
    await expectConverged([a, b]);
  });

  test("aborting a refresh while it builds indexes changes nothing", async () => {
    const cancel = new AbortController();
    let commits = 0;
    const storage = faultyStorage(memoryStorage(), ({ operation }) => {
      if (operation === "commit") commits += 1;
      // There are five commits for the chunks, and one for the index.
      if (commits === 6) cancel.abort();
      return undefined;
    });
    await closeAll([b]);
    b = await testNode("b", { storage, attributes: { title: { index: true } } });
    const before = await b.replica.digest();
    commits = 0;
    await expect(refreshFrom(b, a, { signal: cancel.signal })).rejects.toMatchObject({ code: "closed" });
    expect(commits).toBe(6);
    expect(await b.replica.digest()).toEqual(before);
    await refreshFrom(b, a);
    await expectConverged([a, b]);
  });

  test("aborting a refresh before it starts changes nothing", async () => {
    await expect(refreshFrom(b, a, { signal: AbortSignal.abort() })).rejects.toMatchObject({ code: "closed" });
    await refreshFrom(b, a);
    await expectConverged([a, b]);
  });

  test("close waits until the refresh has stopped, and the refresh resumes after a restart", async () => {
    const gate = new Gate();
    const over = held(counted(), ({ type }) => (type === "end" ? gate.pass() : undefined));
    const refreshing = refreshFrom(b, a, { over }).catch((error: unknown) => error);
    await gate.reached;
    let closed = false;
    const closing = b.replica.close().then(() => {
      closed = true;
    });
    await settled();
    expect(closed).toBe(false);
    gate.open();
    await closing;
    expect(await refreshing).toMatchObject({ code: "closed" });
    await restart(b);
    await refreshFrom(b, a, { over: counted() });
    expect(transferred).toBeLessThanOrEqual(ENTRIES + CHUNK);
    await expectConverged([a, b]);
  });

  test("aborting a refresh that is waiting for a connection stops it immediately", async () => {
    const options = { origin: "repl://a", type: "pull", automaticRefresh: false } as const;
    b.replica.setPartners([{ ...options, connect: () => new Promise<Channel>(() => undefined) }]);
    const refreshing = b.replica.refresh().catch((error: unknown) => error);
    await b.replica.close();
    expect(await refreshing).toMatchObject({ code: "closed" });
    await restart(b);
  });

  test("a cancelled refresh closes a connection that opens later", async () => {
    const options = { origin: "repl://a", type: "pull", automaticRefresh: false } as const;
    const gate = new Gate();
    const late = dial(b, a);
    const connect = async (): Promise<Channel> => {
      await gate.pass();
      return late;
    };
    b.replica.setPartners([{ ...options, connect }]);
    await gate.reached;
    b.replica.setPartners([]);
    gate.open();
    await expect(late.receive().then(() => late.receive())).rejects.toMatchObject({ code: "closed" });
  });
});

test("resuming a refresh whose copy is already complete indexes the supplier's later changes", async () => {
  const attributes = { title: { index: true } };
  await closeAll([a, b]);
  a = await testNode("a", { attributes });
  b = await testNode("b", { attributes });
  const [uuid] = (await createEntries(a, ENTRIES)) as [Uuid];
  let late: Promise<unknown> | undefined;
  const onProgress = ({ entries }: { readonly entries: number }): void => {
    if (entries === ENTRIES) late ??= b.replica.create({ title: "late" });
  };
  expect(await refreshFrom(b, a, { onProgress })).toMatchObject({ kind: "would-discard", entries: 1 });
  await late;
  await a.replica.modify(uuid, { title: "changed" });
  expect(await refreshFrom(b, a, { discardLocalChanges: true })).toMatchObject({ kind: "refreshed" });
  expect((await b.replica.find({ attribute: "title", value: "changed" })).entries).toMatchObject([{ uuid }]);
  expect((await b.replica.find({ attribute: "title", value: "entry 0" })).entries).toEqual([]);
  await expectConverged([a, b]);
});
