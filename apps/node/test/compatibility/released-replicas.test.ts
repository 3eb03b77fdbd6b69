import { rm } from "node:fs/promises";
import type { Uuid } from "@concordat/crdt";
import * as protocol from "@concordat/protocol";
import * as replica from "@concordat/replica";
import * as storage from "@concordat/storage";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type ShownReplica, withOneEntryPerUuid } from "../released/one-entry.js";
import { schemaWith } from "../released/released-schema.js";
import { EARLY_RELEASES, RELEASES } from "../released/releases.js";
import { shownContent } from "../released/shown-content.js";
import { dialBetween } from "../testing/dial-between.js";
import { libraryOf, type ReleasedLibrary, unpackProgram } from "../testing/released-program.js";

type Library = ReleasedLibrary;
const CURRENT: Library = { protocol, replica, storage };

/** The current time for all replicas, which the tests control. */
let nowMicros = 0;
const clock = { ...replica.systemClock, wallMicros: () => nowMicros++ };
const DAY_MICROS = 86_400_000_000;

interface Node {
  readonly name: string;
  readonly library: Library;
  readonly replica: replica.Replica;
}

const open = async (name: string, library: Library, itsClock: replica.Clock = clock): Promise<Node> => {
  const options = {
    storage: library.storage.memoryStorage(),
    clock: itsClock,
    attributes: schemaWith(library.replica.defineMergeKind),
  };
  return { name, library, replica: await library.replica.openReplica(options) };
};

const pull = (consumer: Node, supplier: Node): Promise<replica.PullOutcome> =>
  consumer.replica.pullFrom(dialBetween(consumer, supplier), { connect: async () => dialBetween(consumer, supplier) });

const refresh = async (consumer: Node, supplier: Node): Promise<void> => {
  const origin = `repl://${supplier.name}`;
  const connect = async (): Promise<protocol.Channel> => dialBetween(consumer, supplier);
  consumer.replica.setPartners([{ origin, type: "pull", automaticRefresh: false, connect }]);
  const outcome = await consumer.replica.refresh({ from: origin, discardLocalChanges: true });
  consumer.replica.setPartners([]);
  expect(outcome.kind).toBe("refreshed");
};

/**
 * Pulls in all directions, and checks that all replicas are equal and return everything that the released version
 * returns.
 */
const expectEqual = async (...nodes: readonly Node[]): Promise<void> => {
  for (const _ of nodes)
    for (const consumer of nodes)
      for (const supplier of nodes) if (consumer !== supplier) await pull(consumer, supplier);
  const released = nodes.find(({ library }) => library !== CURRENT) as Node;
  const content = withOneEntryPerUuid((await shownContent(released.replica)) as ShownReplica);
  expect(content).toMatchObject({ problems: [] });
  // Ignore `version` and `modifiedAt`, because the older release treats a removal as the entry's last change until the
  // removal is purged.
  const entries = content.entries.map(({ version: _, modifiedAt: __, ...entry }) => entry);
  for (const node of nodes) {
    const shown = withOneEntryPerUuid((await shownContent(node.replica)) as ShownReplica);
    expect(shown, node.name).toMatchObject({ ...content, entries });
    if (node.library !== CURRENT) continue;
    // An entry version (ETag) read from one replica is valid for a conditional write on the other replica.
    await node.replica.transact(async (transaction) => {
      for (const { uuid, version } of content.entries)
        if (version) expect(await transaction.isAt(uuid as Uuid, version), uuid).toBe(true);
    });
  }
};

