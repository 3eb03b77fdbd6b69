// Tests two devices that write the same file attribute, and then resend their writes to a restored node in any order.
import { REMOVE } from "@concordat/replica";
import { expect, test } from "vitest";
import { jpeg, photoWorld, storedFile } from "../testing/photo-world.js";
import { DAY_MS, type SyncWorld, type TestNode } from "../testing/sync-world.js";

/** The first device has uploaded a file after the backup, and the second device has seen that file. */
const setUp = async ({ isAnswered = true } = {}) => {
  const { world, node, device, db: first, id, addDevice, ...rest } = await photoWorld();
  const second = await addDevice().open();
  const restore = await node.backUp();
  await first.kinds.comment.putFile(id, "photo", jpeg("blurred"));
  const { intercept } = device;
  if (!isAnswered) device.intercept = (deliver) => deliver().then(() => Promise.reject(new TypeError("offline")));
  await first.sync().catch(() => undefined);
  device.intercept = intercept;
  world.nowMs += 1_000;
  await second.sync();
  const findings = () => node.db.status().losses?.flatMap(({ unorderedWrites = [] }) => unorderedWrites) ?? [];
  return { ...rest, world, id, device, addDevice, first, second, restore, findings };
};

/** Syncs all devices at the same time, until none of them has to wait for its turn. */
const syncInRounds = async (world: SyncWorld, ...devices: { sync(): Promise<void> }[]): Promise<void> => {
  for (let round = 0; round < 20; round += 1) {
    world.nowMs += 1_000;
    const results = await Promise.allSettled(devices.map((db) => db.sync()));
    if (results.every(({ status }) => status === "fulfilled")) return;
  }
  throw new Error("The devices never finish.");
};

const HISTORIES = [undefined, "sharp"].flatMap((last) => [1, 2].map((restores) => ({ last, restores })));

test.for(HISTORIES)("the last write holds without a finding: %o", async ({ last, restores }) => {
  const { world, id, first, second, restore, findings, onNode } = await setUp();
  const { comment } = second.kinds;
  await (last ? comment.putFile(id, "photo", jpeg(last)) : comment.deleteFile(id, "photo"));
  await second.sync();
  if (restores === 2) await restore().then(() => first.sync());
  await restore();
  for (const db of [second, first]) await db.sync();
  expect([await onNode(), findings(), world.rejections, first.status().rejected]).toEqual([last, [], [], []]);
});

test.for(["the server", "an offline device"])("a removal by %s holds, with a finding", async (writer) => {
  const { id, first, second, restore, findings, comments, onNode } = await setUp();
  await restore();
  if (writer === "the server") for (const photo of [storedFile("other"), REMOVE]) await comments.modify(id, { photo });
  else await second.kinds.comment.deleteFile(id, "photo");
  for (const db of [second, first]) await db.sync();
  expect([await onNode(), findings()]).toEqual([undefined, [{ uuid: id, attribute: "image", user: "ann" }]]);
});

const IN_DOUBT = [{ code: "outcome_unknown", mayHaveBeenApplied: true }];

test("an unanswered upload that follows a resent removal is rejected", async () => {
  const { id, first, second, restore, onNode } = await setUp({ isAnswered: false });
  await second.kinds.comment.deleteFile(id, "photo");
  await second.sync();
  await restore();
  for (const db of [second, first]) await db.sync();
  expect([await onNode(), first.status().rejected]).toMatchObject([undefined, IN_DOUBT]);
});

test.for([1, 2])("an unanswered upload that follows %i queued removals is rejected", async (removals) => {
  const { id, first, second, restore, addDevice, onNode } = await setUp({ isAnswered: false });
  const removers = removals === 1 ? [second] : [second, await addDevice().open()];
  for (const db of removers) await db.sync();
  for (const db of removers) await db.kinds.comment.deleteFile(id, "photo");
  await restore();
  for (const db of [...removers, first]) await db.sync();
  expect([await onNode(), first.status().rejected]).toMatchObject([undefined, IN_DOUBT]);
});

test.for([true, false])(
  "an unanswered upload outlasts the purge on a replaced node (removed: %s)",
  async (isRemoved) => {
    const { comments, device, first, id, onNode, second, world } = await setUp({ isAnswered: false });
    const node = device.node as TestNode;
    if (isRemoved) await comments.modify(id, { photo: REMOVE });
    await second.close();
    world.nowMs += 15 * DAY_MS;
    await node.db.purge();
    device.node = await world.addNode();
    await first.sync();
    const outcome = [await onNode(id, device.node), first.status().rejected];
    expect(outcome).toMatchObject(isRemoved ? [undefined, IN_DOUBT] : ["blurred", []]);
  },
);

test("an upload that fails during an outage replaces the user's resent file", async () => {
  const { device, first, id, onNode, restore, world } = await setUp();
  const { intercept } = device;
  await first.kinds.comment.putFile(id, "photo", jpeg("sharp"));
  device.intercept = () => Promise.reject(new TypeError("offline"));
  await expect(first.sync()).rejects.toMatchObject({ code: "offline" });
  device.intercept = intercept;
  await restore();
  await syncInRounds(world, first);
  expect([await onNode(), first.status().rejected]).toEqual(["sharp", []]);
});

