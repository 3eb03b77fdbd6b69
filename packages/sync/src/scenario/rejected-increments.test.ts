// A node is restored, and a resent transaction is rejected there, although the node's partner has applied it.
// Each increment is a power of ten, so the counter shows how often each one counts.
import type { ClientTransaction } from "@concordat/client";
import { describe, expect, test, vi } from "vitest";
import { oneDevice, syncWithin } from "../testing/one-device.js";
import { votesOn, withoutMembers } from "../testing/plain-client.js";
import { CLIENT_VERSIONS, type ClientVersion, loadClient } from "../testing/released-library.js";
import { type Board, DAY_MS } from "../testing/sync-world.js";

interface Situation {
  /** Whether the partner receives the original before the restore. */
  readonly returns?: boolean;
  /** Whether the client sends neither `mayHaveCounted` nor `repeats`. */
  readonly isUnmarked?: boolean;
  readonly version?: ClientVersion;
}

const setUp = async ({ isUnmarked, returns = true, version }: Situation = {}) => {
  const { world, node, id, db: current, device } = await oneDevice(1);
  const db = version ? await device.withNewStorage().openTab({}, await loadClient(version)) : current;
  if (isUnmarked) device.prepare = async (request) => withoutMembers(request, "mayHaveCounted", "repeats");
  const partner = await world.addNode();
  await db.sync();
  const restore = await node.backUp();
  const sync = () => syncWithin(db, 3);
  const vote = async (increment: number): Promise<void> => {
    await db.kinds.task.modify(id, { votes: { increment } });
    await sync();
  };
  return {
    world,
    node,
    id,
    db,
    device,
    restore,
    sync,
    vote,
    /** Queues the transaction that will be rejected. */
    writeOriginal: () =>
      db.transact(async ({ kinds }) => {
        await kinds.task.modify(id, { votes: { increment: 1 } });
        await kinds.project.create({ area: "north" });
      }),
    loseNode: async (): Promise<void> => {
      if (returns) await world.meet();
      await restore();
    },
    forbidProjects: () => world.grant("ann", ["north"], { kinds: ["task"] }),
    /** Removes the cause, and retries the only rejected item. */
    retry: async (amend: Work = () => undefined): Promise<void> => {
      world.grant("ann", ["north"]);
      await sync();
      expect(db.status().rejected).toMatchObject([{ mayHaveBeenApplied: true }]);
      await db.retry(db.status().rejected[0]?.id ?? "", amend);
      await sync();
    },
    /** Lets the nodes meet, and returns the counter and the number of findings that name it. */
    settle: async () => {
      await world.meet();
      expect(await votesOn(partner, id)).toBe(await votesOn(node, id));
      const findings = node.db.status().losses?.flatMap(({ unorderedWrites = [] }) => unorderedWrites) ?? [];
      return { votes: await votesOn(node, id), findings: findings.filter(({ uuid }) => uuid === id).length };
    },
  };
};

type Test = Awaited<ReturnType<typeof setUp>>;
type Work = (transaction: ClientTransaction<Board>) => unknown;

/** Each cause ends with the rejection of the increment 1. */
const CAUSES = {
  "the node rejects a resend": async ({ forbidProjects, loseNode, sync, writeOriginal }: Test) => {
    await writeOriginal().then(sync);
    await loseNode();
    forbidProjects();
    await sync();
  },
  "the node rejects an unanswered transaction": async ({ db, device, ...steps }: Test) => {
    await steps.writeOriginal();
    device.failNextWrite("lose-response");
    await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
    await steps.loseNode();
    steps.forbidProjects();
    await steps.sync();
  },
  "a proxy refuses a resend": async ({ loseNode, node, sync, writeOriginal }: Test) => {
    await writeOriginal().then(sync);
    await loseNode();
    const { handle } = node;
    node.handle = async (request) =>
      (await request.clone().text()).includes('"create"') ? new Response("", { status: 413 }) : handle(request);
    await sync();
    node.handle = handle;
  },
  "the transaction has expired": async ({ loseNode, sync, world, writeOriginal }: Test) => {
    await writeOriginal().then(sync);
    await loseNode();
    world.nowMs += 6.5 * DAY_MS;
    await sync();
  },
};

