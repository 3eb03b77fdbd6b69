// Two assignments to a counter never add up silently, whoever makes them. The stock is 10 at first.
import { describe, expect, onTestFinished, test } from "vitest";
import { Device, SyncWorld, type TestNode } from "../testing/sync-world.js";

/** An entry that was created again, or an attribute that had no counter, stores its assignments as plain numbers. */
const BEGINNINGS = ["once", "again", "on a device"] as const;

const setUp = async (beginning: (typeof BEGINNINGS)[number] = "once") => {
  const world = new SyncWorld();
  onTestFinished(() => world.close());
  world.grant("ann", ["north"]);
  const node = await world.addNode();
  const open = async (at: TestNode) => {
    const device = new Device(world, "ann", at);
    const db = await device.openTab();
    await db.sync();
    return Object.assign(db, { line: device });
  };
  const [tea, creator] = [{ area: "north", title: "Tea", votes: 10 }, await open(node)];
  const id = await (beginning === "on a device" ? creator : node.db).kinds.task.create(tea);
  await creator.sync();
  if (beginning === "again") {
    await node.db.kinds.task.delete(id);
    await node.db.kinds.task.create(tea, { uuid: id, again: true });
  }
  const far = await world.addNode();
  const [one, other] = [await open(node), await open(node)];
  type Writer = { kinds: { task: Pick<typeof one.kinds.task, "modify"> } };
  return {
    ...{ world, node, far, id, one, other, open },
    set: (db: Writer, votes: number | { increment: number } | { count: number }) => {
      world.nowMs += 1_000;
      return db.kinds.task.modify(id, { votes });
    },
    stock: async () => (await node.db.kinds.task.get(id))?.attributes.votes,
  };
};

