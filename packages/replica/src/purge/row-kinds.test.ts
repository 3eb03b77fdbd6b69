import type { Uuid } from "@concordat/crdt";
import type { Storage } from "@concordat/storage";
import { expect, test } from "vitest";
import type { Schema } from "../api/schema.js";
import { SPACES } from "../database/key-space.js";
import { goBack, photographDisk } from "../testing/disks.js";
import {
  closeAll,
  expectSound,
  heal,
  pullOnce,
  refreshFrom,
  restart,
  type TestNode,
  testNode,
} from "../testing/test-topology.js";

const DAY_MS = 86_400_000;

/**
 * For each key space (see `database/key-space.ts`), the mechanism that removes its rows, and the number of rows that
 * may remain fourteen months after a busy replica has lost its partners.
 */
const ROW_KINDS: Readonly<Record<string, { readonly goesWith: string; readonly leftMax: number }>> = {
  A: { goesWith: "nothing: a file with checksums has one row, and one more for every 64 servers", leftMax: 2 },
  a: {
    goesWith: "newer ones, beyond a thousand",
    leftMax: 3,
  },
  b: { goesWith: "the entry that refers", leftMax: 0 },
  c: { goesWith: "age; the newest of the old ones stays", leftMax: 2 },
  d: { goesWith: "the entry that had the uuid", leftMax: 0 },
  e: { goesWith: "the purge of the deleted entry", leftMax: 0 },
  f: { goesWith: "the entry, or its next change", leftMax: 0 },
  h: { goesWith: "age; who founded the domain remembers it", leftMax: 4 },
  i: { goesWith: "the entries that show the value", leftMax: 0 },
  j: { goesWith: "the entry that shows the value", leftMax: 0 },
  k: { goesWith: "a fork; there is one for each server that ever supplied", leftMax: 4 },
  m: { goesWith: "nothing: there is one for each name, and here two of at most 256 traces", leftMax: 19 },
  n: { goesWith: "the entry with the counter", leftMax: 0 },
  o: { goesWith: "the entry that shows the value", leftMax: 0 },
  p: { goesWith: "the purge that it is for", leftMax: 0 },
  q: { goesWith: "the next change of a value, or the deletion of the entry", leftMax: 0 },
  r: { goesWith: "nothing: there is one for each server that ever wrote", leftMax: 4 },
  s: { goesWith: "the next write after a month without searches", leftMax: 0 },
  t: { goesWith: "the later creations of the uuid", leftMax: 0 },
  u: { goesWith: "the entries that claim the value", leftMax: 0 },
  v: { goesWith: "the entry that the schema does not accept", leftMax: 0 },
  w: { goesWith: "nothing: there is one for each history that was withdrawn", leftMax: 1 },
  x: { goesWith: "the entry with the conflict, or its settlement", leftMax: 0 },
  y: { goesWith: "the entries that claim the value", leftMax: 0 },
};

const TWICE = "0b1c2d3e-0000-4000-8000-00000000000a" as Uuid;
const DELETED_ONCE = "0b1c2d3e-0000-4000-8000-00000000000b" as Uuid;

const HELD: Schema = {
  name: { unique: true },
  state: { index: true, ordered: true },
  owner: { reference: true },
  mail: { required: true },
  hits: { merge: "counter" },
};
const FREE: Schema = { hits: { merge: "counter" } };

/** Counts the rows in each key space on the disk of a stopped node. */
const countRows = async (storage: Storage): Promise<Record<string, number>> => {
  const store = await storage.openStore((await storage.open()) ?? "");
  const snapshot = await store.snapshot();
  const { rows } = await snapshot.scan({ from: new Uint8Array(0) }, { rowsMax: 1_000_000, bytesMax: 1 << 28 });
  await store.close();
  await storage.close();
  const counts: Record<string, number> = {};
  for (const { key } of rows) {
    const letter = String.fromCharCode(key[0] as number);
    counts[letter] = (counts[letter] ?? 0) + 1;
  }
  return counts;
};