test("a new file that follows the queued removal of a lost file is not reported", async () => {
  const { id, second, restore, findings, onNode } = await setUp();
  await second.kinds.comment.deleteFile(id, "photo");
  await restore().then(() => second.sync());
  await second.kinds.comment.putFile(id, "photo", jpeg("sharp"));
  await second.sync();
  expect([await onNode(), findings(), second.status().rejected]).toEqual(["sharp", [], []]);
});

test("without a restore, a repeated upload is not reported after two devices have removed a file", async () => {
  const { id, first, second, device, findings, onNode } = await setUp();
  for (const db of [first, second]) await db.kinds.comment.deleteFile(id, "photo");
  for (const db of [first, second]) await db.sync();
  await first.kinds.comment.putFile(id, "photo", jpeg("sharp"));
  const { intercept } = device;
  device.intercept = () => Promise.reject(new TypeError("offline"));
  await expect(first.sync()).rejects.toMatchObject({ code: "offline" });
  device.intercept = intercept;
  await first.sync();
  expect([await onNode(), findings()]).toEqual(["sharp", []]);
});

test.for([true, false])(
  "an upload that was confirmed after its removal keeps its order (first: %s)",
  async (isFirst) => {
    const { world, id, first, second, restore, onNode } = await setUp({ isAnswered: false });
    await second.kinds.comment.deleteFile(id, "photo");
    for (const db of [second, first]) await db.sync();
    await restore();
    await syncInRounds(world, ...(isFirst ? [first, second] : [second, first]));
    expect(await onNode()).toBeUndefined();
  },
);

test("devices that have replaced each other's files do so again", async () => {
  const { world, node, comments, id, addDevice, onNode } = await photoWorld();
  const first = await addDevice().open();
  const second = await addDevice().open();
  await comments.modify(id, { photo: storedFile("old") });
  const restore = await node.backUp();
  for (const [db, text] of [
    [first, "blurred"],
    [second, "dark"],
    [first, "sharp"],
  ] as const) {
    // Each upload is first committed to another database, so a node cannot tell which files that database had.
    await (await node.backUp())();
    await syncInRounds(world, first, second);
    await db.kinds.comment.putFile(id, "photo", jpeg(text));
    await db.sync();
  }
  await restore();
  await syncInRounds(world, first, second);
  const rejected = [first, second].flatMap((db) => db.status().rejected);
  expect([await onNode(), rejected]).toEqual(["sharp", []]);
});

test("a resent removal that `allows` rejects cancels no upload", async () => {
  const { world, id, first, second, restore, onNode } = await setUp();
  await second.kinds.comment.deleteFile(id, "photo");
  await second.sync();
  await restore();
  world.grant("ann", ["north"], {
    allows: ({ after, before }) => !Object(before?.attributes).photo || Boolean(Object(after?.attributes).photo),
  });
  for (const db of [second, first]) await db.sync();
  expect(await onNode()).toBe("blurred");
});

const UNDONE = [undefined, "old"].flatMap((former) =>
  ["none", "queued", "overtaken"].map((draft) => ({ former, draft })),
);

test.for(UNDONE)("a write that undoes a lost upload is not silently replaced: %o", async ({ draft, former }) => {
  const { world, node, comments, device, db: first, id, task, addDevice, onNode } = await photoWorld();
  const { comment } = first.kinds;
  const second = await addDevice().open();
  const other = await comments.create({ task });
  if (former) await comment.putFile(id, "photo", jpeg(former));
  await first.sync();
  const restore = await node.backUp();
  await comment.putFile(id, "photo", jpeg("blurred"));
  if (draft === "overtaken") await comment.putFile(other, "photo", jpeg("unrelated"));
  for (const db of [first, second]) await db.sync();
  world.nowMs += 1_000;
  await second.kinds.comment.putFile(id, "photo", jpeg("sharp"));
  await second.sync();

  if (draft !== "none") await comment.putFile(id, "photo", jpeg("dark"));
  await restore();
  if (draft === "overtaken") {
    // The device skips the lost upload, and fails before it reaches the draft.
    const { intercept } = device;
    device.intercept = (deliver, method) => (method === "PUT" ? Promise.reject(new TypeError("offline")) : deliver());
    await expect(first.sync()).rejects.toMatchObject({ code: "offline" });
    device.intercept = intercept;
  }
  await (former ? comment.putFile(id, "photo", jpeg(former)) : comment.deleteFile(id, "photo"));
  await first.sync();
  // Without `autoSync`, a device keeps the turn of a skipped upload for three minutes.
  world.nowMs += 180_000;
  await second.sync();
  const codes = [first, second].map((db) => db.status().rejected.map(({ code }) => code));
  expect([await onNode(), codes]).toEqual([former, [[], ["version_mismatch"]]]);
});

