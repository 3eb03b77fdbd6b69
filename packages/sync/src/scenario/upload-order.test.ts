// Tests that files keep their place among transactions, through rejections, stalls and the loss of a node.

import type { Client, Uuid } from "@concordat/client";
import { REMOVE } from "@concordat/replica";
import { StorageError } from "@concordat/storage";
import { describe, expect, test } from "vitest";
import { jpeg, photoWorld, storedFile } from "../testing/photo-world.js";
import { loadClient } from "../testing/released-library.js";
import { type Board, DAY_MS } from "../testing/sync-world.js";

const codesOf = (db: Pick<Client<Board>, "status">) => db.status().rejected.map(({ code }) => code);

const firstRejected = (db: Pick<Client<Board>, "status">): string => db.status().rejected[0]?.id as string;

/** A comment stands for a report, which nobody may change once it or its task has been submitted. */
const reportWorld = async () => {
  const all = await photoWorld();
  const { comment, db, world } = all;
  const grant = (refusedFile?: string): void =>
    world.grant("ann", ["north"], {
      allows: async ({ after, before, kind }, { kinds }) => {
        const { photo, task } = Object(after?.attributes);
        if (kind !== "comment" || after === undefined) return true;
        if (photo && Buffer.from(photo.bytes).toString() === refusedFile) return false;
        return before?.attributes.text !== "submitted" && (await kinds.task.get(task))?.attributes.status === "open";
      },
    });
  grant();
  const sign = async (id: Uuid = all.id): Promise<void> => {
    await comment.putFile(id, "photo", jpeg("signature"));
    await comment.modify(id, { text: "submitted" });
  };
  const sell = () => db.kinds.project.create({ area: "north" });
  const counts = async ({ db: { kinds } } = all.node) => ({
    submitted: await kinds.comment.count({ text: "submitted" }),
    sales: await kinds.project.count(),
  });
  /** Syncs every 15 seconds, whatever the outcome. */
  const syncFor = async (ms: number): Promise<void> => {
    for (const endMs = world.nowMs + ms; world.nowMs <= endMs; world.nowMs += 15_000)
      await db.sync().catch(() => undefined);
  };
  return { ...all, counts, grant, sell, sign, syncFor };
};

const reset = (): Promise<never> => Promise.reject(new TypeError("The connection was reset."));

describe("a transaction", () => {
  test.for(["entry", "parent"])("on an upload's %s waits for it, and the status says so", async (target) => {
    const { comment, db, id, onNode, sell, task } = await reportWorld();
    await comment.putFile(id, "photo", jpeg("signature"));
    await db.kinds.task.modify(task, { votes: { increment: 1 } });
    await comment.create({ task });
    expect(db.status()).not.toHaveProperty("waitingForUpload");
    await (target === "entry"
      ? comment.modify(id, { text: "submitted" })
      : db.kinds.task.modify(task, { status: "submitted" }));
    await sell();
    expect(db.status()).toMatchObject({ unsent: 5, waitingForUpload: 2 });
    await db.sync();
    expect([await onNode(), db.status()]).toEqual(["signature", { unsent: 0, rejected: [], hasData: true }]);
  });

  test("on an upload's parent still waits after the file's entry has left the device", async () => {
    const { comment, db, device, id, node, task } = await photoWorld();
    device.intercept = reset;
    await comment.putFile(id, "photo", jpeg("signature"));
    await db.kinds.task.modify(task, { status: "submitted" });
    const elsewhere = await node.db.kinds.task.create({ area: "south", title: "Yard" });
    await node.db.kinds.comment.modify(id, { task: elsewhere });
    for (let round = 0; round < 2; round += 1) await db.sync().catch(() => undefined);
    expect(await comment.get(id)).toBeUndefined();
    expect((await node.db.kinds.task.get(task))?.attributes.status).toBe("open");
  });

  test("gets the file that it followed, even if that file has been replaced since", async () => {
    const { world, comment, db, id, onNode } = await photoWorld();
    world.grant("ann", ["north"], { allows: ({ after }) => Object(after?.attributes).photo !== undefined });
    await comment.putFile(id, "photo", jpeg("first"));
    await comment.modify(id, { text: "submitted" });
    await comment.putFile(id, "photo", jpeg("second"));
    await db.sync();
    expect([codesOf(db), await onNode()]).toEqual([[], "second"]);
  });

  test("is released by removing a file that cannot be sent", async () => {
    const { comment, counts, db, device, id, sign, syncFor } = await reportWorld();
    device.intercept = (deliver, method) => (method === "PUT" ? reset() : deliver());
    await sign();
    await syncFor(120_000);
    expect(db.status()).toMatchObject({ rejected: [], waitingForUpload: 1 });
    await comment.deleteFile(id, "photo");
    await db.sync();
    expect(await counts()).toMatchObject({ submitted: 1 });
  });
});

