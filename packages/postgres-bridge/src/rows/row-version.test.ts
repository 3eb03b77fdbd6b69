import { Readable } from "node:stream";
import { type AttributeChanges, openReplica, REMOVE } from "@concordat/replica";
import { internalsOf, withEntrySnapshot } from "@concordat/replica/internal";
import { memoryStorage } from "@concordat/storage";
import { expect, it, onTestFinished } from "vitest";
import { type KnownEntry, mayBeOlder, nextVersion } from "./row-version.js";

const kinds = {
  order: { note: { type: "string" }, paid: { merge: "counter" }, tags: { merge: "set" }, labels: { merge: "map" } },
} as const;

const total = (by: string, step: number, sum: number): AttributeChanges => ({ paid: { by, step, total: sum } });

it.for<[string, AttributeChanges, AttributeChanges, boolean]>([
  ["a value, and nothing follows", { note: "b" }, {}, true],
  ["a removal, and nothing follows", { note: REMOVE }, {}, true],
  ["a value, and another attribute is edited", { note: "b" }, { paid: { increment: 1 } }, true],
  ["a value, which is then replaced", { note: "b" }, { note: "c" }, false],
  ["a value, which is then removed", { note: "b" }, { note: REMOVE }, false],
  ["an increment, and another follows", { paid: { increment: 2 } }, { paid: { increment: 1 } }, true],
  ["an increment, which is repeated", { paid: { increment: 2 } }, { paid: { increment: 2 }, note: "c" }, false],
  ["an element, and another is added", { tags: { add: ["b"] } }, { tags: { add: ["c"] } }, true],
  ["the removal of an element", { tags: { remove: ["a"] } }, {}, true],
  ["an element, and another is removed", { tags: { add: ["b"] } }, { tags: { remove: ["a"] } }, true],
  ["an element, which returns with another", { tags: { add: ["b"] } }, { tags: { add: ["b", "c"] } }, false],
  ["a removal, and another element is added", { tags: { remove: ["a"] } }, { tags: { add: ["c"] } }, true],
  ["a key, which is then replaced", { labels: { set: { b: 1 } } }, { labels: { set: { b: 2, c: 1 } } }, false],
  ["a key's value, and another key is set", { labels: { set: { a: 2 } } }, { labels: { set: { c: 1 } } }, true],
  ["a client's total, and a later total follows", total("till", 1, 5), total("till", 2, 7), false],
  ["a client's total, and another client counts", total("till", 1, 5), total("phone", 1, 7), true],
  ["a client's total, and only an earlier total returns", total("till", 2, 5), total("till", 1, 7), true],
  ["an increment, and a client counts", { paid: { increment: 2 } }, total("till", 1, 7), true],
  ["an assignment, and a client counts", { paid: 9 }, total("till", 1, 7), true],
  ["a key, and another is set", { labels: { set: { b: 1 } } }, { labels: { set: { c: 1 } } }, true],
])("judges an entry after a restore has lost %s", async ([, lost, later, isOlder]) => {
  const db = await openReplica({ storage: memoryStorage(), kinds });
  onTestFinished(() => db.close());
  const uuid = await db.kinds.order.create({ note: "a", paid: 1, tags: ["a"], labels: { a: 1 } });
  const read = async () =>
    (await withEntrySnapshot(internalsOf(db).queries, (snapshot) => snapshot.read([uuid])))[0] as KnownEntry;
  const nowMicros = 1_000 * Date.now();
  const backup = await Readable.from(db.backup()).toArray();
  await db.modify(uuid, lost);
  const version = nextVersion(await read(), undefined, nowMicros);
  await db.modify(uuid, later);
  expect(mayBeOlder(await read(), version, nowMicros)).toBe(false);

  await db.restore({ backup: Readable.from(backup), discardLocalChanges: true });
  await db.modify(uuid, later);
  expect(mayBeOlder(await read(), version, nowMicros)).toBe(isOlder);
});

it("follows a counter once its client's total has returned", async () => {
  const db = await openReplica({ storage: memoryStorage(), kinds });
  onTestFinished(() => db.close());
  const uuid = await db.kinds.order.create({ paid: 1 });
  const read = async () =>
    (await withEntrySnapshot(internalsOf(db).queries, (snapshot) => snapshot.read([uuid])))[0] as KnownEntry;
  const nowMicros = 1_000 * Date.now();
  await db.modify(uuid, total("till", 1, 2));
  const backup = await Readable.from(db.backup()).toArray();
  await db.modify(uuid, total("till", 2, 5));
  const version = nextVersion(await read(), undefined, nowMicros);

  await db.restore({ backup: Readable.from(backup), discardLocalChanges: true });
  await db.modify(uuid, { paid: { increment: 100 } });
  expect(mayBeOlder(await read(), version, nowMicros)).toBe(true);
  await db.modify(uuid, total("till", 2, 5));
  expect(mayBeOlder(await read(), version, nowMicros)).toBe(false);
});
