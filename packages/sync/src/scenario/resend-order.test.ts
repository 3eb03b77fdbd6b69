// Tests devices that set the same values back and forth, and then resend their writes to a restored node in any order.

import type { Client, Uuid } from "@concordat/client";
import type { SyncRequest, ValueChange } from "@concordat/client/protocol";
import { REMOVE } from "@concordat/replica";
import { describe, expect, test } from "vitest";
import type { Rights } from "../index.js";
import { ClientToken, encodeContent } from "../request/client-token.js";
import { oneDevice } from "../testing/one-device.js";
import { CLIENT_VERSIONS, type ClientVersion, loadClient } from "../testing/released-library.js";
import { type Board, DAY_MS, Device, type NodeOptions, type TestNode } from "../testing/sync-world.js";

type Changes = Parameters<Client<Board>["kinds"]["task"]["modify"]>[1];
type User = { readonly device: Device; readonly db: Client<Board> };

const WAIT_MS = 300_000;
const AREAS = ["north", "south"];
const CLOSE = { status: "done", tags: { add: ["done"] }, notes: { set: { done: true } }, votes: { increment: 1 } };
const REOPEN = { status: "open", tags: { remove: ["done"] }, notes: { remove: ["done"] }, votes: { increment: 10 } };
const OPEN = ["open", [], {}];

const findingsOf = ({ db }: TestNode) =>
  db.status().losses?.flatMap(({ unorderedWrites = [] }) => unorderedWrites) ?? [];

/** Dates all resends a year ahead, and adds `changes` to them. */
const falsify =
  (changes: Record<string, ValueChange>) =>
  async (request: SyncRequest): Promise<SyncRequest> => {
    const postdate = (token: string) =>
      encodeContent({
        rows: new ClientToken(token).rows.map((row) => ({ ...row, seen: row.seen + 365_000 * DAY_MS })),
        marks: [],
      });
    const writes = request.writes.map((write) => ({
      ...write,
      changeToken: write.changeToken && postdate(write.changeToken),
      operations: write.operations?.map((one) => ({ ...one, changes: { ...one.changes, ...changes } })),
    }));
    return { ...request, writes };
  };

const setUp = async (clientVersion: ClientVersion = "current") => {
  const { world, node, id } = await oneDevice(1);
  // The devices' clock does not follow a node's clock backwards.
  let deviceMs = 0;
  const wallMicros = () => {
    deviceMs = Math.max(deviceMs, world.nowMs);
    return deviceMs * 1_000;
  };
  const addUser = async (name: string): Promise<User> => {
    world.grant(name, AREAS);
    const device = new Device(world, name);
    return {
      device,
      db: await device.openTab(
        { ports: { clock: { ...world.clock, wallMicros }, random: world.random() } },
        await loadClient(clientVersion),
      ),
    };
  };
  const [ann, bob] = [await addUser("ann"), await addUser("bob")];
  const home = () => ann.device.node as TestNode;
  const moveTo = (spare: TestNode) => {
    for (const { device } of [ann, bob]) device.node = spare;
  };
  /** Returns a function that starts a spare computer from this backup. */
  const backUp = async () => {
    const chunks: Uint8Array[] = [];
    for await (const bytes of home().db.backup()) chunks.push(bytes.slice());
    return async (elapsedMs = 1_000) => {
      world.nowMs += elapsedMs;
      moveTo(await world.addCluster());
      await home().db.restore({ backup: ReadableStream.from(chunks), discardLocalChanges: true });
    };
  };
  const write = async ({ db }: User, changes: Changes, uuid = id) => {
    world.nowMs += 1_000;
    await db.sync();
    await db.kinds.task.modify(uuid, changes);
    await db.sync();
  };
  /** Syncs each device to the end. No other device connects while it waits. */
  const resend = async (...users: User[]) => {
    for (const { db } of users) {
      await db.sync().catch(() => {
        world.nowMs += WAIT_MS;
        return db.sync();
      });
      await home().restart();
    }
  };
  const read = async (uuid: Uuid = id) => {
    const { notes, status, tags, votes } = (await home().db.kinds.task.get(uuid))?.attributes ?? {};
    return [status, tags, notes, votes];
  };
  const reports = () => [...findingsOf(home()), ...world.rejections, ...world.logged];
  return { world, node, id, ann, bob, home, moveTo, backUp, restore: await backUp(), write, resend, read, reports };
};