describe("a rejected upload", () => {
  test("forms one item with the transactions that waited, which a retry sends in order", async () => {
    const { comment, counts, db, grant, onNode, sell, task } = await reportWorld();
    grant("signature");
    const ids = [await comment.create({ task }), await comment.create({ task })];
    for (const id of ids) await comment.putFile(id, "photo", jpeg("signature"));
    const { result: bill } = await db.transact(async ({ kinds }) => {
      await kinds.task.modify(task, { status: "submitted" });
      return kinds.task.create({ area: "north", title: "Bill" });
    });
    await db.kinds.task.create({ area: "north", title: "Reminder", blockedBy: bill });
    await sell();
    await db.sync();
    expect(db.status().rejected).toMatchObject([{ code: "not_allowed", writes: { length: 5 } }]);
    expect(await counts()).toMatchObject({ sales: 1 });
    const photo = db.status().rejected[0]?.writes[0]?.changes.photo as { sha256: string };
    expect(await (await db.getRejectedFile(photo))?.text()).toBe("signature");
    grant();
    await db.retry(firstRejected(db));
    await db.sync();
    expect([codesOf(db), await onNode(ids[0]), await onNode(ids[1])]).toEqual([[], "signature", "signature"]);
    expect([await db.kinds.task.count(), await db.getRejectedFile(photo)]).toEqual([3, undefined]);
  });

  test.for(["another", undefined])("is left out of a retry once the user has chosen the file %s", async (text) => {
    const { comment, counts, db, grant, id, onNode, sign } = await reportWorld();
    grant("signature");
    await sign();
    await db.sync();
    await (text ? comment.putFile(id, "photo", jpeg(text)) : comment.deleteFile(id, "photo"));
    await db.sync();
    await db.retry(firstRejected(db));
    await db.sync();
    expect([codesOf(db), await onNode(), await counts()]).toMatchObject([[], text, { submitted: 1 }]);
  });

  test("keeps its place when it is retried with its new entry", async () => {
    const { world, comment, db, grant, onNode, sign, task } = await reportWorld();
    world.grant("ann", ["north"], { writes: [] });
    const id = await comment.create({ task });
    await sign(id);
    await db.sync();
    grant();
    await db.retry(firstRejected(db));
    await db.sync();
    expect([codesOf(db), await onNode(id)]).toEqual([[], "signature"]);
  });
});

