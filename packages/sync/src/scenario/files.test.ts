// Tests the client's upload queue and its file store against the real route.

import type { ClientStorage } from "@concordat/client";
import { REMOVE } from "@concordat/replica";
import { describe, expect, test } from "vitest";
import { syncWithin } from "../testing/one-device.js";
import { jpeg, photoWorld, storedFile } from "../testing/photo-world.js";

const textOf = async (file: Promise<Blob | undefined>) => (await file)?.text();

const WINDOWS = { task: { by: "due", keepMs: 86_400_000 } } as const;

describe("an upload", () => {
  test("survives a reload, lets transactions pass, and is fetched on demand by another device", async () => {
    const { addDevice, comment, db, device, node, task } = await photoWorld();
    const id = await comment.create({ task });
    await comment.putFile(id, "photo", jpeg("tea"));
    await db.close();
    let release = (): void => undefined;
    device.intercept = (deliver) =>
      new Promise<void>((resolve) => {
        release = resolve;
      }).then(deliver);
    const reloaded = await device.open({ autoSync: true });
    expect(await textOf(reloaded.kinds.comment.getFile(id, "photo"))).toBe("tea");
    await expect.poll(() => device.requests).toEqual(["PUT"]);
    await reloaded.kinds.task.create({ area: "north", title: "Sale" });
    await expect.poll(async () => [await node.db.kinds.task.count(), reloaded.status().unsent]).toEqual([2, 1]);
    release();
    await expect.poll(() => reloaded.status().unsent).toBe(0);

    const second = addDevice();
    const other = await second.open();
    await other.sync();
    expect((await other.kinds.comment.get(id))?.attributes.photo).toMatchObject({ name: "tea.jpg", size: 3 });
    const texts = await Promise.all([1, 2].map(() => textOf(other.kinds.comment.getFile(id, "photo"))));
    expect([texts, second.requests]).toEqual([["tea", "tea"], ["GET"]]);
  });

  test.for(["request", "response"])(
    "whose %s was lost is not sent again after the user has replaced it",
    async (lost) => {
      const { comment, db, device, id, onNode } = await photoWorld();
      const { intercept } = device;
      device.intercept = async (deliver) => Promise.reject(lost === "response" && (await deliver()));
      await comment.putFile(id, "photo", jpeg("first"));
      await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
      expect(db.status()).toMatchObject({ unsent: 1, problem: { code: "offline" } });
      device.intercept = intercept;
      for (const text of ["second", "third"]) await comment.putFile(id, "photo", jpeg(text));
      await db.sync();
      expect([await onNode(), device.requests, await device.files()]).toEqual([
        "third",
        ["PUT", "check", "PUT"],
        ["third"],
      ]);
      await comment.deleteFile(id, "photo");
      await db.sync();
      expect([await onNode(), db.status()]).toMatchObject([undefined, { unsent: 0, rejected: [], problem: undefined }]);
    },
  );

  test.for(["retry", "discard"] as const)("that meets another user's file keeps its bytes until %s", async (choice) => {
    const { comments, device, id, onNode } = await photoWorld();
    const db = await device.open({ fileCacheBytesMax: 0 });
    await db.kinds.comment.putFile(id, "photo", jpeg("mine"));
    await comments.modify(id, { photo: storedFile("theirs") });
    await db.sync();
    const [rejection] = db.status().rejected;
    expect(rejection).toMatchObject({
      code: "version_mismatch",
      attribute: "photo",
      mismatches: [{ current: { size: 6 } }],
    });
    await db[choice](rejection?.id as string);
    await db.sync();
    expect([await onNode(), await device.files()]).toEqual([choice === "retry" ? "mine" : "theirs", []]);
  });

  test("is rejected and retried together with its new entry", async () => {
    const { comment, db, device, onNode } = await photoWorld();
    const task = await db.kinds.task.create({ area: "west", title: "Elsewhere" });
    const id = await comment.create({ task });
    await comment.putFile(id, "photo", jpeg("tea"));
    await db.sync();
    expect([db.status().rejected.length, device.requests]).toEqual([1, []]);
    await db.retry(db.status().rejected[0]?.id as string, (tx) => tx.kinds.task.modify(task, { area: "north" }));
    await db.sync();
    expect([await onNode(id), db.status().rejected]).toEqual(["tea", []]);
  });

  test.for([true, false])("is dropped only if the deletion of its parent succeeds (%s)", async (mayDelete) => {
    const { comment, db, id, onNode, task, world } = await photoWorld();
    world.grant("ann", ["north"], { allows: ({ after }) => mayDelete || after !== undefined });
    await comment.putFile(id, "photo", jpeg("tea"));
    await db.kinds.task.delete(task);
    await db.sync();
    expect([await onNode(), db.status().rejected.length]).toEqual(mayDelete ? [undefined, 0] : ["tea", 1]);
    expect(world.rejections).toHaveLength(mayDelete ? 0 : 1);
  });

  test.for([
    { area: "north", stored: "tea", reported: [] },
    { area: "south", stored: undefined, reported: [{ code: "entry_not_found" }] },
  ])("is sent or reported if its entry survives under a parent in $area", async ({ area, reported, stored }) => {
    const due = new Date("2100-01-01");
    const { comment, comments, db, id, node, onNode, task, world } = await photoWorld({ windows: WINDOWS }, { due });
    await comment.putFile(id, "photo", jpeg("tea"));
    await db.kinds.task.delete(task);
    await comments.modify(id, { task: await node.db.kinds.task.create({ area, title: "Archive", due: new Date(0) }) });
    await db.sync();
    expect([await comment.get(id), await onNode(), world.rejections]).toMatchObject([undefined, stored, reported]);
    expect(db.status()).toMatchObject({ rejected: reported, unsent: 0 });
    const photo = db.status().rejected[0]?.writes[0]?.changes.photo as { sha256: string } | undefined;
    expect(photo ? await (await db.getRejectedFile(photo))?.text() : stored).toBe("tea");
  });

  test.for([
    { area: "north", isDeleted: true },
    { area: "south", isDeleted: undefined },
  ])("learns of a deletion in $area only if the user may read that area", async ({ area, isDeleted }) => {
    const { id, node, task } = await photoWorld();
    await node.db.kinds.task.modify(task, { area });
    await node.db.kinds.task.delete(task);
    const init = { method: "DELETE", headers: { "x-session": "ann" } };
    const response = await node.handle(new Request(`http://localhost/sync?entry=${id}&file=image&deleted`, init));
    expect(await response.json()).toEqual({ type: "concordat-sync", rejected: { code: "entry_not_found" }, isDeleted });
  });

  test("is listed as rejected if the deletion of its entry fails because the entry has left the device", async () => {
    const { comment, db, id, node, task } = await photoWorld();
    await comment.putFile(id, "photo", jpeg("tea"));
    await db.kinds.task.delete(task);
    await node.db.kinds.task.modify(task, { area: "south" });
    await db.sync();
    const writes = db.status().rejected.flatMap((item) => item.writes);
    expect(writes.map(({ op }) => op).sort()).toEqual(["delete", "modify"]);
    const photo = writes.find(({ uuid }) => uuid === id)?.changes.photo as { sha256: string };
    expect(await (await db.getRejectedFile(photo))?.text()).toBe("tea");
  });

  test.for([200, 403, 413])("that a proxy answers with status %i is kept, and blocks no other", async (status) => {
    const { comment, db, device, id, onNode, task } = await photoWorld();
    device.intercept = async (deliver) => (device.requests.length === 2 ? deliver() : new Response("<p>", { status }));
    const later = await comment.create({ task });
    await comment.putFile(id, "photo", jpeg("large"));
    await comment.putFile(later, "photo", jpeg("small"));
    await syncWithin(db, 2).catch(() => undefined);
    expect([await onNode(later), await device.files()]).toEqual(["small", ["large", "small"]]);
    expect(db.status()).toMatchObject(status === 413 ? { rejected: [{ code: "entry_too_large" }] } : { unsent: 1 });
  });

  test("is neither rejected nor hidden by a node that is behind", async () => {
    const { comment, db, device, node, onNode, task, world } = await photoWorld();
    const other = await world.addNode();
    const id = await comment.create({ task });
    await comment.putFile(id, "photo", jpeg("tea"));
    device.intercept = (deliver) => {
      device.node = other;
      return deliver().finally(() => {
        device.node = node;
      });
    };
    await expect(db.sync()).rejects.toMatchObject({ code: "server_busy" });
    await world.meet();
    let polls = 0;
    device.prepare = async (request) => {
      if (request.uploadToken && polls++ === 1) await world.meet();
      return request;
    };
    await db.sync();
    expect([await onNode(id), (await comment.get(id))?.attributes.photo?.size]).toEqual(["tea", 3]);
  });

  test("is reported as lost if the browser clears the storage", async () => {
    const { comment, db, device, id } = await photoWorld();
    await comment.putFile(id, "photo", jpeg("tea"));
    for (const store of [await device.openStore(), await device.openStore("concordat")])
      await store.write(new Map([...(await store.read()).keys()].map((key) => [key, undefined])), {
        key: "",
        value: undefined,
      });
    await db.sync();
    expect(db.status()).toMatchObject({ unsent: 0, rejected: [{ code: "file_lost" }] });
  });
});