const reject = CAUSES["the node rejects a resend"];

describe.for(Object.entries(CAUSES))("if %s", ([name, cause]) => {
  test.for([false, true])("a later increment hides no original (unmarked: %s)", async (isUnmarked) => {
    const steps = await setUp({ isUnmarked });
    await cause(steps);
    await steps.vote(10);
    // The node reports the counters that it has rejected, because their retry would count as new.
    const isReported = isUnmarked && name.startsWith("the node rejects");
    expect(await steps.settle()).toEqual({ votes: 11, findings: isReported ? 1 : 0 });
  });

  test.for([true, false])("a retry counts once (the original returns: %s)", async (returns) => {
    const steps = await setUp({ returns });
    await cause(steps);
    await steps.vote(10);
    await steps.retry();
    expect(await votesOn(steps.node, steps.id)).toBe(11);
    expect(await steps.settle()).toEqual({ votes: 11, findings: 0 });
  });
});

describe.for(CLIENT_VERSIONS)("the client %s that takes its new ID after a long silence", (version) => {
  /** Returns the gaps that a further restore causes. It loses a write before the silence, and a write after it. */
  const findGapsAfter = async (silentDays: number) => {
    const steps = await setUp({ version });
    const { db, node, sync, vote, world } = steps;
    await reject(steps);
    await world.meet();
    const restore = await node.backUp();
    await db.kinds.task.create({ area: "north", title: "Before the silence" });
    await sync();
    world.nowMs += silentDays * DAY_MS;
    await vote(10);
    await restore();
    await sync();
    expect(await votesOn(node, steps.id)).toBe(11);
    return node.db.status().losses?.flatMap(({ gaps = [] }) => gaps) ?? [];
  };

  test("causes no gap if it can resend every lost write", async () => {
    expect(await findGapsAfter(0.5)).toEqual([]);
  });

  test("causes a gap if a lost write has expired during the silence", async () => {
    expect(await findGapsAfter(6.5)).not.toEqual([]);
  });
});

test.for([true, false])(
  "a retry counts once among later resends, and after another restore (returns: %s)",
  async (returns) => {
    const steps = await setUp({ returns });
    await steps.writeOriginal();
    await steps.vote(10);
    await steps.loseNode();
    steps.forbidProjects();
    await steps.sync();
    await steps.vote(100);
    await steps.retry();
    expect(await votesOn(steps.node, steps.id)).toBe(111);
    await steps.restore();
    await steps.sync();
    expect(await steps.settle()).toEqual({ votes: 111, findings: 0 });
  },
);

test("a further restore does not reopen the client's ID", async () => {
  const steps = await setUp();
  await reject(steps);
  await steps.restore();
  await steps.vote(10);
  expect(await steps.settle()).toEqual({ votes: 11, findings: 0 });
});

test.for([
  { days: 0, hasGap: false },
  { days: 6.5, hasGap: true },
])("a restore after the new ID causes a gap only if writes have expired: %j", async ({ days, hasGap }) => {
  const steps = await setUp({ returns: false });
  await steps.vote(100);
  await reject(steps);
  await steps.vote(10);
  steps.world.nowMs += days * DAY_MS;
  await steps.sync();
  await steps.restore();
  await steps.sync();
  expect(steps.node.db.status().losses?.some(({ gaps }) => gaps) ?? false).toBe(hasGap);
  expect(await votesOn(steps.node, steps.id)).toBe(hasGap ? 0 : 110);
});

test("a retry that is rejected again may still have been applied, and counts once", async () => {
  const { db, ...steps } = await setUp();
  await reject({ db, ...steps });
  await db.retry(db.status().rejected[0]?.id ?? "");
  await steps.vote(10);
  await steps.retry();
  expect(await steps.settle()).toEqual({ votes: 11, findings: 0 });
});

test("a retry after the original has returned changes no counter", async () => {
  const steps = await setUp();
  await reject(steps);
  await steps.settle();
  await steps.retry();
  expect(await steps.settle()).toEqual({ votes: 1, findings: 0 });
});