describe.for(BEGINNINGS)("in an entry that was created %s", (beginning) => {
  test.for(["device", "server"])("a count that differs from that of a %s is rejected until a retry", async (first) => {
    const { id, node, one, other, set, stock } = await setUp(beginning);
    await set(first === "device" ? one : node.db, 8);
    await one.sync();
    await set(other, 7);
    await other.sync();
    const [item] = other.status().rejected;
    const mismatch = { entry: id, attribute: "votes", seen: 10, written: 7, current: 8 };
    expect([await stock(), item]).toMatchObject([8, { code: "version_mismatch", mismatches: [mismatch] }]);
    await other.retry(item?.id as string);
    await other.sync();
    expect([await stock(), other.status().rejected]).toEqual([7, []]);
  });

  test.for(["device", "server"])("a count that equals that of a %s gives that count", async (first) => {
    const { node, one, other, set, stock } = await setUp(beginning);
    await set(first === "device" ? one : node.db, 7);
    await set(other, 7);
    for (const db of [one, other]) await db.sync();
    expect([await stock(), other.status().rejected]).toEqual([7, []]);
  });

  test("sales during two offline counts in a row still count, after an earlier count", async () => {
    const { node, one, other, set, stock } = await setUp(beginning);
    await set(node.db, 20);
    await one.sync();
    for (const count of [8, 7]) await set(one, count);
    for (const db of [node.db, other]) await set(db, { increment: -1 });
    for (const db of [other, one]) await db.sync();
    expect([await stock(), one.status().rejected]).toEqual([5, []]);
  });

  describe.for(["device", "server"])("after a %s has booked a delivery and has confirmed the stock", (first) => {
    const confirm = async (votes: number | { count: number } = { count: 15 }) => {
      const shop = await setUp(beginning);
      const { far, node, one, open, set } = shop;
      const remote = await open(far);
      for (const change of [{ increment: 5 }, votes]) await set(first === "device" ? one : node.db, change);
      await one.sync();
      return { ...shop, remote };
    };

    test.for([15, { count: 15 }])("as %o, an equal count does not add the delivery again", async (votes) => {
      const { other, set, stock } = await confirm(votes);
      await set(other, { count: 15 });
      await other.sync();
      expect([await stock(), other.status().rejected]).toEqual([15, []]);
    });

    test("another count is rejected", async () => {
      const { other, set, stock } = await confirm();
      await set(other, { count: 14 });
      await other.sync();
      const mismatches = [{ seen: 10, written: 14, current: 15 }];
      expect([await stock(), other.status().rejected]).toMatchObject([15, [{ code: "version_mismatch", mismatches }]]);
    });

    test("a device that has synced counts again, and later sales still count", async () => {
      const { node, other, set, stock } = await confirm();
      await other.sync();
      for (const count of [15, 14, 13]) await set(other, { count });
      await set(node.db, { increment: -1 });
      await other.sync();
      expect([await stock(), other.status().rejected]).toEqual([12, []]);
    });

    test.for(["device", "server"])("the count of a %s on a disconnected node is listed", async (second) => {
      const { far, node, remote, set, world } = await confirm();
      await set(second === "device" ? remote : far.db, { count: 15 });
      await remote.sync();
      await world.meet();
      expect((await node.db.conflicts()).conflicts).toMatchObject([{ attribute: "votes" }]);
    });
  });

  describe.for([
    ["cache", /,"assignments":\{[^}]*\}/g, "response"],
    ["page", /,"assignments":\d+/g, "request"],
  ] as const)("a %s of version 2.0, which lacks the number of assignments", ([, pattern, message]) => {
    const setUpOld = async () => {
      const shop = await setUp(beginning);
      await shop.set(shop.node.db, 40);
      let isOld = true;
      const fetch: Device["fetch"] = async (url, init) => {
        const strip = (text: string, from: string): string =>
          isOld && from === message ? text.replace(pattern, "") : text;
        const response = await device.fetch(url, { ...init, body: strip(init.body, "request") });
        return new Response(strip(await response.text(), "response"), response);
      };
      const device = new Device(shop.world, "ann", shop.node);
      const old = await device.openTab({ fetch });
      await old.sync();
      isOld = message === "request";
      return { ...shop, old };
    };

    test.for([
      ["device", 50, []],
      ["server", 50, []],
      ["server", 49, [{ code: "version_mismatch" }]],
    ] as const)("never adds its count to a confirmation of a %s (count: %i)", async ([first, count, rejected]) => {
      const { node, old, one, set, stock } = await setUpOld();
      await one.sync();
      for (const change of [{ increment: 10 }, { count: 50 }]) await set(first === "device" ? one : node.db, change);
      await set(old, { count });
      for (const db of [one, old]) await db.sync();
      expect([await stock(), old.status().rejected]).toMatchObject([50, rejected]);
    });

    test.runIf(message === "response")("notices two counts that cancel each other", async () => {
      const { node, old, set, stock } = await setUpOld();
      for (const votes of [{ increment: 10 }, { count: 53 }, { count: 50 }]) await set(node.db, votes);
      await set(old, { count: 50 });
      await old.sync();
      expect(await stock()).toBe(50);
    });

    test("counts the stock while nobody else does", async () => {
      const { old, set, stock } = await setUpOld();
      await set(old, { count: 38 });
      await old.sync();
      expect([await stock(), old.status().rejected]).toEqual([38, []]);
    });
  });

  test("two devices confirm the stock, although one of them has sold since", async () => {
    const { one, other, set, stock } = await setUp(beginning);
    for (const db of [one, other]) await set(db, { count: 10 });
    await set(one, { increment: -1 });
    for (const db of [one, other]) await db.sync();
    expect([await stock(), other.status().rejected]).toEqual([9, []]);
  });

  test("a device corrects its count after an equal count", async () => {
    const { one, other, set, stock } = await setUp(beginning);
    await set(one, { count: 7 });
    for (const count of [7, 6]) await set(other, { count });
    for (const db of [one, other]) await db.sync();
    expect([await stock(), other.status().rejected]).toEqual([6, []]);
  });

  test("a count notices two counts that cancel each other", async () => {
    const { one, other, set, stock } = await setUp(beginning);
    for (const votes of [{ increment: 5 }, { count: 51 }, { count: 15 }]) await set(one, votes);
    await set(other, { count: 14 });
    for (const db of [one, other]) await db.sync();
    expect([await stock(), other.status().rejected]).toMatchObject([15, [{ code: "version_mismatch" }]]);
  });

  test("a device sends no unchanged number that comes with other values, or with seen", async () => {
    const { id, node, one, set } = await setUp(beginning);
    await set(node.db, { count: 7 });
    await one.kinds.task.modify(id, { votes: 10 }, { seen: { votes: 10 } });
    expect(one.status().unsent).toBe(0);
    await one.kinds.task.modify(id, { votes: 10, title: "Green tea" });
    await one.sync();
    expect(one.status().rejected).toEqual([]);
  });

  test("counts on two disconnected nodes are listed as a conflict", async () => {
    const { far, node, one, open, set, stock, world } = await setUp(beginning);
    for (const db of [one, await open(far)]) await set(db, 7).then(() => db.sync());
    await world.meet();
    const { conflicts } = await node.db.conflicts();
    expect(conflicts).toMatchObject([{ attribute: "votes", winner: { value: 7 } }]);
    await node.db.resolveConflict(conflicts[0]?.id as string, { action: "keep-winner" });
    expect(await stock()).toBe(7);
  });
});

