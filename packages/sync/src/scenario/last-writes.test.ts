// Tests that a write reaches the storage without waiting for an answer first, because a closing page receives none.
import { type ClientStorage, type EntryDraft, subscribeDraft } from "@concordat/client";
import { expect, test } from "vitest";
import { oneDevice } from "../testing/one-device.js";

/** Opens a tab whose storage stops answering when the page closes, but still finishes the writes that it has received. */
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

test("a transaction sees another client's write if the storage cannot announce it", async () => {
  const { db, device, id } = await oneDevice(1);
  await db.sync();
  const open: ClientStorage["open"] = async (name) => {
    const { watch: _, ...store } = await device.storage.open(name);
    return store;
  };
  const other = await device.openTab({ storage: { open } });
  await db.kinds.task.modify(id, { title: "Tea" });
  const { result } = await other.transact(({ kinds }) => kinds.task.get(id));
  expect(result?.attributes.title).toBe("Tea");
});