describe.each(RELEASES)("replication between release %s and this version", (release) => {
  let program: string;
  let released: Library;

  beforeAll(async () => {
    program = await unpackProgram(release);
    released = await libraryOf(program);
  });

  afterAll(() => rm(program, { recursive: true }));

  it("both replicas converge on an entry that was restored twice while the older replica wrote to it", async () => {
    nowMicros = Date.parse("2026-01-01") * 1_000;
    const [a, between, b] = [await open("a", CURRENT), await open("between", released), await open("b", CURRENT)];
    await refresh(between, a);
    await refresh(b, between);
    for (const node of [a, b]) await node.replica.setHistory({ enabled: true });
    const uuid = await a.replica.create({ class: "note", title: "open", tags: ["admin", "staff"], hits: 10 });
    await pull(between, a);
    await a.replica.transact((transaction) => transaction.delete(uuid), { by: "job" });
    await pull(b, a);
    for (const node of [a, b]) await node.replica.revert({ by: "app job" });
    await a.replica.modify(uuid, { tags: { remove: ["admin"] } });
    await b.replica.modify(uuid, { hits: { increment: 100 } });
    await between.replica.modify(uuid, { title: "paid", hits: { increment: -3 } });
    // All changes replicate through the replica that runs the older release.
    for (let round = 0; round < 5; round += 1)
      for (const node of [a, b]) {
        await pull(between, node);
        await pull(node, between);
      }
    const attributes = { class: "note", title: "paid", tags: ["staff"], hits: 107 };
    for (const { name, library, replica } of [a, between, b]) {
      expect((await replica.verify()).problems, name).toEqual([]);
      expect((await replica.digest()).sha256, name).toEqual((await a.replica.digest()).sha256);
      // The early releases store the same data, but their reads do not merge the two restored copies into one entry
      // with one counter.
      if (library !== CURRENT && EARLY_RELEASES.includes(release)) continue;
      const { entries } = await replica.list();
      expect(entries, name).toEqual([expect.objectContaining({ attributes })]);
      expect((await replica.conflicts()).conflicts, name).toEqual([]);
    }
    for (const { replica } of [a, between, b]) await replica.close();
  });

  it.each(["the release", "this version"])(
    "both versions refresh, write, conflict, delete and purge in the same way in a domain created by %s",
    async (founder) => {
      nowMicros = Date.parse("2026-01-01") * 1_000;
      const [ours, theirs] = founder === "this version" ? [CURRENT, released] : [released, CURRENT];
      const [a, b] = [await open("a", ours), await open("b", theirs)];
      const note = { class: "note" };
      const shared = await a.replica.create({
        ...note,
        title: "shared",
        tags: ["old"],
        settings: { k: 0 },
        hits: 5,
        highest: 1,
      });
      const doomed = await a.replica.create({ class: "person", name: "gone" });
      await refresh(b, a);
      await expectEqual(a, b);

      const twice = "6a1d3f0e-0000-4000-8000-000000000001" as Uuid;
      for (const { name, replica: here } of [a, b]) {
        await here.create({ ...note, title: `created by ${name}` }, { uuid: twice });
        await here.create({ class: "person", name: "same" });
        await here.create({ ...note, member: [doomed] });
        await here.modify(shared, {
          title: `by ${name}`,
          tags: { add: [name], remove: ["old"] },
          settings: { set: { k: name } },
          hits: { increment: 10 },
          highest: name.charCodeAt(0),
          words: `from-${name}`,
        });
      }
      await b.replica.delete(doomed);
      await a.replica.modify(doomed, { note: "changed while it was deleted" });
      await expectEqual(a, b);
      const kinds = (await a.replica.conflicts()).conflicts.map(({ kind }) => kind);
      expect(kinds).toEqual(expect.arrayContaining(["overwrite", "deletion", "unique", "reference"]));
      expect((await b.replica.get(shared))?.attributes).toMatchObject({
        tags: ["a", "b"],
        hits: 25,
        highest: 98,
        words: "from-a from-b",
      });

      // The older replica also lists a conflict because the UUID was created twice. This version does not treat that as
      // a conflict.
      for (const { replica: here } of [b, a]) {
        for (const { id, resolutions } of (await here.conflicts()).conflicts)
          if (resolutions.includes("keep-winner")) await here.resolveConflict(id, { action: "keep-winner" });
        await expectEqual(a, b);
      }
      expect((await a.replica.conflicts()).conflicts).toEqual([]);

      nowMicros += 8 * DAY_MICROS;
      await expectEqual(a, b);
      for (const { replica: here } of [a, b]) expect(await here.purge()).toMatchObject({ kind: "purged" });
      await expectEqual(a, b);
      expect(a.replica.status().totals.tombstones).toBe(0);

      // A new node can be refreshed from the other version.
      const c = await open("c", ours);
      await refresh(c, b);
      await c.replica.modify(shared, { title: "by c" });
      await expectEqual(a, b, c);
      for (const { replica: here } of [a, b, c]) await here.close();
    },
  );

  it("an older replica receives each change exactly once, even if the writer's clock was a year ahead", async () => {
    nowMicros = Date.parse("2026-01-01") * 1_000;
    let aheadMicros = 0;
    const a = await open("a", CURRENT, { ...clock, wallMicros: () => clock.wallMicros() + aheadMicros });
    const b = await open("b", released);
    const note = { class: "note", title: "shared", tags: ["old"], hits: 5 };
    const shared = await a.replica.create(note);
    await refresh(b, a);
    await expectEqual(a, b);
    aheadMicros = 365 * DAY_MICROS;
    await a.replica.modify(shared, {
      title: "of next year",
      tags: { add: ["new"], remove: ["old"] },
      hits: { increment: 2 },
    });
    await expect(pull(b, a)).rejects.toMatchObject({ code: "clock_skew" });
    aheadMicros = 0;
    await a.replica.modify(shared, { hits: { increment: 1 } });
    await pull(b, a);
    await b.replica.modify(shared, { title: "by b", tags: { add: ["old"] }, hits: { increment: 1 } });
    await expectEqual(a, b);
    expect((await a.replica.get(shared))?.attributes).toMatchObject({ title: "by b", tags: ["new", "old"], hits: 9 });
    expect((await a.replica.conflicts()).conflicts).toEqual([]);
    for (const { replica: here } of [a, b]) await here.close();
  });

  it("an older replica can read and increment counters that clients update with running totals", async () => {
    nowMicros = Date.parse("2026-01-01") * 1_000;
    const [a, b, c] = [await open("a", CURRENT), await open("b", released), await open("c", CURRENT)] as const;
    const shared = await a.replica.create({ class: "note", title: "shared", hits: 5 });
    for (const other of [b, c]) await refresh(other, a);
    await a.replica.modify(shared, { hits: { by: "page", step: 1, total: 2 } });
    await expectEqual(a, b);
    await a.replica.modify(shared, { hits: { by: "page", step: 2, total: 3 } });
    await b.replica.modify(shared, { hits: { increment: 10 } });
    await expectEqual(a, b, c);
    expect((await b.replica.get(shared))?.attributes.hits).toBe(18);
    for (const { replica: here } of [a, c]) await here.modify(shared, { hits: { by: "page", step: 3, total: 4 } });
    for (const other of [b, c, a, c]) for (const one of [a, b, c]) if (one !== other) await pull(one, other);
    const hits = [a, b, c].map(async (node) => (await node.replica.get(shared))?.attributes.hits);
    // Early releases count a client's increment twice if two nodes applied it.
    expect(await Promise.all(hits)).toEqual([19, EARLY_RELEASES.includes(release) ? 20 : 19, 19]);
    for (const { replica: here } of [a, b, c]) await here.close();
  });

  it("an older replica handles recreated entries and defaults in the same way as the current version", async () => {
    nowMicros = Date.parse("2026-01-01") * 1_000;
    const [a, b, c] = [await open("a", CURRENT), await open("b", released), await open("c", CURRENT)] as const;
    const [settings, deleted] = [1, 2].map((n) => `6a1d3f0e-0000-4000-8000-00000000000${n}` as Uuid) as [Uuid, Uuid];
    const meet = async (...nodes: readonly Node[]): Promise<void> => {
      for (const _ of nodes)
        for (const consumer of nodes)
          for (const supplier of nodes) if (consumer !== supplier) await pull(consumer, supplier);
      const digests = await Promise.all(nodes.map((node) => node.replica.digest()));
      for (const digest of digests) expect(digest).toEqual(digests[0]);
      for (const { replica: here } of nodes) expect((await here.verify()).problems).toEqual([]);
    };
    await a.replica.create({ class: "note", title: "deleted", hits: 9 }, { uuid: deleted });
    for (const other of [b, c]) await refresh(other, a);

    const defaults = { class: "note", title: "light", tags: ["x"], settings: { k: 1 }, hits: 3, words: "one" };
    await a.replica.create(defaults, { uuid: settings, defaults: true });
    await meet(a, b);
    await b.replica.modify(settings, { title: "dark", tags: { remove: ["x"] }, hits: { increment: 1 } });
    await c.replica.create(defaults, { uuid: settings, defaults: true });
    await b.replica.delete(deleted);
    await meet(a, b, c);
    expect((await c.replica.get(settings))?.attributes).toMatchObject({ title: "dark", hits: 4 });
    expect((await c.replica.get(settings))?.attributes).not.toHaveProperty("tags");
    expect((await b.replica.get(settings))?.attributes).toMatchObject({ title: "dark" });

    for (const { replica: here } of [a, c])
      await here.create({ class: "note", title: "back", hits: 5 }, { uuid: deleted, again: true });
    await meet(a, b, c);
    for (const { replica: here } of [a, c])
      expect((await here.get(deleted))?.attributes).toMatchObject({ title: "back", hits: 5 });
    nowMicros += 8 * DAY_MICROS;
    await meet(a, b, c);
    for (const { replica: here } of [a, b, c]) await here.purge();
    // Leave out the first two releases, which keep the recreated entry under a separate conflict UUID.
    await meet(...(RELEASES.indexOf(release) >= 2 ? [a, b, c] : [a, c]));
    expect((await a.replica.get(deleted))?.attributes).toMatchObject({ title: "back", hits: 5 });
    for (const { replica: here } of [a, b, c]) await here.close();
  });
});