test.for([true, false])("an amended retry counts with its new amount (the original returns: %s)", async (returns) => {
  const steps = await setUp({ returns });
  await reject(steps);
  await steps.retry(({ kinds }) => kinds.task.modify(steps.id, { votes: { increment: 10 } }));
  expect(await steps.settle()).toEqual({ votes: 11, findings: 0 });
});

test.for([0, 1])("a retried entry that began at %i counts its later increments once", async (votes) => {
  const { db, node, world, ...steps } = await setUp();
  const { result: id } = await db.transact(async ({ kinds }) => {
    await kinds.project.create({ area: "north" });
    return kinds.task.create({ area: "north", title: "Buy tea", votes });
  });
  await db.kinds.task.modify(id, { votes: { increment: 10 } });
  await steps.sync();
  await steps.loseNode();
  steps.forbidProjects();
  // The second transaction waits in case another device has its entry.
  await expect(steps.sync()).rejects.toMatchObject({ code: "server_busy" });
  world.nowMs += DAY_MS;
  await steps.retry();
  expect(await votesOn(node, id)).toBe(votes + 10);
  await world.meet();
  expect(await votesOn(node, id)).toBe(votes + 10);
});

test("a retried creation claims no later edit of its returned original, and keeps that edit", async () => {
  const { db, device, node, world, ...steps } = await setUp();
  const { result: id } = await db.transact(async ({ kinds }) => {
    await kinds.project.create({ area: "north" });
    return kinds.task.create({ area: "north", title: "Buy tea" });
  });
  await steps.sync();
  await steps.loseNode();
  steps.forbidProjects();
  await steps.sync();
  await world.meet();
  await node.db.kinds.task.modify(id, { title: "Buy coffee" });
  const sent: string[] = [];
  device.prepare = async (request) => {
    sent.push(JSON.stringify(request.writes));
    return request;
  };
  await steps.retry();
  expect(sent.join()).toContain("Buy tea");
  expect(sent.join()).not.toContain("Buy coffee");
  expect((await db.kinds.task.get(id))?.attributes.title).toBe("Buy coffee");
});

test("a retry counts after a request was lost, and its only node then rejected the transaction", async () => {
  const { db, device, ...steps } = await setUp();
  await steps.writeOriginal();
  device.failNextWrite("lose-request");
  steps.forbidProjects();
  await steps.sync();
  await steps.vote(10);
  await steps.retry();
  expect(await steps.settle()).toEqual({ votes: 11, findings: 0 });
});

test("a rejection that no node can have applied keeps the client's ID", async () => {
  const { device, ...steps } = await setUp();
  steps.forbidProjects();
  await steps.writeOriginal();
  await steps.vote(10);
  expect(new Set(device.sent.map((body) => JSON.parse(body).client)).size).toBe(1);
});

describe("the node reports the counter", () => {
  test("if the original's ID has stayed open", async () => {
    const { device, ...steps } = await setUp();
    await steps.writeOriginal();
    device.failNextWrite("lose-request");
    device.prepare = async (request) => withoutMembers(request, "mayHaveCounted");
    steps.forbidProjects();
    await steps.sync();
    await steps.vote(10);
    await steps.retry();
    expect(await steps.settle()).toEqual({ votes: 11, findings: 1 });
  });

  test("if it could not recognize the retry of a client that marks no repeats", async () => {
    const { db, id, world, ...steps } = await setUp({ isUnmarked: true });
    await steps.vote(1);
    await steps.loseNode();
    world.grant("ann", ["north"], { writes: [] });
    await steps.sync();
    expect(await steps.settle()).toEqual({ votes: 1, findings: 1 });
  });

  test("if the device retries a rejection that was stored without marks", async () => {
    const steps = await setUp();
    await reject(steps);
    await steps.db.close();
    const store = await steps.device.openStore();
    const rows = await store.read();
    const unmarked = new Map([...rows].map(([key, text]) => [key, text.replace(/,"repeats":\[.*?\]/, "")]));
    expect(unmarked).not.toEqual(rows);
    await store.write(unmarked, { key: "revision", value: rows.get("revision") });

    const db = await steps.device.openTab();
    steps.world.grant("ann", ["north"]);
    await db.retry(db.status().rejected[0]?.id ?? "");
    await syncWithin(db, 3);
    expect(await steps.settle()).toEqual({ votes: 2, findings: 1 });
  });
});

