import type { Uuid } from "@concordat/crdt";
import { DEFAULT_LIMITS } from "@concordat/protocol";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { type AttributeChanges, REMOVE } from "../index.js";
import { backupOf, inPieces } from "../testing/backups.js";
import {
  closeAll,
  createEntries,
  dial,
  expectConverged,
  expectSound,
  heal,
  pullOnce,
  refreshFrom,
  type TestNode,
  testNode,
  topology,
} from "../testing/test-topology.js";
import { withoutFeatures } from "../testing/wire.js";

const DAY_MS = 86_400_000;
/** The limits are small, so that a few values fill an entry. */
const LIMITS = { ...DEFAULT_LIMITS, entryBytesMax: 2_000 };
const OPTIONS = { limits: LIMITS };

let a: TestNode;
let b: TestNode;
let entry: Uuid;
let other: Uuid;

beforeEach(async () => {
  [a, b] = (await topology(["a", "b"], OPTIONS)) as [TestNode, TestNode];
  [entry, other] = (await createEntries(a, 2)) as [Uuid, Uuid];
  await heal([a, b]);
});

afterEach(async () => {
  await expectSound([a, b]);
  await closeAll([a, b]);
});

const text = (name: string, length = 500): string => name.padEnd(length, "-");

/** Returns three elements or keys that only this node writes. */
const names = ({ name }: TestNode): string[] => [1, 2, 3].map((number) => text(`${name}${number}`));

/**
 * Changes that are within the size limit for writes on each of two nodes, but exceed the limit when they are merged.
 */
const FILLING: Readonly<Record<string, (node: TestNode) => AttributeChanges>> = {
  "a set": (node) => ({ tags: { add: names(node) } }),
  "a map": (node) => ({ settings: { set: Object.fromEntries(names(node).map((name) => [name, name.slice(0, 9)])) } }),
  "one text": ({ name }) => ({ text: text(name, 1_500) }),
  "several attributes": (node) => Object.fromEntries(names(node).map((name) => [name.slice(0, 9), name])),
};

const fill = async (filling: (node: TestNode) => AttributeChanges, nodes = [a, b]): Promise<void> => {
  for (const node of nodes) await node.replica.modify(entry, filling(node));
  await heal([a, b]);
  await expectConverged([a, b]);
  expect(a.replica.status().totals.recordBytes).toBeGreaterThan(LIMITS.entryBytesMax);
};

describe.each(Object.entries(FILLING))("an entry that merging makes too large by %s", (_, filling) => {
  beforeEach(() => fill(filling));

  test("an oversized merged entry can be modified, shrunk and deleted", async () => {
    const { attributes } = (await a.replica.get(entry)) ?? { attributes: {} };
    await a.replica.modify(entry, { title: "another title" });
    await b.replica.modify(entry, { hits: { increment: 1 }, tags: { add: ["small"] } });
    await heal([a, b]);
    expect((await a.replica.get(entry))?.attributes).toMatchObject({ title: "another title", hits: 1 });
    const [name] = Object.keys(attributes).filter((each) => each !== "title");
    await a.replica.modify(entry, { [name as string]: REMOVE });
    await a.replica.delete(entry);
    await heal([a, b]);
    await expectConverged([a, b]);
    expect((await b.replica.lookup(entry)).kind).toBe("tombstone");
  });

  test("an oversized merged entry cannot be made larger", async () => {
    const more = a.replica.modify(entry, { more: text("more") });
    await expect(more).rejects.toMatchObject({ code: "entry_too_large" });
  });

  test.each([
    ["Concordat", false],
    ["only the core protocol", true],
  ])("an oversized merged entry replicates to a third node through a new node that runs %s", async (_peer, isCore) => {
    const [c, d] = [await testNode("c", OPTIONS), await testNode("d", OPTIONS)];
    const line = (consumer: TestNode, supplier: TestNode) =>
      isCore ? withoutFeatures(dial(consumer, supplier)) : dial(consumer, supplier);
    expect(await refreshFrom(c, a, { over: line(c, a) })).toMatchObject({ kind: "refreshed", entries: 2 });
    expect(await refreshFrom(d, c, { over: line(d, c) })).toMatchObject({ kind: "refreshed", entries: 2 });
    await c.replica.pullFrom(line(c, a));
    await d.replica.pullFrom(line(d, c));
    await expectConverged([a, b, c, d]);
    await closeAll([c, d]);
  });

  test("an oversized merged entry survives a backup and restore", async () => {
    const backup = await backupOf(a);
    const digest = await a.replica.digest();
    await a.replica.delete(entry);
    await a.replica.restore({ backup: inPieces(backup), discardLocalChanges: true });
    expect(await a.replica.digest()).toEqual(digest);
  });
});

test("a peer without features receives an oversized entry that was written before its supplier's last purge", async () => {
  await fill(FILLING["a set"] as (node: TestNode) => AttributeChanges);
  const mark = await b.replica.create({ title: "gone" });
  await heal([a, b]);
  await b.replica.delete(mark);
  await a.replica.delete(other);
  await heal([a, b]);
  for (const { clock } of [a, b]) clock.advance(8 * DAY_MS);
  // A node purges only after it has compared its clock with its partners' clocks.
  await heal([a, b]);
  for (const { replica } of [a, b]) await replica.purge();
  expect(a.replica.status().totals.tombstones).toBe(0);
  const c = await testNode("c", OPTIONS);
  c.clock.micros = a.clock.micros;
  await refreshFrom(c, a, { over: withoutFeatures(dial(c, a)) });
  await expectConverged([a, b, c]);
  await closeAll([c]);
});