describe("the device", () => {
  test("drops the least recently used files, revoked files, and all files at a log-out", async () => {
    const { comments, device, id, task, world } = await photoWorld();
    const add = (text: string) => comments.create({ task, photo: storedFile(text) });
    const [a, b, c] = [await add("a"), await add("b"), await add("c")];
    const db = await device.open({ fileCacheBytesMax: 2 });
    await db.sync();
    await db.kinds.comment.putFile(id, "photo", jpeg("unsent"));
    for (const uuid of [a, b, a, c]) await db.kinds.comment.getFile(uuid, "photo");
    expect(await device.files()).toEqual(["a", "c", "unsent"]);
    world.grant("ann", []);
    await db.sync();
    expect(await device.files()).toEqual(["unsent"]);
    await db.close({ erase: true, discardUnsent: true });
    expect(await device.files()).toEqual([]);
  });

  test("keeps only the unsent file at an erasing sign-out, and sends it later", async () => {
    const { comments, db, device, id, task } = await photoWorld();
    const other = await comments.create({ task, photo: storedFile("downloaded") });
    await db.sync();
    await db.kinds.comment.getFile(other, "photo");
    await db.kinds.comment.putFile(id, "photo", jpeg("unsent"));
    await db.close({ erase: true });
    expect(await device.files()).toEqual(["unsent"]);
    await (await device.open()).sync();
    expect((await comments.get(id))?.attributes.photo).toBeDefined();
  });

  test("gives up its cache for a new file when it is full, and then fails clearly", async () => {
    const { comments, device, id, onNode, task } = await photoWorld();
    const storage: ClientStorage = {
      open: async (name) => {
        const { close, read, write } = await device.storage.open(name);
        const limited: typeof write = async (rows, expected) => {
          const { length } = [...new Map([...(await read()), ...rows]).values()].join("");
          if (length > 20_000) throw new DOMException("Full", "QuotaExceededError");
          return write(rows, expected);
        };
        return { close, read, write: limited };
      },
    };
    const cached = await comments.create({ task, photo: storedFile("a".repeat(9_000)) });
    const db = await device.open({ storage });
    await db.sync();
    await db.kinds.comment.getFile(cached, "photo");
    await db.kinds.comment.putFile(id, "photo", jpeg("b".repeat(9_000)));
    await expect(db.kinds.comment.putFile(id, "photo", jpeg("c".repeat(9_000)))).rejects.toMatchObject({
      code: "storage_full",
    });
    await db.sync();
    expect(await onNode()).toBe("b".repeat(9_000));
  });
});