test("a client without marks hides no original, even if the response to its placeholder is lost", async () => {
  const { device, ...steps } = await setUp({ isUnmarked: true });
  device.faultOf = ({ writes }) => (writes[0]?.operations?.length === 0 ? "lose-response" : undefined);
  await CAUSES["a proxy refuses a resend"]({ device, ...steps });
  await steps.vote(10);
  expect(await steps.settle()).toEqual({ votes: 11, findings: 0 });
});

describe("a device shows an unsent retry once", () => {
  const readVotes = async ({ db, id }: Test) => (await db.kinds.task.get(id))?.attributes.votes;

  const retryOffline = async ({ db }: Test, amend: Work = () => undefined): Promise<void> => {
    await db.retry(db.status().rejected[0]?.id ?? "", amend);
    expect(db.status().unsent).toBeGreaterThan(0);
  };

  describe.for(Object.entries(CAUSES))("if %s", ([, cause]) => {
    test.for([true, false])("and the original has returned: %s", async (hasReturned) => {
      const steps = await setUp();
      await cause(steps);
      await steps.vote(10);
      if (hasReturned) await steps.settle();
      await steps.sync();
      await retryOffline(steps);
      expect(await readVotes(steps)).toBe(11);
    });
  });

  test("if the original returns while the retry is queued, and the node is then restored again", async () => {
    const steps = await setUp();
    await reject(steps);
    await retryOffline(steps);
    // The first request after a failure has no operations, and the retry never gets through.
    steps.device.faultOf = ({ writes }) => (writes.some((one) => one.operations?.length) ? "lose-request" : undefined);
    for (const change of [steps.settle, steps.restore]) {
      await change();
      await expect(steps.sync()).rejects.toMatchObject({ code: "offline" });
      expect(await readVotes(steps)).toBe(1);
    }
  });

  test("if the original returns after the node has checked the counter, but before it reads the entries", async () => {
    const steps = await setUp();
    await reject(steps);
    await steps.sync();
    const { db } = steps.node;
    const transact = db.transact.bind(db);
    // That check is the first transaction of a request without writes.
    vi.spyOn(db, "transact").mockImplementationOnce((work) => transact(work).finally(() => steps.world.meet()));
    await steps.db.sync();
    expect(await readVotes(steps)).toBe(1);
    await retryOffline(steps);
    expect(await readVotes(steps)).toBe(1);
  });

  test("if its entries are still those from before the restore", async () => {
    const steps = await setUp();
    steps.device.faultOf = () => (steps.db.status().rejected.length > 0 ? "lose-request" : undefined);
    await expect(reject(steps)).rejects.toMatchObject({ code: "offline" });
    await retryOffline(steps);
    expect(await readVotes(steps)).toBe(1);
  });

  test("to the callback that corrects it, and to another tab", async () => {
    const steps = await setUp();
    await reject(steps);
    await steps.settle();
    await steps.sync();
    await retryOffline(steps, ({ kinds }) => kinds.task.modify(steps.id, { votes: 5 }));
    expect(await readVotes({ ...steps, db: await steps.device.openTab() })).toBe(5);
    steps.world.grant("ann", ["north"]);
    await steps.sync();
    expect(await steps.settle()).toEqual({ votes: 5, findings: 0 });
  });

  test("if a later total under an open ID has hidden the original", async () => {
    const steps = await setUp();
    await steps.writeOriginal();
    steps.device.failNextWrite("lose-request");
    steps.device.prepare = async (request) => withoutMembers(request, "mayHaveCounted");
    steps.forbidProjects();
    await steps.sync();
    await steps.vote(10);
    await retryOffline(steps);
    expect(await readVotes(steps)).toBe(11);
  });
});