test("a multi-part entry is never partially visible after an interrupted pull, and the next pull completes it", async () => {
  const c = await testNode("c", OPTIONS);
  await refreshFrom(c, a);
  await a.replica.modify(entry, { tags: { add: names(a) } });
  await b.replica.modify(entry, { text: text("b", 1_500) });
  await pullOnce(a, b);
  const shown = async (): Promise<string[]> => Object.keys((await c.replica.get(entry))?.attributes ?? {});
  // The stream consists of Hello, Begin, two chunks and End.
  for (let frames = 2; frames < 5; frames += 1) {
    expect(await pullOnce(c, a, { afterFrames: frames })).toBe("cut");
    expect(await shown()).toEqual(["title"]);
  }
  await pullOnce(c, a);
  expect(await shown()).toEqual(["tags", "text", "title"]);
  await pullOnce(b, a);
  await expectConverged([a, b, c]);
  await closeAll([c]);
});

test("an interrupted refresh resumes from any point, and stores each multi-part entry once", async () => {
  for (const uuid of [entry, other]) {
    await a.replica.modify(uuid, { tags: { add: names(a) } });
    await b.replica.modify(uuid, { tags: { add: [text("b")] } });
  }
  await heal([a, b]);
  let isCut = true;
  for (let frames = 2; isCut; frames += 1) {
    const c = await testNode("c", OPTIONS);
    isCut = await refreshFrom(c, a, { over: dial(c, a, { afterFrames: frames }) }).then(
      () => false,
      () => true,
    );
    if (isCut) await refreshFrom(c, a);
    await expectConverged([a, c]);
    await closeAll([c]);
  }
});

describe("the tombstones of removed values", () => {
  test("removed values do not count towards the size limit of a write", async () => {
    for (let number = 0; number < 12; number += 1) {
      await a.replica.modify(entry, { tags: { add: [text(`${number}`)] } });
      await a.replica.modify(entry, { tags: { remove: [text(`${number}`)] } });
    }
    await heal([a, b]);
    await expectConverged([a, b]);
  });

  test("writes to an entry that is filled with tombstones are rejected with an explanation until the next purge", async () => {
    const write = async (): Promise<void> => {
      for (let number = 0; number < 200; number += 1) {
        await a.replica.modify(entry, { tags: { add: [text(`${number}`)] } });
        await a.replica.modify(entry, { tags: { remove: [text(`${number}`)] } });
      }
    };
    await expect(write()).rejects.toMatchObject({
      code: "entry_too_large",
      message: expect.stringMatching(/Removed values.*purge.*changelog_max_age/),
    });
    a.clock.advance(8 * DAY_MS);
    expect(await a.replica.purge()).toMatchObject({ kind: "purged" });
    await a.replica.modify(entry, { tags: { add: [text("again")] } });
  });
});

test("a value that is too large for a peer without features does not block other entries, and replicates once it shrinks", async () => {
  const c = await testNode("c", { limits: { ...DEFAULT_LIMITS, entryBytesMax: 1_000 } });
  await refreshFrom(c, a, { over: withoutFeatures(dial(c, a)) });
  await a.replica.modify(entry, { text: text("large", 1_500) });
  for (let round = 0; round < 2; round += 1) {
    const late = await a.replica.create({ title: "late" });
    await expect(c.replica.pullFrom(withoutFeatures(dial(c, a)))).rejects.toMatchObject({
      code: "peer_error",
      message: expect.stringContaining(entry),
    });
    expect(await c.replica.get(late)).toMatchObject({ attributes: { title: "late" } });
  }
  await a.replica.modify(entry, { text: text("small") });
  await c.replica.pullFrom(withoutFeatures(dial(c, a)));
  await pullOnce(a, c);
  await heal([a, b]);
  await c.replica.pullFrom(withoutFeatures(dial(c, a)));
  await expectConverged([a, b, c]);
  await closeAll([c]);
});

test("an entry that exceeds a node's size limit does not block other entries, and a refresh eventually fixes it", async () => {
  const c = await testNode("c", OPTIONS);
  await refreshFrom(c, a);
  const nodes = [a, b, c];
  for (const { name, replica } of nodes) {
    for (let number = 0; number < 55; number += 1) {
      await replica.modify(entry, { tags: { add: [text(`${name}${number}`)] } });
      await replica.modify(entry, { tags: { remove: [text(`${name}${number}`)] } });
    }
  }
  await pullOnce(a, b);
  const late = await c.replica.create({ title: "late" });
  for (let round = 0; round < 2; round += 1)
    await expect(pullOnce(a, c)).rejects.toMatchObject({
      code: "entry_too_large",
      message: expect.stringContaining(entry),
    });
  expect(await a.replica.get(late)).toMatchObject({ attributes: { title: "late" } });
  // The node relays the changes that it has received, even though its version vector covers none of them.
  await pullOnce(b, a);
  expect(await b.replica.get(late)).toMatchObject({ attributes: { title: "late" } });
  // After the purge, one node has missed deletions, as if it had been offline for a long time.
  for (const { clock } of nodes) clock.advance(8 * DAY_MS);
  await heal([a, b]);
  for (const { replica } of [a, b]) await replica.purge();
  await refreshFrom(c, a, { discardLocalChanges: true });
  await heal(nodes);
  await expectConverged(nodes);
  await closeAll([c]);
});