test("a file that is removed after its upload has failed is not uploaded", async () => {
  const { device, db, id, onNode } = await photoWorld();
  const { intercept } = device;
  device.intercept = () => Promise.reject(new TypeError("offline"));
  await db.kinds.comment.putFile(id, "photo", jpeg("blurred"));
  await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
  device.intercept = intercept;
  await db.kinds.comment.deleteFile(id, "photo");
  device.requests.length = 0;
  await db.sync();
  expect(device.requests).not.toContain("PUT");
  expect([await onNode(), db.status().rejected]).toEqual([undefined, []]);
});

test.for([undefined, "sharp"])("a write that replaces a lost upload survives another restore: %s", async (last) => {
  const { node, comments, comment, db, id, onNode } = await photoWorld();
  await comment.putFile(id, "photo", jpeg("mine"));
  await db.sync();
  await comments.modify(id, { photo: storedFile("old") });
  await db.sync();
  const restore = await node.backUp();
  await comment.putFile(id, "photo", jpeg("blurred"));
  await db.sync();
  await (last ? comment.putFile(id, "photo", jpeg(last)) : comment.deleteFile(id, "photo"));
  await restore().then(() => db.sync());
  await restore().then(() => db.sync());
  expect([await onNode(), db.status().rejected]).toEqual([last, []]);
});

test("an upload that replaces a lost upload may have the previous file's content", async () => {
  const { node, comments, comment, db, id } = await photoWorld();
  await comment.putFile(id, "photo", jpeg("old"));
  await db.sync();
  const restore = await node.backUp();
  await comment.putFile(id, "photo", jpeg("blurred"));
  await db.sync();
  await comment.putFile(id, "photo", new File(["old"], "copy.jpg", { type: "image/jpeg" }));
  await restore().then(() => db.sync());
  expect([(await comments.get(id))?.attributes.photo?.name, db.status().rejected]).toEqual(["copy.jpg", []]);
});

test("a removal holds if its upload had itself replaced a lost write", async () => {
  const { world, node, db: first, id, addDevice, onNode } = await photoWorld();
  const [{ comment }, second] = [first.kinds, await addDevice().open()];
  const restoreEmpty = await node.backUp();
  await comment.putFile(id, "photo", jpeg("old"));
  await first.sync();
  const restoreOld = await node.backUp();
  await comment.deleteFile(id, "photo");
  await first.sync();
  await comment.putFile(id, "photo", jpeg("blurred"));
  await restoreOld();
  await syncInRounds(world, first, second);
  await second.sync();
  await second.kinds.comment.putFile(id, "photo", jpeg("sharp"));
  world.nowMs += 180_000;
  await second.sync();

  await comment.deleteFile(id, "photo");
  await restoreEmpty();
  await first.sync();
  world.nowMs += 180_000;
  await second.sync();
  expect([await onNode(), second.status().rejected.map(({ code }) => code)]).toEqual([undefined, ["version_mismatch"]]);
});

test.for([1, 2, 3])("a removal that skips lost files is accepted after %i restores", async (restores) => {
  const { world, node, db: first, id, addDevice, onNode } = await photoWorld();
  const second = await addDevice().open();
  await first.kinds.comment.putFile(id, "photo", jpeg("old"));
  await first.sync();
  const restore = await node.backUp();
  for (const [db, text] of [[first], [second, "blurred"], [second], [first, "sharp"]] as const) {
    await db.sync();
    await (text ? db.kinds.comment.putFile(id, "photo", jpeg(text)) : db.kinds.comment.deleteFile(id, "photo"));
    await db.sync();
  }
  for (let count = 0; count < restores; count += 1) {
    await restore();
    for (const db of [second, first]) {
      world.nowMs += 180_000;
      await db.sync();
    }
  }
  expect([await onNode(), first.status().rejected, second.status().rejected]).toEqual(["sharp", [], []]);
});

test("a new removal that `allows` cannot judge is reported, because a resent upload replaces it", async () => {
  const { world, id, first, second, restore, findings, onNode } = await setUp();
  world.grant("ann", ["north"], {
    allows: ({ before }) => Object(before?.attributes).photo?.name.endsWith(".jpg") ?? true,
  });
  await second.kinds.comment.putFile(id, "photo", jpeg("sharp"));
  await second.sync();
  await first.kinds.comment.deleteFile(id, "photo");
  await restore();
  for (const db of [first, second]) await db.sync();
  expect([await onNode(), findings()]).toEqual(["sharp", [{ uuid: id, attribute: "image", user: "ann" }]]);
});

test("an upload that undoes a lost rename holds against a resent upload, with a finding", async () => {
  const { world, id, first, second, findings, onNode } = await setUp();
  const restore = await world.nodes[0]?.backUp();
  await first.kinds.comment.putFile(id, "photo", new File(["blurred"], "other.jpg", { type: "image/jpeg" }));
  for (const db of [first, second]) await db.sync();
  await second.kinds.comment.putFile(id, "photo", jpeg("sharp"));
  await second.sync();
  await first.kinds.comment.putFile(id, "photo", jpeg("blurred"));
  await restore?.();
  world.nowMs += 1_000;
  for (const db of [first, second]) await db.sync();
  expect([await onNode(), findings().length]).toEqual(["blurred", 1]);
});