describe("confirmed writes keep their order without a finding", () => {
  test.for(CLIENT_VERSIONS)("if the later device resends first (client: %s)", async (version) => {
    const { ann, bob, restore, write, resend, read, reports } = await setUp(version);
    await write(ann, CLOSE);
    await write(bob, REOPEN);
    await restore();
    await resend(bob, ann);
    expect([await read(), reports()]).toEqual([[...OPEN, 11], []]);
  });

  test.for(["the same backup", "a backup of the resend"])("through a second restore from %s", async (source) => {
    const { ann, bob, backUp, restore, write, resend, read, reports } = await setUp();
    await write(ann, CLOSE);
    await write(bob, REOPEN);
    await restore();
    await resend(source === "the same backup" ? ann : bob);
    await (source === "the same backup" ? restore : await backUp())();
    await resend(bob, ann);
    expect([await read(), reports()]).toEqual([[...OPEN, 11], []]);
  });

  test.for([-DAY_MS, DAY_MS])("if the spare's clock is wrong by %i ms", async (errorMs) => {
    const { world, ann, bob, restore, write, resend, read, reports } = await setUp();
    world.nowMs += 2 * DAY_MS;
    await write(ann, CLOSE);
    await write(bob, REOPEN);
    await restore(errorMs);
    await resend(bob, ann);
    expect([await read(), reports()]).toEqual([[...OPEN, 11], []]);
  });

  test("if the earlier transaction has a condition, and writes one attribute twice", async () => {
    const { id, ann, bob, restore, write, resend, read, reports } = await setUp();
    await ann.db.sync();
    await ann.db.transact(async ({ kinds: { task } }) => {
      await task.expect(id, { status: "open", tags: [] });
      await task.modify(id, { status: "started" });
      await task.modify(id, CLOSE);
    });
    await ann.db.sync();
    await write(bob, REOPEN);
    await write(bob, { status: "void", tags: { add: ["void"] } });
    await restore();
    await resend(bob, ann);
    expect([await read(), reports()]).toEqual([["void", ["void"], {}, 11], []]);
  });

  test("if a later form has left the default unedited", async () => {
    const { ann, bob, id, restore, write, resend, read, reports } = await setUp();
    await bob.db.sync();
    await write(ann, { status: "done" });
    const seen = (await bob.db.kinds.task.get(id))?.attributes;
    await bob.db.kinds.task.modify(id, { status: "open", title: "Edited offline" }, { seen });
    await bob.db.sync();
    const before = await read();
    await restore();
    await resend(bob, ann);
    expect([await read(), reports()]).toEqual([before, []]);
  });

  test("without a wait, if two users have made the same edit", async () => {
    const { ann, bob, id, restore, write, reports } = await setUp();
    await bob.db.sync();
    await write(ann, CLOSE);
    await bob.db.kinds.task.modify(id, CLOSE);
    await bob.db.sync();
    await restore();
    for (const { db } of [ann, bob]) await db.sync();
    expect(reports()).toEqual([]);
  });

  test("if the node restarts after a resent sale, while an edit is waiting", async () => {
    const { ann, bob, home, restore, write, resend, read, reports } = await setUp();
    await write(ann, { status: "started" });
    await write(bob, { votes: { increment: 1 } });
    await write(bob, { status: "done" });
    await restore();
    for (const _ of [1, 2]) {
      await expect(bob.db.sync()).rejects.toMatchObject({ code: "server_busy" });
      await home().restart();
    }
    await resend(ann, bob);
    expect([await read(), reports()]).toEqual([["done", [], {}, 1], []]);
  });

  test("if the node is restored in place again, long after a device has started to wait", async () => {
    const { world, node, ann, bob, write, resend, read, reports } = await setUp();
    const restore = await node.backUp();
    await write(ann, { status: "started" });
    await write(bob, { status: "done" });
    for (const _ of [1, 2]) {
      world.nowMs += 3 * WAIT_MS;
      await restore();
      await expect(bob.db.sync()).rejects.toMatchObject({ code: "server_busy" });
    }
    await resend(ann, bob);
    expect([await read(), reports()]).toEqual([["done", [], {}, 0], []]);
  });

  test("in each area of a transaction, on a site behind a hub", async () => {
    const { world, node, id, ann, bob, home, moveTo, write, resend, read, reports } = await setUp();
    const other = await node.db.kinds.task.create({ area: "south", title: "Other" });
    const hub = await world.addNode();
    const addSite = async (areas: string[], options: NodeOptions = {}) => {
      world.nowMs += 1_000;
      const site = await world.addCluster({ ...options, site: { reads: areas, writes: areas } });
      hub.admit(site);
      await world.copy(site, hub, { discardLocalChanges: true });
      return site;
    };
    world.grant("ann", ["south"]);
    moveTo(await addSite(AREAS));
    await write(ann, CLOSE, other);
    await bob.db.sync();
    await bob.db.transact(async ({ kinds: { task } }) => {
      await task.modify(id, { title: "Edited" });
      await task.modify(other, REOPEN);
    });
    await bob.db.sync();
    // A site with another name would report the set, because the first site could still have a later write.
    hub.sites.splice(0);
    moveTo(await addSite(AREAS, { origin: home().origin }));
    await resend(bob);
    await world.pull(hub, home());
    moveTo(await addSite(["south"]));
    await resend(ann);
    await world.pull(hub, home());
    expect([await read(other), reports(), (await hub.db.conflicts()).conflicts]).toEqual([[...OPEN, 11], [], []]);
    moveTo(await addSite(AREAS));
    expect([await read(other), (await home().db.verify()).problems]).toEqual([[...OPEN, 11], []]);
  });
});

