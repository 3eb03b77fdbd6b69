// Tests that a page with validators writes, validates and retries only the parts that its user has changed.
import type { Client } from "@concordat/client";
import type { KindReplica, Kinds } from "@concordat/replica";
import * as v from "valibot";
import { expect, test } from "vitest";
import { KINDS } from "../testing/board-kinds.js";
import { oneDevice } from "../testing/one-device.js";

const cents = v.pipe(v.number(), v.transform(Math.round));
const offer = v.object({ label: v.string(), size: v.optional(v.number()), price: cents });

/** Opens a node and a page with one further attribute, `value`, and stores `first` in it. */
const open = async (onNode: object, first: unknown, onPage = onNode) => {
  const kindsWith = (value: object) => ({ ...KINDS, task: { ...KINDS.task, value } });
  const { device, id, node } = await oneDevice(1, { replica: { kinds: kindsWith(onNode) } });
  const db = (await device.openTab({ kinds: kindsWith(onPage) })) as unknown as Client<typeof KINDS>;
  const write = ({ kinds }: { kinds: { task: Pick<typeof db.kinds.task, "modify"> } }, value: unknown) =>
    kinds.task.modify(id, { value } as never);
  const synced = async () => {
    await db.sync();
    return (await (node.db as unknown as KindReplica<Kinds>).get(id))?.attributes.value;
  };
  await write(node.db, first);
  await db.sync();
  return { db, id, node: node.db, synced, write, rejectedId: () => db.status().rejected[0]?.id as string };
};

test.for<[string, unknown, (part: string) => unknown, unknown]>([
  ["map", { a: "new" }, (part) => ({ set: { b: part } }), { a: "new", b: "old" }],
  ["map", { a: "new" }, (part) => ({ a: "new", b: part }), { a: "new", b: "old" }],
  ["set", ["new"], (part) => ({ add: [part] }), ["new", "old"]],
  ["set", ["new"], (part) => ["new", part], ["new", "old"]],
])("an older page validates only what it writes to a %s", async ([merge, first, changeWith, result]) => {
  const { db, synced, write } = await open({ merge, type: v.string() }, first, { merge, type: v.picklist(["old"]) });
  await expect(write(db, changeWith("wrong"))).rejects.toMatchObject({ code: "entry_invalid" });
  await write(db, changeWith("old"));
  expect(await synced()).toEqual(result);
});

test("an older page can edit an object that has a newer value in another member", async () => {
  const rulesWith = (...states: string[]) => ({ type: v.object({ state: v.picklist(states), count: v.number() }) });
  const { db, synced, write } = await open(rulesWith("old", "new"), { state: "new", count: 1 }, rulesWith("old"));
  await expect(write(db, { state: "new", count: "two" })).rejects.toMatchObject({ code: "entry_invalid" });
  await write(db, { state: "new", count: 2 });
  expect(await synced()).toEqual({ state: "new", count: 2 });
});

test("a page can complete old settings with a fallback, but an edit that the fallback would erase is rejected", async () => {
  const members = { size: v.pipe(v.number(), v.minValue(8)), nickname: v.optional(v.string()), language: v.string() };
  const type = v.fallback(v.object(members), { size: 12, language: "en" });
  const { db, id, node, synced, write } = await open({ type }, { size: 9, language: "de" });
  await node.modify(id, { value: { size: 16 } } as never, { transform: "none" });
  await db.sync();
  await expect(write(db, { size: 18, nickname: "Ann" })).rejects.toMatchObject({ code: "invalid_change" });
  await write(db, { size: 18, language: "de" });
  expect(await synced()).toEqual({ size: 18, language: "de" });
});

const quantity = v.pipe(v.number(), v.minValue(1));
const lines = v.array(v.object({ sku: v.string(), quantity }));
const lineOf = (sku: string, quantity: number) => ({ sku, quantity });
const [tea, cake] = [lineOf("tea", 0), lineOf("cake", 1)];

/** Returns a validator that reports each negative element with the members `issueAt`, as another library would. */
const reporting = (issueAt: (at: number) => object) => ({
  "~standard": {
    version: 1,
    vendor: "test",
    validate: (value: number[]) => {
      const issues = value.flatMap((one, at) => (one < 0 ? [{ message: "is negative", ...issueAt(at) }] : []));
      return issues.length > 0 ? { issues } : { value };
    },
  },
});
const custom = v.pipe(v.number(), v.minValue(1, "is too small"));

test.for<[string, object, unknown, unknown]>([
  ["another invalid value", { type: v.object({ custom }) }, { custom: 0 }, { custom: -50 }],
  ["another invalid value under validate", { validate: v.array(custom) }, [0], [-50]],
  ["a copy of an invalid value", { type: lines }, [tea], [tea, lineOf("cake", 0)]],
  ["an object that still lacks a member", { type: lines }, [{ quantity: 1 }], [{ quantity: 2 }]],
  ["an edit next to a missing member", { type: lines }, [{ quantity: 1 }], [{ quantity: 1 }, cake]],
  ["an edit of an array that is invalid as a whole", { type: reporting(() => ({})) }, [-1], [-50]],
  [
    "an edit of a set that stays too large",
    { merge: "set", validate: v.pipe(v.array(v.number()), v.maxLength(1, "is too large")) },
    [1, 2],
    [1, 2, 3],
  ],
  [
    "another invalid value under a key with a dot",
    { type: v.record(v.string(), custom) },
    { "a.b c": 0 },
    { "a.b c": -1 },
  ],
])("a page with a tightened validator rejects %s", async ([, rules, first, edited]) => {
  const { db, write } = await open("merge" in rules ? { merge: rules.merge } : {}, first, rules);
  await expect(write(db, edited)).rejects.toMatchObject({ code: "entry_invalid" });
});

