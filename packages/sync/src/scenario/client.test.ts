// Tests the client's API against a real sync route.
import { type Client, type ClientStorage, defineKinds, REMOVE, type Uuid } from "@concordat/client";
import * as v from "valibot";
import { describe, expect, expectTypeOf, onTestFinished, test } from "vitest";
import { LATER_KINDS } from "../testing/board-kinds.js";
import { type Board, DAY_MS, Device, SyncWorld, type WorldOptions } from "../testing/sync-world.js";

const setUp = async (options?: WorldOptions) => {
  const world = new SyncWorld(options);
  onTestFinished(() => world.close());
  const node = await world.addNode();
  world.grant("ann", ["north"], { kinds: ["task"], ...(!options && { kinds: ["task", "comment"] }) });
  const device = new Device(world, "ann");
  return { world, node, device, server: node.db.kinds };
};

const withTask = async () => {
  const all = await setUp();
  const id = await all.server.task.create({ area: "north", title: "x", votes: 10, tags: ["a"], notes: { a: 1, b: 1 } });
  const db = await all.device.openTab();
  await db.sync();
  return { ...all, id, db, task: db.kinds.task };
};

const attributesOf = async (db: Pick<Client<Board>, "kinds">, id: Uuid) => (await db.kinds.task.get(id))?.attributes;

describe("reads", () => {
  test("a kind on the client exposes all of the library's methods, except those that require a server", async () => {
    const { server, task } = await withTask();
    const callsOf = (object: object | null): string[] =>
      object === Object.prototype || object === null
        ? []
        : [...Object.getOwnPropertyNames(object), ...callsOf(Object.getPrototypeOf(object))];
    const isCall = (name: string) => typeof Reflect.get(server.task, name) === "function" && name !== "write";
    const missing = callsOf(server.task).filter((name) => isCall(name) && !(name in task));
    expect(missing.sort()).toEqual(["deletedEntries", "explain", "history", "put", "save"]);
    expectTypeOf<Exclude<keyof typeof server.task, keyof typeof task>>().toEqualTypeOf<
      "deletedEntries" | "explain" | "history" | "put" | "save"
    >();
    expectTypeOf(task.query).toEqualTypeOf(server.task.query);
  });

  test("queries, pages, totals and includes match the server's results, before and after the writes are sent", async () => {
    const { node, id, db } = await withTask();
    await db.transact(async ({ kinds }) => {
      for (let at = 0; at < 12; at += 1) {
        const values = { title: `Café ${at % 5}`, votes: at, tags: [`t${at % 3}`, "b"], blockedBy: id };
        const task = await kinds.task.create({ area: "north", ...values, ...(at % 4 && { due: new Date(at * 4e7) }) });
        await kinds.comment.create({ task, text: `${at}` });
      }
      await kinds.task.modifyAll({ votes: { gt: 8 } }, { status: "done", tags: { remove: ["b"] } });
      await kinds.task.deleteAll({ votes: 3 });
    });
    const answersOf = async ({ kinds: { task, comment } }: Pick<Client<Board>, "kinds">) => {
      const first = await task.query({ orderBy: "title", reverse: true, limit: 4 });
      const answers = [
        first,
        await task.query({ orderBy: "title", reverse: true, limit: 4, after: first.next }),
        await task.query({ where: { or: [{ status: "done" }, { tags: "t1" }] }, search: "cafe" }),
        await task.query({
          where: { due: { gte: new Date(1e8) } },
          include: { "comment.task": true, blockedBy: true },
        }),
        await comment.query({ where: { task: { where: { status: "done" } } }, total: true }),
        await task.query({ orderBy: ["status", { attribute: "votes", direction: "desc" }], limit: 5 }),
        await comment.query({ orderBy: { attribute: "text", locale: "de-u-kn" }, limit: 5 }),
        await task.getMany([id]),
        await task.first({ where: { title: { startsWith: "Café 2" } } }),
        [await comment.count(), await task.sum("votes"), await task.max("due"), [...(await task.countBy("tags"))]],
        await task.totals({ of: "votes", by: ["status", { attribute: "due", per: "day" }] }),
      ];
      const metadata = ["version", "createdAt", "modifiedAt", "unread"];
      return JSON.parse(JSON.stringify(answers, (key, value) => (metadata.includes(key) ? undefined : value)));
    };
    const predicted = await answersOf(db);
    await db.sync();
    expect(predicted).toEqual(await answersOf(node.db));
    expect(await answersOf(db)).toEqual(predicted);
    const { createdAt, modifiedAt } = (await node.db.get(id)) ?? {};
    expect(await db.kinds.task.get(id)).toMatchObject({ createdAt, modifiedAt });
  });

  test("live queries reflect writes from this tab, other tabs and the server, and stop when the client is closed", async () => {
    const { device, server, id, db, task } = await withTask();
    const results = task.live({ where: { status: "open" }, include: { "comment.task": true } })[Symbol.asyncIterator]();
    const totals = task.liveTotals({ of: "votes" })[Symbol.asyncIterator]();
    expect((await results.next()).value.added).toHaveLength(1);
    expect((await totals.next()).value).toMatchObject([{ sum: 10 }]);
    await (await device.openTab({ autoSync: true })).kinds.comment.create({ task: id, text: "hi" });
    expect((await results.next()).value.changed[0].included["comment.task"]).toHaveLength(1);
    await expect.poll(() => db.status().unsent).toBe(0);
    await server.task.modify(id, { status: "done", votes: { increment: 1 } });
    expect((await totals.next()).value).toMatchObject([{ sum: 11 }]);
    expect((await results.next()).value).toMatchObject({ entries: [], removed: [{ uuid: id }] });
    const pending = results.next();
    await db.close();
    expect((await pending).done).toBe(true);
    await expect(task.delete(id)).rejects.toMatchObject({ code: "closed" });
  });
});