describe("a slow upload", () => {
  test.for([
    ["is reset", reset],
    ["is blocked by a firewall", async () => new Response("", { status: 403 })],
  ] as const)("that %s delays a sale for one minute, and nothing is lost", async ([, fail]) => {
    const { counts, db, device, onNode, sell, sign, syncFor } = await reportWorld();
    const { intercept } = device;
    device.intercept = fail;
    await sign();
    await sell();
    await syncFor(45_000);
    expect([codesOf(db), await counts()]).toEqual([[], { submitted: 0, sales: 0 }]);
    await syncFor(0);
    expect([codesOf(db), await counts()]).toEqual([["upload_stalled"], { submitted: 0, sales: 1 }]);
    device.intercept = intercept;
    await db.retry(firstRejected(db));
    await db.sync();
    expect([codesOf(db), await onNode(), await counts()]).toEqual([[], "signature", { submitted: 1, sales: 1 }]);
  });

  test("does not give each further upload another minute", async () => {
    const { comment, counts, db, device, sell, sign, syncFor, task } = await reportWorld();
    device.intercept = reset;
    for (const _ of [1, 2, 3]) await sign(await comment.create({ task }));
    await sell();
    await syncFor(120_000);
    expect([codesOf(db), await counts()]).toEqual([Array(3).fill("upload_stalled"), { submitted: 0, sales: 1 }]);
  });

  test.for([true, false])("that never ends is given up, in any tab (autoSync: %s)", async (autoSync) => {
    const { counts, db, device, sell, sign, world } = await reportWorld();
    const sleep = (ms: number, signal?: AbortSignal): Promise<void> => {
      if (ms === 2_000) world.nowMs += 10_000;
      return world.clock.sleep(ms === 2_000 ? 1 : ms, signal);
    };
    device.intercept = () => new Promise(() => undefined);
    await sign();
    await sell();
    const open = () => device.open({ autoSync, ports: { clock: { ...world.clock, sleep }, random: world.random() } });
    const [tab] = [await open(), await open()];
    if (!autoSync) await tab.sync();
    await expect.poll(() => [codesOf(db), db.status().unsent], { timeout: 20_000 }).toEqual([["upload_stalled"], 0]);
    await tab.sync();
    expect([await counts(), tab.status().problem]).toEqual([{ submitted: 0, sales: 1 }, undefined]);
  });

  test.for(["offline", "signed out", "full", 401, 429, 503, 507] as const)(
    "is not blamed while the server is %s",
    async (trouble) => {
      const { counts, db, device, node, onNode, sell, sign, syncFor } = await reportWorld();
      const { intercept } = device;
      await sign();
      await sell();
      device.intercept = reset;
      await syncFor(0);
      device.intercept = typeof trouble === "number" ? async () => new Response("", { status: trouble }) : intercept;
      if (trouble === "offline") device.node = undefined;
      if (trouble === "signed out") device.session = "nobody";
      if (trouble === "full") node.commitError = new StorageError("store_full", "The disk is full.");
      await syncFor(150_000);
      expect(db.status()).toMatchObject({ unsent: 3, rejected: [] });
      Object.assign(device, { intercept, node, session: "ann" });
      node.commitError = undefined;
      await db.sync();
      expect([await onNode(), await counts()]).toEqual(["signature", { submitted: 1, sales: 1 }]);
    },
  );
});