test("an equal count keeps the sales since the first count", async () => {
  const { one, other, set, stock } = await setUp();
  for (const db of [one, other]) await set(db, 7);
  await set(one, { increment: -1 });
  for (const db of [one, other]) await db.sync();
  expect([await stock(), other.status().rejected]).toEqual([6, []]);
});

test("the second of two sales that assign the same remaining stock is rejected", async () => {
  const { id, one, other, stock } = await setUp();
  for (const db of [one, other])
    await db.transact(async ({ kinds }) => {
      await kinds.task.modify(id, { votes: 9 });
      await kinds.comment.create({ task: id, text: "Sold" });
    });
  for (const db of [one, other]) await db.sync();
  expect([await stock(), other.status().rejected]).toMatchObject([9, [{ code: "version_mismatch" }]]);
});

test("a count that two nodes apply counts once, without a conflict", async () => {
  const { far, node, one, set, stock, world } = await setUp();
  await set(one, 7);
  one.line.failNextWrite("lose-response");
  await expect(one.sync()).rejects.toMatchObject({ code: "offline" });
  one.line.node = far;
  await set(one, 5);
  await one.sync();
  await world.meet();
  expect([await stock(), (await node.db.conflicts()).conflicts, one.status().rejected]).toEqual([5, [], []]);
});

test("a retried count keeps the sales since the count", async () => {
  const { id, node, one, other, set, stock } = await setUp();
  await set(one, 8);
  for (const votes of [7, { increment: -1 }]) await set(other, votes);
  for (const db of [one, other]) await db.sync();
  const [item] = other.status().rejected;
  expect(item?.mismatches).toMatchObject([{ entry: id, seen: 10, written: 7, current: 7 }]);
  await set(node.db, { increment: -2 });
  await other.sync();
  await other.retry(item?.id as string);
  await other.sync();
  expect([await stock(), other.status().rejected]).toEqual([4, []]);
});

test("a count that does not say what its user saw is accepted only as the first assignment", async () => {
  const { id, node, stock, world } = await setUp();
  const codes = [];
  for (const _ of ["first", "second"]) {
    const device = new Device(world, "ann", node);
    device.prepare = async (request) =>
      JSON.parse(JSON.stringify(request, (name, value) => (name === "adjustment" ? undefined : value)));
    const old = await device.openTab();
    await old.sync();
    await old.kinds.task.modify(id, { votes: Number(await stock()) - 3 });
    await old.sync();
    codes.push(old.status().rejected.map(({ code }) => code));
  }
  expect([await stock(), codes]).toEqual([7, [[], ["version_mismatch"]]]);
});

const sell = (amount: number) => ({ increment: -amount });

