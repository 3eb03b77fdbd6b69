import { Readable } from "node:stream";
import { type AttributeChanges, openReplica } from "@concordat/replica";
import { internalsOf, withEntrySnapshot } from "@concordat/replica/internal";
import { memoryStorage } from "@concordat/storage";
import { expect, it, onTestFinished } from "vitest";
import { type KnownEntry, mayBeOlder, nextVersion } from "./row-version.js";

const kinds = {
  order: { note: { type: "string" }, paid: { merge: "counter" }, tags: { merge: "set" }, labels: { merge: "map" } },
} as const;

it.for<[string, AttributeChanges, AttributeChanges, boolean]>([
  ["a value, and nothing follows", { note: "b" }, {}, true],
  ["a removal, and nothing follows", { note: undefined }, {}, true],
  ["a value, and another attribute is edited", { note: "b" }, { paid: { increment: 1 } }, true],
  ["a value, which is then replaced", { note: "b" }, { note: "c" }, false],
  ["a value, which is then removed", { note: "b" }, { note: undefined }, false],
  ["an increment, and another follows", { paid: { increment: 2 } }, { paid: { increment: 1 } }, true],
  ["an increment, which is repeated", { paid: { increment: 2 } }, { paid: { increment: 2 }, note: "c" }, false],
  ["an element, and another is added", { tags: { add: ["b"] } }, { tags: { add: ["c"] } }, true],
  ["the removal of an element", { tags: { remove: ["a"] } }, {}, true],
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