describe("writes", () => {
  test("a write that passes complete attribute values is merged with other users' concurrent changes", async () => {
    const { node, server, id, db, task } = await withTask();
    const seen = await attributesOf(db, id);
    const form = { ...seen, votes: 12, tags: ["c"], notes: { a: 2, b: 1 }, due: new Date(5) };
    await task.modify(id, form, { seen });
    await server.task.modify(id, {
      title: "y",
      status: "done",
      votes: { increment: 5 },
      tags: { add: ["d"] },
      notes: { set: { b: 3 } },
    });
    await db.sync();
    const merged = { ...form, title: "y", status: "done", votes: 17, tags: ["c", "d"], notes: { a: 2, b: 3 } };
    for (const one of [db, node.db]) expect(await attributesOf(one, id)).toEqual(merged);
  });

  test("a form without seen is rejected after a concurrent edit, with advice to pass seen", async () => {
    const { server, id, db, task } = await withTask();
    await task.modify(id, { ...(await attributesOf(db, id)), due: new Date(5) });
    await server.task.modify(id, { title: "y" });
    await db.sync();
    expect(db.status().rejected).toMatchObject([
      { code: "version_mismatch", message: expect.stringContaining("seen") },
    ]);
  });

  test("writes that are not awaited apply in order", async () => {
    const { node, id, db, task } = await withTask();
    for (const title of ["a", "ab", "abc"]) void task.modify(id, { title });
    await db.sync();
    expect([(await attributesOf(node.db, id))?.title, db.status().rejected]).toEqual(["abc", []]);
  });

  test("a bulk write works if it fits into one transaction, and is explained otherwise", async () => {
    const { task } = await withTask();
    const rename = (title: string) => task.modifyAll({}, { title });
    expect(await rename("short")).toBe(1);
    const explained = { code: "transaction_too_large", message: expect.stringContaining("batchSize") };
    await expect(rename("y".repeat(600_000))).rejects.toMatchObject(explained);
  });

  test("an invalid write fails immediately, and is not queued", async () => {
    const { id, db, task } = await withTask();
    const mistakes = [
      [{ title: 7 }, "entry_invalid"],
      [{ title: REMOVE }, "entry_invalid"],
      [{ title: undefined }, "invalid_change"],
      [{ tags: [7] }, "entry_invalid"],
      [{ titel: "y" }, "invalid_change"],
      [{ title: null }, "invalid_change"],
      [{ notes: { set: { a: Number.NaN } } }, "invalid_change"],
      [{ votes: { by: "me", step: 1, total: 1 } }, "invalid_change"],
      [{ title: "y".repeat(600_000) }, "transaction_too_large"],
    ] as const;
    for (const [changes, code] of mistakes)
      await expect(task.modify(id, changes as object)).rejects.toMatchObject({ code });
    await expect(db.kinds.comment.delete(id)).rejects.toMatchObject({ code: "entry_not_found" });
    // @ts-expect-error: a client has no conditional writes.
    await expect(task.delete(id, { ifVersion: "1" })).rejects.toMatchObject({ code: "invalid_argument" });
    await expect(db.transact(({ kinds }) => kinds.task.delete(id).then(() => Promise.reject(7)))).rejects.toBe(7);
    expect([db.status().unsent, await task.count()]).toEqual([0, 1]);
  });

  test("a validator transforms a value, and values that JSON cannot represent arrive intact", async () => {
    const cents = v.pipe(v.number(), v.transform(Math.round));
    const kinds = defineKinds({
      task: {
        area: { type: "string", initial: "north" },
        cents: { type: cents },
        raw: { type: "bytes" },
        data: { type: "json" },
      },
    });
    const { node, device } = await setUp({ replica: { kinds } });
    const db = await device.openTab({ kinds });
    const others = { raw: Uint8Array.of(0, 255), data: { $bytes: null, large: 2n ** 60n } };
    const id = await db.kinds.task.create({ cents: 4, ...others, data: { ...others.data, omitted: undefined } });
    await db.kinds.task.modify(id, { cents: 499.9 });
    const predicted = (await db.kinds.task.get(id))?.attributes;
    await db.sync();
    expect(predicted).toEqual({ area: "north", cents: 500, ...others });
    for (const one of [db, node.db]) expect((await one.kinds.task.get(id))?.attributes).toEqual(predicted);
  });

  test("a client keeps working with a server whose schema is newer", async () => {
    const { node, id, db, task } = await withTask();
    await task.modify(id, { title: "renamed since" });
    await task.modify(id, { code: "dropped since" });
    await node.restart(LATER_KINDS);
    await db.sync();
    expect(await attributesOf(node.db, id)).toMatchObject({ name: "renamed since" });
    expect(await attributesOf(db, id)).toMatchObject({ title: "renamed since" });
    expect(db.status().rejected).toMatchObject([
      { code: "invalid_change", writes: [{ changes: { code: "dropped since" } }] },
    ]);
  });
});

