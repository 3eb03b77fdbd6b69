// Tests that a write reaches the storage without waiting for an answer first, because a closing page receives none.
// Such a write must still see the writes that other tabs have finished.
import { type ClientStorage, type EntryDraft, subscribeDraft } from "@concordat/client";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { oneDevice } from "../testing/one-device.js";

/** Opens a tab whose storage stops answering when the page closes, but finishes the writes that it has received. */
const closingPage = async () => {
  const all = await oneDevice(30);
  const page = { isClosing: false, reads: 0 };
  const { storage } = all.device;
  const never = new Promise<never>(() => undefined);
  const open: ClientStorage["open"] = async (name) => {
    const store = await storage.open(name);
    return {
      ...store,
      read: async (...given) => {
        page.reads += 1;
        return page.isClosing ? never : store.read(...given).finally(() => (page.reads -= 1));
      },
      write: (...given) => store.write(...given).then((isWritten) => (page.isClosing ? never : isWritten)),
    };
  };
  const db = await all.device.openTab({ storage: { open } });
  // A closing page could not close its client either.
  all.world.clients.pop();
  await db.sync();
  const close = async (): Promise<void> => {
    await expect.poll(() => page.reads).toBe(0);
    page.isClosing = true;
  };
  return { ...all, close, db, next: all.db, page };
};

test("a new entry is stored, even while a sync waits for the storage", async () => {
  const { close, db, next, page } = await closingPage();
  await close();
  void db.sync();
  await expect.poll(() => page.reads).toBe(1);
  void db.kinds.task.create({ area: "north", title: "Tea" });
  await expect.poll(() => next.kinds.task.count({ title: "Tea" })).toBe(1);
});

test.for([false, true])(
  "a form saves without loading its entry or the parent (after a response: %s)",
  async (syncs) => {
    const { close, db, id, ids, next, node } = await closingPage();
    const uuid = await node.db.kinds.comment.create({ task: id, text: "old" });
    await db.sync();
    const entry = await db.kinds.comment.get(uuid);
    let draft: Pick<EntryDraft<{ text: string }>, "save" | "set"> | undefined;
    if (entry) subscribeDraft(db, "comment", entry, (one) => (draft = one));
    if (syncs) {
      for (const task of ids) await node.db.kinds.task.modify(task, { votes: { increment: 1 } });
      await db.sync();
    }
    // The scan displaces the pages that the tab keeps in memory.
    await db.kinds.task.query();
    draft?.set({ text: "new" });
    await close();
    void draft?.save();
    await expect.poll(async () => (await next.kinds.comment.get(uuid))?.attributes.text).toBe("new");
  },
);

test.for(["blur", "pagehide"])("a transaction that starts on %s is stored", async (type) => {
  // The EventTarget of Node.js resets `eventPhase` after the first listener.
  const listeners: ((event: object) => void)[] = [];
  vi.stubGlobal("addEventListener", (name: string, listener: () => void) => name === type && listeners.push(listener));
  onTestFinished(() => void vi.unstubAllGlobals());
  const { close, db, next } = await closingPage();
  await close();
  for (const listener of listeners.slice(-1)) listener({ type, eventPhase: 2 });
  void db.transact(({ kinds }) => kinds.task.create({ area: "north", title: "Tea" }));
  await expect.poll(() => next.kinds.task.count({ title: "Tea" })).toBe(1);
});

describe.for([
  ["the storage announces no writes", {}],
  ["the announcement is still under way", { watch: () => undefined }],
] as const)("another tab's finished write is seen if %s", ([, watching]) => {
  const twoTabs = async () => {
    const all = await oneDevice(1);
    await all.db.sync();
    await all.db.kinds.task.modify(all.id, { title: "Coffee" });
    await all.db.sync();
    const open: ClientStorage["open"] = async (name) => {
      const { watch: _, ...store } = await all.device.storage.open(name);
      return { ...store, ...watching };
    };
    const late = await all.device.openTab({ storage: { open } });
    const expectOnNode = async (attributes: object): Promise<void> => {
      await late.sync();
      expect([late.status().rejected, await all.node.db.kinds.task.get(all.id)]).toMatchObject([[], { attributes }]);
    };
    await all.db.kinds.task.modify(all.id, { title: "Tea" });
    return { ...all, expectOnNode, late };
  };

  test("by a callback, which runs once", async () => {
    const { id, late } = await twoTabs();
    const titles: unknown[] = [];
    await late.transact(async ({ kinds: { task } }) => {
      titles.push((await task.get(id))?.attributes.title);
      await task.modify(id, { title: "Milk" });
    });
    expect(titles).toEqual(["Tea"]);
  });

  test.for(["Milk", "Coffee"])("by a write of the title %s", async (title) => {
    const { expectOnNode, id, late } = await twoTabs();
    await late.kinds.task.modify(id, { title, votes: { increment: 1 } });
    await expectOnNode({ title });
  });

  test("by a write that would change nothing in the former entry", async () => {
    const { expectOnNode, id, late } = await twoTabs();
    await late.kinds.task.modify(id, { title: "Coffee" });
    await expectOnNode({ title: "Coffee" });
  });

  test("by a write to the other tab's new entry", async () => {
    const { db, late } = await twoTabs();
    const uuid = await db.kinds.task.create({ area: "north", title: "new", votes: 1 });
    await late.kinds.task.modify(uuid, { votes: { increment: 1 } });
    expect((await late.kinds.task.get(uuid))?.attributes.votes).toBe(2);
  });

  test("by a bulk write", async () => {
    const { late } = await twoTabs();
    expect(await late.kinds.task.deleteAll({ title: "Coffee" })).toBe(0);
  });
});