const countsOf = async (node: TestNode): Promise<Record<string, number>> => {
  await node.replica.close();
  const counts = await countRows(node.options.storage);
  await restart(node);
  return counts;
};

const fill = async (a: TestNode, b: TestNode): Promise<void> => {
  await a.replica.create({ name: "gone", mail: "g@x" }, { uuid: DELETED_ONCE });
  await a.replica.delete(DELETED_ONCE);
  b.clock.advance(1_000);
  await b.replica.create({ name: "there", mail: "t@x" }, { uuid: DELETED_ONCE });
  await heal([a, b]);
  for (const { clock } of [a, b]) clock.advance(8 * DAY_MS);
  for (const { replica } of [a, b]) await replica.purge();
  for (const { replica } of [a, b]) await replica.create({ name: "twice", mail: "t@x" }, { uuid: TWICE });
  await a.replica.transact(async (transaction) => {
    const owner = await transaction.create({ name: "owner", mail: "o@x" });
    for (let count = 0; count < 40; count += 1)
      await transaction.create({ name: `n${count}`, mail: "n@x", state: "new", owner, hits: 1 });
  });
  await b.replica.create({ name: "n1", note: "claims the same name, and has no mail" });
  await heal([a, b]);
  await heal([a, b]);
  for (const uuid of await uuidsOf(a)) await a.replica.modify(uuid, { hits: { increment: 1 }, title: "by a" });
  for (const uuid of await uuidsOf(b)) await b.replica.modify(uuid, { title: "by b" });
  await heal([a, b]);
};

const uuidsOf = async ({ replica }: TestNode): Promise<Uuid[]> => {
  const uuids: Uuid[] = [];
  for await (const { uuid } of replica.entries()) uuids.push(uuid);
  return uuids;
};

test("the rows of every key space are eventually removed or bounded in number", async () => {
  expect(Object.keys(ROW_KINDS).sort()).toEqual(
    Object.values(SPACES)
      .map(({ byte }) => String.fromCharCode(byte))
      .sort(),
  );

  let a = await testNode("a", { attributes: HELD });
  const b = await testNode("b", { attributes: FREE });
  await refreshFrom(b, a);
  await fill(a, b);
  const photograph = await photographDisk(a);
  for (const { clock } of [a, b]) clock.advance(1_000);
  await a.replica.create({ name: "forgotten", mail: "f@x" });
  await pullOnce(b, a);
  a = await goBack(a, photograph);
  await a.replica.create({ name: "again", mail: "a@x" });
  await pullOnce(a, b);
  await heal([a, b]);
  await heal([a, b]);
  // Other entries violate the schema too, so some invalid rows remain when this entry is gone.
  const gone = (await a.replica.find({ attribute: "state", value: "new" })).entries[0]?.uuid as Uuid;
  const [counted, ...others] = (await uuidsOf(a)).filter((uuid) => uuid !== gone) as [Uuid, ...Uuid[]];
  await a.replica.modify(counted, { hits: { increment: 1 }, size: 1 });
  await a.replica.modify(counted, { size: 1 });
  await a.replica.delete(gone);

  const full = await countsOf(a);
  // The memory storage has no checksums, and therefore no spare rows. So few entries get no text index.
  expect(["A", "s", ...Object.keys(full)].sort()).toEqual(Object.keys(ROW_KINDS).sort());

  for (const uuid of [counted, ...others]) await a.replica.delete(uuid);
  for (const days of [30, 30, 365]) {
    a.clock.advance(days * DAY_MS);
    await a.replica.purge();
  }
  const left = await countsOf(a);
  for (const [letter, { goesWith, leftMax }] of Object.entries(ROW_KINDS))
    expect(left[letter] ?? 0, `${letter} goes with ${goesWith}`).toBeLessThanOrEqual(leftMax);
  await expectSound([a]);
  await closeAll([a, b]);
});