/** Each form shows 10, after `earlier`. A stock that is `undefined` means that the form's number is rejected. */
const FORMS = [
  { earlier: [], meanwhile: [8], typed: 7, stock: undefined },
  { earlier: [], meanwhile: [sell(1)], typed: 7, stock: 6 },
  { earlier: [], meanwhile: [sell(1)], typed: 7, stock: 6, isCopied: true },
  { earlier: [], meanwhile: [12, sell(3)], typed: 11, stock: undefined },
  { earlier: [], meanwhile: [12, sell(3)], typed: 11, stock: undefined, isCopied: true },
  { earlier: [12, sell(2)], meanwhile: [sell(1)], typed: 7, stock: 6 },
  { earlier: [12, sell(2)], meanwhile: [8], typed: 7, stock: undefined },
  { earlier: [12, sell(2)], meanwhile: [8], typed: 7, stock: undefined, isCopied: true },
  { earlier: [12, sell(2)], meanwhile: [sell(3)], typed: 7, stock: 4 },
  { earlier: [12, sell(2)], meanwhile: [sell(3)], typed: 7, stock: undefined, isCopied: true },
  { earlier: [8, { increment: 2 }], meanwhile: [sell(2)], typed: 8, stock: 6 },
  { earlier: [8, { increment: 2 }], meanwhile: [sell(2)], typed: 8, stock: undefined, isCopied: true },
  { earlier: [12, sell(2)], meanwhile: [], typed: 7, stock: 7, isCopied: true },
  { earlier: [sell(5), 15, sell(5)], meanwhile: [sell(2)], typed: 7, stock: 5 },
];

describe.for(["device", "server"])("a form on a %s", (place) => {
  test.for(BEGINNINGS.flatMap((beginning) => FORMS.map((form) => ({ ...form, beginning }))))(
    "that saves $typed after $earlier and during $meanwhile leaves $stock (created $beginning, copied: $isCopied)",
    async ({ beginning, earlier, isCopied, meanwhile, typed, stock: expected }) => {
      for (const colleague of ["device", "server"]) {
        const { id, node, one, other, set, stock } = await setUp(beginning);
        const { task } = (place === "device" ? other : node.db).kinds;
        const write = async (changes: typeof meanwhile): Promise<void> => {
          for (const votes of changes) {
            await set(colleague === "device" ? one : node.db, votes);
            for (const db of [one, other]) await db.sync();
            await task.get(id);
          }
        };
        await write(earlier);
        const read = (await task.get(id))?.attributes;
        await write(meanwhile);
        const before = await stock();
        const seen = isCopied ? { ...read } : read;
        const thrown = await task.modify(id, { votes: typed }, { seen }).then(
          () => [],
          (error: unknown) => [error],
        );
        await other.sync();
        expect([await stock(), [...thrown, ...other.status().rejected]]).toMatchObject(
          expected === undefined ? [before, [{ code: "version_mismatch" }]] : [expected, []],
        );
      }
    },
  );
});

describe.for(["first", "second"])("a device's form that repeats a colleague's %s count", (which) => {
  const countTwice = async (beginning: (typeof BEGINNINGS)[number], copy: <T>(read: T) => T) => {
    const { id, one, other, set, stock } = await setUp(beginning);
    if (which === "second") await set(one, 20);
    for (const db of [one, other]) await db.sync();
    const seen = copy((await other.kinds.task.get(id))?.attributes);
    for (const votes of [22, sell(3)]) await set(one, votes);
    for (const db of [one, other]) await db.sync();
    await other.kinds.task.modify(id, { votes: 22 }, { seen });
    await other.sync();
    return [await stock(), other.status().rejected.map(({ code }) => code)];
  };

  test.for(BEGINNINGS)("keeps the sales since that count, in an entry that was created %s", async (beginning) => {
    expect(await countTwice(beginning, (read) => read)).toEqual([19, []]);
  });

  test("is rejected if it passes a copy of the values", async () => {
    expect(await countTwice("once", structuredClone)).toEqual([19, ["version_mismatch"]]);
  });
});

test("a device notices a count that a form on the server has saved", async () => {
  const { id, node, one, set, stock } = await setUp();
  await node.db.kinds.task.modify(id, { votes: 8 }, { seen: { votes: 10 } });
  await set(one, 7);
  await one.sync();
  expect([await stock(), one.status().rejected]).toMatchObject([8, [{ code: "version_mismatch" }]]);
});