test("`hasOriginals` does not distinguish an entry that the user may not read from a missing entry", async () => {
  const { device, ...steps } = await setUp();
  const readAnswers = async (): Promise<unknown> => {
    await steps.sync();
    return JSON.parse(device.heard.at(-1) ?? "").hasOriginals;
  };
  await reject({ device, ...steps });
  await steps.settle();
  expect(await readAnswers()).toEqual([true]);
  await steps.node.db.kinds.task.modify(steps.id, { area: "south" });
  expect(await readAnswers()).toEqual([false]);
});

test("an edit that was rejected before its entry's retried creation is retried after that creation", async () => {
  const { db, node, world, ...steps } = await setUp({ returns: false });
  const { result: id } = await db.transact(async ({ kinds }) => {
    await kinds.project.create({ area: "north" });
    return kinds.task.create({ area: "north", title: "Buy tea", votes: 1 });
  });
  await db.kinds.task.modify(id, { title: "Buy milk", votes: { increment: 10 } });
  await steps.sync();
  await steps.loseNode();
  steps.forbidProjects();
  // The edit waits in case another device has its entry, and the user retries the creation meanwhile.
  await expect(steps.sync()).rejects.toMatchObject({ code: "server_busy" });
  await db.retry(db.status().rejected[0]?.id ?? "");
  await db.kinds.task.modify(id, { title: "Buy rice", votes: { increment: 100 } });
  world.nowMs += DAY_MS;
  await syncWithin(db, 6);
  expect(db.status().rejected.map(({ writes }) => writes.length)).toEqual([4]);
  await steps.retry();
  expect([await votesOn(node, id), db.status().rejected]).toEqual([111, []]);
});

test("an ordinary item keeps its order if a value names an entry before that entry is created", async () => {
  const { db, id, node, sync, world } = await setUp();
  const uuid = db.newUuid();
  await db.kinds.task.modify(id, { title: uuid, status: "drafting" });
  await db.transact(async ({ kinds }) => {
    await kinds.project.create({ area: "north" }, { uuid });
    await kinds.task.modify(id, { status: "done" });
  });
  world.grant("ann", ["north"], { kinds: ["project"] });
  await sync();
  world.grant("ann", ["north"]);
  await sync();
  for (const item of db.status().rejected) await db.retry(item.id);
  await sync();
  expect((await node.db.kinds.task.get(id))?.attributes).toMatchObject({ title: uuid, status: "done" });
});

describe("with more originals than one request can name", () => {
  /** Rejects a transaction that brings 101 counters to 5, and lets its original return. */
  const rejectMany = async (votes: number | { increment: number }) => {
    const { db, node, world } = await oneDevice(1);
    const createTask = () => node.db.kinds.task.create({ area: "north", title: "Tea", votes: 2 });
    const ids = await Promise.all(Array.from({ length: 101 }, createTask));
    await world.addNode();
    await db.sync();
    const restore = await node.backUp();
    await db.transact(({ kinds }) => Promise.all(ids.map((uuid) => kinds.task.modify(uuid, { votes }))));
    await db.sync();
    await world.meet();
    await restore();
    world.grant("ann", ["north"], { allows: () => false });
    await syncWithin(db, 3);
    world.grant("ann", ["north"]);
    await world.meet();
    await syncWithin(db, 3);
    const last = ids[100] as (typeof ids)[number];
    const settle = () => syncWithin(db, 3).then(() => votesOn(node, last));
    return { db, item: db.status().rejected[0]?.id ?? "", last, settle };
  };

  test("a count on top of an unsent retry throws until the retry has been sent", async () => {
    const { db, item, last, settle } = await rejectMany({ increment: 3 });
    const count = ({ kinds }: Pick<ClientTransaction<Board>, "kinds">) => kinds.task.modify(last, { votes: 20 });
    await expect(db.retry(item, count)).rejects.toMatchObject({ code: "version_mismatch", entry: last });
    await db.retry(item);
    await expect(count(db)).rejects.toMatchObject({ code: "version_mismatch", entry: last });
    expect(await settle()).toBe(5);
    await count(db);
    expect(await settle()).toBe(20);
  });

  test("a retried count does not undo its returned original", async () => {
    const { db, item, settle } = await rejectMany(5);
    await db.retry(item);
    expect([await settle(), db.status().rejected]).toEqual([5, []]);
  });
});