test("getFile checks what it has fetched, and returns no type that can run scripts", async () => {
  const { comment, comments, db, device, id } = await photoWorld();
  const { intercept } = device;
  await comments.modify(id, { photo: storedFile("tea") });
  await db.sync();
  device.intercept = async () => new Response("Sign in to this network.");
  await expect(comment.getFile(id, "photo")).rejects.toMatchObject({ code: "offline" });
  device.intercept = intercept;
  await comments.modify(id, { photo: storedFile("<svg/>", "image/svg+xml") });
  expect(await comment.getFile(id, "photo")).toMatchObject({ size: 6, type: "application/octet-stream" });
  await comments.delete(id);
  expect(await comment.getFile(id, "photo")).toBeUndefined();
});

test("mistaken calls write nothing, and a form may save an unchanged descriptor", async () => {
  const { comment, db, id, task } = await photoWorld();
  const mistakes = [
    comment.putFile(id, "photo", jpeg("x".repeat(4_000_001))),
    comment.putFile(id, "photo", undefined as never),
    comment.putFile(id, "text" as never, jpeg("x")),
    comment.putFile(task, "photo", jpeg("x")),
    comment.create({ task, photo: storedFile("x") }),
  ];
  const codes = await Promise.all(mistakes.map((one) => one.catch(({ code }) => code)));
  expect(codes).toEqual([
    "entry_too_large",
    "invalid_argument",
    "invalid_argument",
    "entry_not_found",
    "invalid_change",
  ]);
  await comment.putFile(id, "photo", jpeg("x"));
  const seen = (await comment.get(id))?.attributes;
  await comment.modify(id, { photo: seen?.photo ?? REMOVE });
  await comment.modify(id, { ...seen }, { seen });
  expect(db.status().unsent).toBe(1);
});

test.each(["x", undefined])(
  "a repeated write of the file %s wins over an earlier write on another node",
  async (text) => {
    const { comment, commentsOf, db, id, node, onNode, world } = await photoWorld();
    const write = () => (text ? comment.putFile(id, "photo", jpeg(text)) : comment.deleteFile(id, "photo"));
    if (text) await write();
    await db.sync();
    const other = await world.addNode();
    await world.pull(node, other);
    await commentsOf(other).modify(id, { photo: storedFile("earlier") });
    world.nowMs += 1_000;
    await write();
    await db.sync();
    await world.pull(node, other);
    expect(await onNode()).toBe(text);
  },
);

test("a first sync of 100 photos transfers under 50 KB, and a search finds only their names", async () => {
  const { addDevice, comments, task } = await photoWorld();
  for (let at = 0; at < 100; at += 1) await comments.create({ task, photo: storedFile(`${at}`.repeat(2_000)) });
  const device = addDevice();
  const db = await device.open();
  await db.sync();
  expect(device.heard.join("").length).toBeLessThan(50_000);
  for (const kind of [comments, db.kinds.comment])
    for (const search of ["tea.jpg", "image"])
      expect((await kind.query({ search })).entries).toHaveLength(search === "image" ? 0 : 100);
});