test("a resent sale stores nothing but its entry and its receipt", async () => {
  const { node, id, ann, home, restore, resend } = await setUp();
  await ann.db.sync();
  await ann.db.transact(async ({ kinds }) => {
    await kinds.comment.create({ task: id });
    await kinds.task.modify(id, { votes: { increment: 1 } });
  });
  await ann.db.sync();
  await restore();
  await resend(ann);
  expect((await home().db.digest()).tombstones).toBe((await node.db.digest()).tombstones);
});

test("a payment that was taken again after a restore is still rejected after a second restore", async () => {
  const { id, ann, bob, restore, resend, read } = await setUp();
  for (const { db } of [ann, bob]) {
    await db.sync();
    await db.transact(async ({ kinds: { task } }) => {
      await task.expect(id, { status: "open" });
      await task.modify(id, { status: "paid", votes: { increment: 1 } });
    });
    await db.sync();
    await restore();
  }
  await resend(bob, ann);
  expect([await read(), ann.db.status().rejected.length]).toEqual([["paid", [], {}, 1], 1]);
});

describe.for(["open", "paid"])("a later write of %s that returns from a partner", (status) => {
  /** Restores the home node, and then lets the devices and the partner connect twice in the given order. */
  const reconnect = async (order: string) => {
    const { world, node, id, ann, bob, write, read, reports } = await setUp();
    const [partner, restore] = [await world.addNode(), await node.backUp()];
    await write(ann, CLOSE);
    await write(bob, { ...REOPEN, status });
    await world.pull(partner, node);
    await restore();
    for (const name of `${order}, ${order}`.split(", ")) {
      world.nowMs += 1_000;
      if (name === "partner") await world.meet();
      else await (name === "ann" ? ann : bob).db.sync().catch(() => undefined);
    }
    return { id, read, reports, conflicts: (await node.db.conflicts()).conflicts };
  };

  test.for(["partner, ann, bob", "partner, bob, ann", "bob, partner, ann", "ann, bob, partner"])(
    "holds without a report: %s",
    async (order) => {
      const { read, reports, conflicts } = await reconnect(order);
      expect([await read(), reports(), conflicts]).toEqual([[status, [], {}, 11], [], []]);
    },
  );

  test.for(["ann, partner, bob", "bob, ann, partner"])("loses a conflict to the resend: %s", async (order) => {
    const { id, read, conflicts } = await reconnect(order);
    // A set has no conflicts, so nothing names the element that has returned. See docs/limitations.md.
    expect(await read()).toEqual(["done", ["done"], { done: true }, 11]);
    expect(conflicts).toMatchObject([
      { kind: "overwrite", uuid: id, attribute: "notes", key: "done" },
      { kind: "overwrite", uuid: id, attribute: "status", losers: [{ value: status }] },
    ]);
  });
});