describe("rejections", () => {
  test("rejected transactions are kept for retrying or discarding, and do not block the queue", async () => {
    const { node, device, server, id, db, task } = await withTask();
    await task.modify(id, { title: "mine" });
    await task.modify(id, { notes: { set: { a: 7 } } });
    await db.kinds.comment.create({ task: await task.create({ area: "north", title: "twin", code: "c" }) });
    await task.modify(id, { votes: { increment: 1 } });
    await server.task.modify(id, { title: "theirs", code: "c", notes: { set: { a: 5 } } });
    await db.sync();
    await db.close();

    const reopened = await device.openTab();
    const { rejected } = reopened.status();
    expect(rejected.map(({ code }) => code)).toEqual(["version_mismatch", "version_mismatch", "unique_violation"]);
    expect(rejected[0]).toMatchObject({
      entry: id,
      mayHaveBeenApplied: false,
      writes: [{ changes: { title: "mine" } }],
    });
    expect(await attributesOf(reopened, id)).toMatchObject({ title: "theirs", votes: 11, notes: { a: 5, b: 1 } });
    for (const [at, one] of [...rejected, ...rejected].entries())
      await (at % 3 < 2 ? reopened.retry(one.id) : reopened.discard(one.id));
    expect(reopened.status()).toMatchObject({ unsent: 2, rejected: [] });
    await reopened.sync();
    expect(await attributesOf(node.db, id)).toMatchObject({ title: "mine", notes: { a: 7, b: 1 } });
  });

  test("a transaction that a proxy rejects as too large does not block later transactions", async () => {
    const { node, device, id } = await withTask();
    const fetch: Device["fetch"] = async (url, init) =>
      init.body.length > 5_000 ? new Response("Too large", { status: 413 }) : device.fetch(url, init);
    const db = await device.openTab({ fetch });
    for (const length of [3_000, 6_000, 3_000]) await db.kinds.comment.create({ task: id, text: "x".repeat(length) });
    await db.sync();
    expect(db.status().rejected).toMatchObject([{ code: "entry_too_large", mayHaveBeenApplied: false }]);
    expect(await node.db.kinds.comment.count()).toBe(2);
  });

  test("while a write keeps failing on the server, the client backs off and keeps reporting the problem", async () => {
    const { world, device, id } = await withTask();
    world.grant("ann", ["north"], { allows: () => Promise.reject(new Error("The service is down.")) });
    const pauses: number[] = [];
    const sleep = async (ms: number, signal?: AbortSignal): Promise<void> => {
      // Skip the backoff delays, but not the request and transaction timeouts.
      if (world.logged.length === 0 || ms > 15_000 || pauses.length === 6) return world.clock.sleep(ms, signal);
      pauses.push(ms);
    };
    const db = await device.openTab({ ports: { clock: { ...world.clock, sleep } }, autoSync: true });
    await db.kinds.task.delete(id);
    await expect.poll(() => pauses.length).toBe(6);
    expect(pauses[5]).toBeGreaterThan(7_000);
    expect(db.status()).toMatchObject({ unsent: 1, rejected: [], problem: { code: "server_error" } });
  });

  test("a captive portal's login page is not mistaken for a write confirmation", async () => {
    const { device, id } = await withTask();
    const db = await device.openTab({ fetch: async () => new Response("<h1>Welcome</h1>") });
    await db.kinds.task.delete(id);
    await expect(db.sync()).rejects.toMatchObject({ code: "server_error" });
    expect(db.status().unsent).toBe(1);
  });
});