test.for<[string, object, unknown, unknown]>([
  ["edit the line of an invalid value", { type: lines }, [tea], [lineOf("green tea", 0)]],
  ["delete the line before an invalid value", { type: lines }, [cake, tea], [tea]],
  ["correct one of two invalid values", { type: lines }, [tea, tea], [lineOf("tea", 1), tea]],
  [
    "move an invalid value whose position is in the message",
    { type: reporting((at) => ({ message: `value at [${at}] is negative`, path: [at] })) },
    [1, -1],
    [-1],
  ],
  [
    "edit next to an invalid key of an object",
    { type: v.record(v.string(), custom) },
    { "a.b c": 0 },
    { "a.b c": 0, d: 1 },
  ],
  [
    "edit a map next to a key that lacks a member",
    { merge: "map", type: lines.item },
    { a: { quantity: 1 } },
    { a: { quantity: 1 }, b: cake },
  ],
])("a page with a tightened validator can %s", async ([, rules, first, edited]) => {
  const { db, synced, write } = await open("merge" in rules ? { merge: rules.merge } : {}, first, rules);
  await write(db, edited);
  expect(await synced()).toEqual(edited);
});

test("a page without the validator can expect and overwrite its own edit of a stored object", async () => {
  const type = v.object({ label: v.pipe(v.string(), v.trim()), price: cents });
  const { db, id, synced, write } = await open({ type }, { label: "Old", price: 400 }, { type: "json" });
  await write(db, { label: " First", price: 400 });
  await db.transact(async (tx) => {
    await tx.kinds.task.expect(id, { value: { label: " First", price: 400 } } as never);
    await write(tx, { label: " Second", price: 400 });
  });
  expect(await synced()).toEqual({ label: "Second", price: 400 });
});

test("the same edit of a stored object by somebody else is no conflict", async () => {
  const { db, node, write } = await open({ type: offer }, { label: "Old", price: 400 });
  for (const writer of [db, node]) await write(writer, { label: "New", price: 400 });
  await db.sync();
  expect(db.status().rejected).toEqual([]);
});

const SHAPES: [string, object, (value: object) => unknown][] = [
  ["a register", { type: offer }, (value) => value],
  ["a map", { type: offer, merge: "map" }, (value) => ({ small: value })],
  ["an array", { type: v.array(offer) }, (value) => [{ label: "Free", price: 0 }, value]],
];

test.for(SHAPES)("a retry writes the user's value in %s, transformed", async ([, rules, wrap]) => {
  const { db, node, rejectedId, synced, write } = await open(rules, wrap({ label: "Old", price: 400 }));
  await write(db, wrap({ label: "Mine", price: 400.2 }));
  await write(node, wrap({ label: "Old", price: 500 }));
  await db.sync();
  await db.retry(rejectedId());
  expect(await synced()).toEqual(wrap({ label: "Mine", price: 400 }));
});

test.for(SHAPES)("an amendment replaces the retried input in %s", async ([, rules, wrap]) => {
  const { db, node, rejectedId, synced, write } = await open(rules, wrap({ label: "Old", price: 400 }));
  await write(db, wrap({ label: "Old", price: 600.2 }));
  await write(node, wrap({ label: "Theirs", price: 400 }));
  await db.sync();
  await db.retry(rejectedId(), (tx) => write(tx, wrap({ label: "Both", price: 600 })));
  expect(await synced()).toEqual(wrap({ label: "Both", price: 600 }));
});

test("a queued write through a validator that converts units is rejected, and stays listed", async () => {
  const type = v.pipe(
    v.number(),
    v.transform((euros) => euros * 100),
  );
  // The page queues the input, as a page of version 1.5 with this validator did.
  const { db, synced, write } = await open({ type }, 0, { type: "number" });
  await write(db, 5);
  expect([await synced(), db.status().rejected]).toMatchObject([0, [{ code: "invalid_change" }]]);
});

test("a helper that is not awaited does not split a client's transaction", async () => {
  const { db } = await open({}, 1);
  const pause = async (microtasks: number) => {
    for (let left = microtasks; left > 0; left -= 1) await undefined;
  };
  for (let delay = 0; delay < 30; delay += 1) {
    const task = { area: "north", title: `Delay ${delay}` };
    const done = db.transact(async ({ kinds }) => {
      const helper = async () => {
        for (const _ of [1, 2, 3]) await kinds.task.create(task).then(() => pause(2));
      };
      helper().catch(() => undefined);
      await pause(delay);
    });
    const [{ status }] = await Promise.allSettled([done]);
    expect(await db.kinds.task.count(task), task.title).toBe(status === "fulfilled" ? 3 : 0);
  }
});