describe("with rules in `allows`", () => {
  const rule = (
    test: (before: Record<string, unknown>, after: Record<string, unknown>) => boolean,
  ): Partial<Rights<Board>> => ({
    allows: ({ after, before }) => test(Object(before?.attributes), Object(after?.attributes)),
  });

  test("a user who may only reopen a job keeps it open, without a finding", async () => {
    const { world, ann, bob, restore, write, resend, read, reports } = await setUp();
    world.grant(
      "bob",
      AREAS,
      rule((_, after) => after.status === "open"),
    );
    await write(ann, CLOSE);
    await write(bob, REOPEN);
    await restore();
    await resend(bob, ann);
    expect([await read(), reports()]).toEqual([[...OPEN, 11], []]);
  });

  test.for([true, false])("a claim to be the owner cancels no write (with a further claim: %s)", async (hasMore) => {
    const { world, id, ann, bob, home, restore, write, resend } = await setUp();
    world.grant(
      "bob",
      AREAS,
      rule((before, after) => before.code === "bob" || (before.code === after.code && before.status === after.status)),
    );
    await write(ann, { code: "eve", status: "done" });
    await write(bob, { title: "Edited" });
    await restore();
    bob.device.prepare = falsify({
      code: { merge: "register", seen: "bob" },
      ...(hasMore && { status: { merge: "register", seen: "done" } }),
    });
    await resend(bob, ann);
    expect((await home().db.kinds.task.get(id))?.attributes).toMatchObject({ code: "eve", status: "done" });
  });

  test("the removal of a set element waits for the sale that needs the element", async () => {
    const { world, ann, bob, restore, write, resend, read, reports } = await setUp();
    for (const user of ["ann", "bob"])
      world.grant(
        user,
        AREAS,
        rule((before, after) => before.votes === after.votes || String(before.tags) === "open"),
      );
    await write(ann, { tags: { add: ["open"] } });
    await write(ann, { votes: { increment: 1 } });
    await write(bob, { tags: { remove: ["open"] } });
    await restore();
    await expect(bob.db.sync()).rejects.toMatchObject({ code: "server_busy" });
    await resend(ann, bob);
    expect([await read(), reports()]).toEqual([[...OPEN, 1], []]);
  });

  test.for([true, false])(
    "a forbidden claim is reported only if the write once had an effect: %s",
    async (hadEffect) => {
      const { world, ann, bob, home, restore, write, resend } = await setUp();
      world.grant(
        "bob",
        AREAS,
        rule((before, after) => before.code === "bob" || String(before.tags) === String(after.tags)),
      );
      if (hadEffect) await write(ann, { code: "bob", tags: { add: ["urgent"] } });
      await write(bob, { tags: { remove: ["urgent", "absent"] } });
      await restore();
      await resend(bob, ann);
      expect(findingsOf(home())).toHaveLength(hadEffect ? 1 : 0);
    },
  );
});

describe("a sale that needs the write of a waiting device", () => {
  const SALES: Record<string, Changes> = {
    "a rule in `allows`": { votes: { increment: 50 } },
    "a unique constraint": { code: "A", votes: { increment: 5 } },
    "the value that it has seen": { title: "Paid", votes: { increment: 5 } },
  };

  /** Bob's resend waits in vain for the server's lost write. Ann's sale depends on Bob's resend. */
  const loseServerWrite = async (sale: Changes) => {
    const shop = await setUp();
    const { world, node, id, ann, bob, backUp, write } = shop;
    const other = await node.db.kinds.task.create({ area: "north", title: "Other", code: "A" });
    const restore = await backUp();
    world.grant("ann", AREAS, {
      allows: ({ after }) => Object(after?.attributes).votes < 50 || Object(after?.attributes).title === "Approved",
    });
    await node.db.kinds.task.modify(id, { status: "done" });
    await write(bob, { status: "open", title: "Approved" });
    await write(bob, { code: "B" }, other);
    await write(ann, sale);
    await restore();
    return shop;
  };
  const expectBusy = ({ db }: User) => expect(db.sync()).rejects.toMatchObject({ code: "server_busy" });

  test.for(Object.entries(SALES))("waits for that device because of %s", async ([, sale]) => {
    const { world, ann, bob, reports } = await loseServerWrite(sale);
    for (const user of [bob, ann]) await expectBusy(user);
    world.nowMs += WAIT_MS;
    await expectBusy(ann);
    for (const { db } of [bob, ann]) await db.sync();
    expect(reports()).toEqual([]);
  });

  test("is rejected if that device does not return", async () => {
    const { world, ann, bob } = await loseServerWrite({ votes: { increment: 50 } });
    for (const user of [bob, ann]) await expectBusy(user);
    world.nowMs += WAIT_MS + 60_000;
    await ann.db.sync();
    expect(ann.db.status().rejected).toMatchObject([{ code: "not_allowed" }]);
  });
});