describe("a confirmed upload whose node is lost", () => {
  test("does not replace a newer file that was attached after the device's clock was set back", async () => {
    const { world, db, device, id, onNode } = await photoWorld();
    const other = await world.addNode();
    await db.kinds.comment.putFile(id, "photo", jpeg("older"));
    await db.sync();
    await db.close();
    const clock = { ...world.clock, wallMicros: () => world.clock.wallMicros() - 3_600_000_000 };
    const reloaded = await device.open({ ports: { clock, random: world.random() } });
    await reloaded.kinds.comment.putFile(id, "photo", jpeg("newer"));
    device.node = other;
    await reloaded.sync();
    expect([await onNode(id, other), codesOf(reloaded)]).toEqual(["newer", []]);
  });

  test.for(["no gap", "a gap"])("is resent before the next transaction, to a node with %s", async (gap) => {
    const { world, comment, counts, db, device, id, onNode, sign, task } = await reportWorld();
    const other = await world.addNode();
    if (gap === "a gap") {
      await db.kinds.task.modify(task, { title: "forgotten" });
      await db.sync();
      world.nowMs += 6.5 * DAY_MS;
    }
    const second = await comment.create({ task });
    for (const uuid of [id, second]) await sign(uuid).then(() => db.sync());
    device.node = other;
    for (const _ of [1, 2]) await db.sync();
    expect([await onNode(id, other), await onNode(second, other)]).toEqual(["signature", "signature"]);
    expect([db.status(), await counts(other)]).toMatchObject([{ unsent: 0, rejected: [] }, { submitted: 2 }]);
  });

  test("is resent before a new transaction, even if the node lacks nothing else", async () => {
    const { world, comment, counts, db, device, id, onNode } = await reportWorld();
    const other = await world.addNode();
    await comment.putFile(id, "photo", jpeg("signature"));
    await db.sync();
    await comment.modify(id, { text: "submitted" });
    device.node = other;
    await db.sync();
    expect([codesOf(db), await onNode(id, other), await counts(other)]).toMatchObject([
      [],
      "signature",
      { submitted: 1 },
    ]);
  });

  test("is not resent if it had replicated, so a removed file stays removed", async () => {
    const { world, comment, db, device, id, node, onNode, sell } = await reportWorld();
    const other = await world.addNode();
    await comment.putFile(id, "photo", jpeg("removed"));
    await db.sync();
    await world.pull(other, node);
    await other.db.kinds.comment.modify(id, { photo: REMOVE } as never);
    await sell();
    await db.sync();
    device.node = other;
    await db.sync();
    expect([codesOf(db), await onNode(id, other), device.requests]).toEqual([[], undefined, ["PUT", "check"]]);
  });

  test("is not reported as lost if the user has replaced the file or deleted its entry", async () => {
    const { world, comment, db, device, id, onNode, task } = await reportWorld();
    const other = await world.addNode();
    const parent = await db.kinds.task.create({ area: "north", title: "Deleted" });
    const deleted = await comment.create({ task: parent });
    for (const [text, uuid] of Object.entries({ first: id, gone: deleted, second: id })) {
      await comment.putFile(uuid, "photo", jpeg(text));
      await comment.modify(uuid, { text });
      await db.sync();
    }
    await db.kinds.task.delete(parent);
    await db.sync();
    device.node = other;
    await db.sync();
    expect([codesOf(db), await onNode(id, other)]).toEqual([[], "second"]);
    expect(await other.db.kinds.comment.query()).toMatchObject({ entries: [{ attributes: { task } }] });
  });

  test("is reported if the device has evicted the file", async () => {
    const { world, device, id } = await reportWorld();
    const other = await world.addNode();
    const db = await device.open({ fileCacheBytesMax: 0 });
    await db.kinds.comment.putFile(id, "photo", jpeg("evicted"));
    await db.sync();
    device.node = other;
    await db.sync();
    expect(codesOf(db)).toEqual(["file_lost"]);
  });

  test("is rejected after a rollback, and stays readable", async () => {
    const { comment, db, id, node, onNode } = await reportWorld();
    const backup: Uint8Array[] = [];
    for await (const bytes of node.db.backup()) backup.push(bytes.slice());
    await comment.putFile(id, "photo", jpeg("first"));
    await db.sync();
    await node.db.restore({ backup: ReadableStream.from(backup), discardLocalChanges: true, rejectReplays: true });
    await db.sync();
    const file = await db.getRejectedFile(db.status().rejected[0]?.writes[0]?.changes.photo as { sha256: string });
    expect([codesOf(db), await onNode(), await file?.text()]).toEqual([["rolled_back"], undefined, "first"]);
  });
});

test("a cached file stays on the device while any entry has it", async () => {
  const { comment, comments, db, device, task } = await photoWorld();
  const add = () => comments.create({ task, photo: storedFile("tea") });
  const ids = [await add(), await add()];
  await db.sync();
  await comment.getFile(ids[0] as Uuid, "photo");
  for (const [at, id] of ids.entries()) {
    await comment.delete(id);
    await db.sync();
    expect(await device.files()).toEqual(at === 0 ? ["tea"] : []);
  }
});

test("a client of version 2.0.0 leaves unsent writes in order, and a newer client sends them", async () => {
  const { counts, device, id, onNode } = await reportWorld();
  const released = await device.withNewStorage().open({}, await loadClient());
  await released.sync();
  await released.kinds.comment.putFile(id, "photo", jpeg("signature"));
  await released.kinds.comment.modify(id, { text: "submitted" });
  const db = await device.open();
  await db.sync();
  expect([await onNode(), await counts(), codesOf(db)]).toEqual(["signature", { submitted: 1, sales: 0 }, []]);
});