describe("storage", () => {
  const rowsOf = async (storage: ClientStorage) => {
    const store = await storage.open(`concordat ${JSON.stringify(["http://localhost/sync", "ann"])}`);
    return { store, rows: await store.read() };
  };

  test("a write fails if the storage quota is exceeded, and earlier writes still reach the server", async () => {
    const { node, device, id } = await withTask();
    let isFull = false;
    const storage: ClientStorage = {
      open: async (name) => {
        const store = await device.storage.open(name);
        const full = new DOMException("No space.", "QuotaExceededError");
        return { ...store, write: (...given) => (isFull ? Promise.reject(full) : store.write(...given)) };
      },
    };
    const db = await device.openTab({ storage });
    await db.sync();
    await db.kinds.task.modify(id, { votes: { increment: 1 } });
    isFull = true;
    await expect(db.kinds.task.modify(id, { title: "lost?" })).rejects.toMatchObject({ code: "storage_full" });
    await expect(db.sync()).rejects.toMatchObject({ code: "storage_full" });
    expect(await attributesOf(node.db, id)).toMatchObject({ title: "x", votes: 11 });
    isFull = false;
    await db.sync();
    expect(await attributesOf(db, id)).toMatchObject({ title: "x", votes: 11 });
  });

  test("an open tab saves its unsent writes if the browser evicts the storage", async () => {
    const { node, device, id, db, task } = await withTask();
    await task.modify(id, { title: "unsent" });
    const { store, rows } = await rowsOf(device.storage);
    await store.write(new Map([...rows.keys()].map((key) => [key, undefined])), { key: "none", value: undefined });
    await db.close();
    const reopened = await device.openTab();
    await reopened.sync();
    for (const one of [reopened, node.db]) expect((await attributesOf(one, id))?.title).toBe("unsent");
  });

  test("confirmed transactions are removed after six days", async () => {
    const { world, device, id, db, task } = await withTask();
    const kept = async () => [...(await rowsOf(device.storage)).rows.keys()].filter((key) => key.startsWith("outbox"));
    await task.modify(id, { title: "y" });
    await db.sync();
    world.nowMs += 6 * DAY_MS;
    await db.sync();
    expect(await kept()).toHaveLength(1);
    world.nowMs += 1;
    await db.sync();
    expect(await kept()).toEqual([]);
  });

  test("erasing with discardUnsent removes all data, and closes the client in other tabs", async () => {
    const { device, id, db, task } = await withTask();
    const other = await device.openTab();
    await task.modify(id, { title: "unsent" });
    await db.close({ erase: true, discardUnsent: true });
    expect([...(await rowsOf(device.storage)).rows.keys()].sort()).toEqual(["head", "revision"]);
    await expect(other.sync()).rejects.toMatchObject({ code: "closed" });
    expect([await other.kinds.task.count(), other.status().problem?.code]).toEqual([0, "closed"]);
    const again = await device.openTab();
    await again.sync();
    expect((await attributesOf(again, id))?.title).toBe("x");
  });
});