describe("a finding", () => {
  test("does not cause the rejection of a payment that has seen the skipped value", async () => {
    const { world, id, ann, home, restore, write, resend, read } = await setUp();
    const assign = () => home().db.kinds.task.modify(id, { status: "assigned" });
    await assign();
    await write(ann, { status: "done" });
    await ann.db.transact(async ({ kinds: { task } }) => {
      await task.expect(id, { status: "done" });
      await task.modify(id, { status: "paid", votes: { increment: 50 } });
    });
    await ann.db.sync();
    await restore().then(assign);
    await resend(ann);
    expect([await read(), world.rejections, findingsOf(home()).length]).toEqual([["assigned", [], {}, 50], [], 1]);
  });

  test("names a new write that a resent deletion removes", async () => {
    const { id, ann, home, restore, resend } = await setUp();
    await ann.db.sync();
    await ann.db.kinds.task.delete(id);
    await ann.db.sync();
    await restore();
    for (const code of ["A", REMOVE]) await home().db.kinds.task.modify(id, { code });
    await resend(ann);
    expect(findingsOf(home())).toEqual([{ uuid: id, attribute: "code", user: "ann" }]);
  });

  test("is stored with the resend that a new write replaces, and lasts until it is acknowledged", async () => {
    const { world, id, ann, home, restore, write, resend, read } = await setUp();
    await write(ann, CLOSE);
    await restore();
    for (const changes of [CLOSE, REOPEN]) await home().db.kinds.task.modify(id, changes);
    home().commitError = new Error("The disk is full.");
    await expect(ann.db.sync()).rejects.toThrow();
    expect(findingsOf(home())).toEqual([]);
    home().commitError = undefined;
    await resend(ann);
    expect(await read()).toEqual([...OPEN, 12]);
    expect(findingsOf(home())).toEqual(
      ["status", "tags", "notes"].map((attribute) => ({ uuid: id, attribute, user: "ann" })),
    );
    expect(world.logged.filter((line) => String(line).includes(id))).toHaveLength(3);
    for (const loss of home().db.status().losses ?? []) await home().db.acknowledgeLoss(loss.id);
    expect(findingsOf(home())).toEqual([]);
  });

  test("names a new write that a slow clock has dated before the resend", async () => {
    const { world, id, ann, home, restore, write, resend } = await setUp();
    world.nowMs += 2 * DAY_MS;
    await write(ann, CLOSE);
    await restore(-DAY_MS);
    for (const status of ["done", "open"]) await home().db.kinds.task.modify(id, { status });
    await resend(ann);
    expect(findingsOf(home())).toMatchObject([{ attribute: "status" }]);
  });

  test.for(["resend", "edit during the outage"])(
    "names an unanswered write that replaces an unseen %s",
    async (other) => {
      const { id, ann, bob, home, restore, resend } = await setUp();
      await ann.db.sync();
      await ann.db.kinds.task.modify(id, { status: "done" });
      ann.device.failNextWrite("lose-response");
      await expect(ann.db.sync()).rejects.toThrow();
      await bob.db.sync();
      await bob.db.kinds.task.modify(id, { status: "open" });
      if (other === "resend") await bob.db.sync();
      await restore();
      await resend(bob);
      // The answer to the probe replaces the device's token.
      ann.device.failNextWrite("lose-request");
      await expect(ann.db.sync()).rejects.toThrow();
      await home().restart();
      await resend(ann);
      expect(findingsOf(home())).toEqual([{ uuid: id, attribute: "status", user: "ann" }]);
    },
  );

  test.for(["first", "last"])(
    "names a write that was confirmed only between two restores, and is resent %s",
    async (turn) => {
      const { id, ann, bob, home, restore, write, resend } = await setUp();
      await ann.db.sync();
      await ann.db.kinds.task.modify(id, { status: "done" });
      ann.device.failNextWrite("lose-response");
      await expect(ann.db.sync()).rejects.toThrow();
      await write(bob, { status: "open" });
      await restore();
      await resend(ann);
      await restore();
      await resend(...(turn === "first" ? [ann, bob] : [bob, ann]));
      expect(findingsOf(home())).toMatchObject([{ uuid: id, attribute: "status" }]);
    },
  );

  test("names no unanswered write that follows only its device's own writes, and writes that it has seen", async () => {
    const { id, ann, bob, restore, write, resend, read, reports } = await setUp();
    await write(bob, CLOSE);
    await ann.db.sync();
    for (const changes of [REOPEN, CLOSE, REOPEN]) await ann.db.kinds.task.modify(id, changes);
    ann.device.failNextWrite("lose-response");
    await expect(ann.db.sync()).rejects.toThrow();
    await restore();
    await resend(bob, ann);
    expect([await read(), reports()]).toEqual([[...OPEN, 22], []]);
  });

  test("names no ordinary retry to a node that had not written anything before", async () => {
    const { world, id, ann, home, moveTo, reports } = await setUp();
    moveTo(await world.addNode());
    await ann.db.sync();
    await home().db.kinds.task.modify(id, { status: "open" });
    await ann.db.kinds.task.modify(id, { status: "done" });
    ann.device.failNextWrite("lose-request");
    await expect(ann.db.sync()).rejects.toThrow();
    await ann.db.sync();
    expect(reports()).toEqual([]);
  });

  test("lists a bounded number of attributes, and the first of each user", async () => {
    const { node, id, ann, bob, home, backUp, write, resend } = await setUp();
    const ids = await Promise.all(
      Array.from({ length: 102 }, () => node.db.kinds.task.create({ area: "north", title: "Task" })),
    );
    const restore = await backUp();
    await ann.db.sync();
    for (const uuid of ids) await ann.db.kinds.task.modify(uuid, { status: "done" });
    await ann.db.sync();
    await write(bob, { status: "done" });
    await restore();
    for (const status of ["done", "open"]) await home().db.kinds.task.modifyAll({ area: "north" }, { status });
    await resend(ann, bob);
    expect(home().db.status().losses).toMatchObject([{ unlistedWrites: 3 }]);
    expect(findingsOf(home()).slice(99)).toEqual([{ uuid: id, attribute: "status", user: "bob" }]);
  });
});

describe("a faulty client", () => {
  const CLAIMS: Record<string, ValueChange>[] = [
    { status: { merge: "register", seen: "done", value: "open" } },
    { status: { merge: "register", seen: "open", value: "open" } },
    { status: { merge: "register", seen: 7, value: "open" } },
    { status: { merge: "register", value: "open", isDefault: true } },
    { tags: { merge: "set", add: [], remove: ["done"] } },
    { notes: { merge: "map", set: {}, remove: ["done"], seen: { done: true } } },
  ];

  test.for(CLAIMS)("cancels no write that it may not change: %j", async (changes) => {
    const { world, ann, bob, restore, write, resend, read } = await setUp();
    const protectedPart = ({ notes, status, tags }: Record<string, unknown> = {}) =>
      JSON.stringify([notes, status, tags]);
    world.grant("bob", AREAS, {
      allows: ({ after, before }) => protectedPart(before?.attributes) === protectedPart(after?.attributes),
    });
    await write(ann, CLOSE);
    await write(bob, { title: "Edited" });
    const before = await read();
    await restore();
    bob.device.prepare = falsify(changes);
    await resend(bob, ann);
    expect([await read(), world.rejections]).toEqual([before, []]);
  });

  test("outranks no write that is made after its resend", async () => {
    const { ann, bob, backUp, restore, write, resend, read } = await setUp();
    await write(bob, CLOSE);
    await restore();
    bob.device.prepare = falsify({});
    await resend(bob);
    const restoreAgain = await backUp();
    await write(ann, REOPEN);
    await restoreAgain();
    await resend(ann);
    expect(await read()).toEqual([...OPEN, 11]);
  });
});

test("a resend that only repeats a value is rejected if an earlier write has set a third value", async () => {
  const { ann, backUp, home, id, read, resend, world, write } = await setUp();
  await write(ann, { status: "open" });
  const [partner, restore] = [await world.addNode(), await backUp()];
  await partner.db.kinds.task.modify(id, { status: "done" });
  await write(ann, { status: "open", votes: { increment: 1 } });
  await restore();
  home().admit(partner);
  partner.admit(home());
  await world.pull(home(), partner);
  await resend(ann);
  expect(ann.db.status().rejected).toMatchObject([{ code: "version_mismatch", mayHaveBeenApplied: true }]);
  expect((await read())[0]).toBe("done");
});
