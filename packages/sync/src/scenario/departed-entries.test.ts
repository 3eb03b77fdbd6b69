// Tests the writes that a user still has in progress when their entry leaves the device.
import { defineKinds, type KindReplica, type Uuid } from "@concordat/replica";
import { describe, expect, onTestFinished, test } from "vitest";
import { jpeg } from "../testing/photo-world.js";
import { Device, SyncWorld } from "../testing/sync-world.js";

const area = { type: "string", index: true } as const;
const kinds = defineKinds({
  customer: { area, status: { type: "string" } },
  job: { area, day: { type: "date", required: true, ordered: true }, report: { type: "string" } },
  photo: {
    area,
    job: { reference: "job", belongs: "cascade" },
    customer: { reference: "customer" },
    image: { type: "file", stored: "picture" },
  },
});

/** A job leaves the device if it is in an area on demand, or if it is older than the window. */
const DEPARTING = { "an area on demand": "south", "the past": "north" };

const day = new Date(0);

const open = async () => {
  const subscribed = new Set<Uuid>();
  const sync = { windows: { job: { by: "day", keepMs: 86_400_000 } }, subscriptionsOf: () => subscribed };
  const world = new SyncWorld({ replica: { kinds, area: "area" }, sync: sync as never });
  onTestFinished(() => world.close());
  const node = await world.addNode();
  const server = () => (node.db as unknown as KindReplica<typeof kinds>).kinds;
  const granted = Object.keys(kinds);
  const grants = [{ reads: ["south"], writes: ["south"], kinds: granted, onDemand: true }];
  world.grant("ann", ["north"], { kinds: granted, grants } as never);
  const device = new Device(world, "ann");
  const fetch: Device["fetch"] = (url, init) =>
    node.handle(new Request(url, { ...init, headers: { ...init.headers, "x-session": "ann" } }));
  const openTab = () => device.openTab({ kinds, fetch });
  const db = await openTab();
  await db.sync();
  const createPhoto = async (inArea = "south") => {
    const job = await db.kinds.job.create({ area: inArea, day });
    return { job, photo: await db.kinds.photo.create({ job }) };
  };
  const imageOf = async (photo: Uuid): Promise<string | undefined> => {
    const bytes = (await server().photo.get(photo))?.attributes.image?.bytes;
    return bytes && Buffer.from(bytes).toString();
  };
  return { createPhoto, db, imageOf, node, openTab, server, subscribed };
};

const SETTLED = { rejected: [], unsent: 0 };

describe("a file of an entry that the device has created", () => {
  test.for(Object.entries(DEPARTING))("in %s can be attached, replaced and removed", async ([, inArea]) => {
    const { createPhoto, db, imageOf, openTab } = await open();
    const { photo } = await createPhoto(inArea);
    await db.sync();
    expect(await db.kinds.photo.count()).toBe(0);
    await db.kinds.photo.putFile(photo, "image", jpeg("first"));
    await db.kinds.photo.putFile(photo, "image", jpeg("second"));
    await db.sync();
    expect([await imageOf(photo), db.status()]).toMatchObject(["second", SETTLED]);

    await db.close();
    const reloaded = await openTab();
    await reloaded.kinds.photo.putFile(photo, "image", jpeg("third"));
    await reloaded.sync();
    expect(await imageOf(photo)).toBe("third");
    await reloaded.kinds.photo.deleteFile(photo, "image");
    await reloaded.sync();
    expect([await imageOf(photo), reloaded.status()]).toMatchObject([undefined, SETTLED]);
  });

  test("does not replace a file that the user has never seen, and cannot remove that file", async () => {
    const { createPhoto, db, imageOf, server } = await open();
    const { photo } = await createPhoto();
    await db.sync();
    await server().photo.modify(photo, { image: { name: "", type: "image/png", bytes: Buffer.from("theirs") } });
    await expect(db.kinds.photo.deleteFile(photo, "image")).rejects.toMatchObject({ code: "entry_not_found" });
    await db.kinds.photo.putFile(photo, "image", jpeg("mine"));
    await db.sync();
    expect([await imageOf(photo), db.status().rejected]).toMatchObject(["theirs", [{ code: "version_mismatch" }]]);
  });

  test("stays on the device if somebody else has deleted the entry", async () => {
    const { createPhoto, db, server } = await open();
    const { job, photo } = await createPhoto();
    await db.sync();
    await server().job.delete(job);
    await db.kinds.photo.putFile(photo, "image", jpeg("leak"));
    await db.sync();
    const [item] = db.status().rejected;
    const file = await db.getRejectedFile(item?.writes[0]?.changes.image as never);
    expect([item?.code, await file?.text()]).toEqual(["entry_not_found", "leak"]);
  });

  test("joins the item of a rejected creation, and is sent by its retry", async () => {
    const { createPhoto, db, imageOf } = await open();
    const { job, photo } = await createPhoto("west");
    await db.sync();
    await db.kinds.photo.putFile(photo, "image", jpeg("leak"));
    await db.sync();
    expect(db.status().rejected).toMatchObject([{ code: "area_not_writable" }]);
    await db.retry(db.status().rejected[0]?.id ?? "", (tx) => tx.kinds.job.modify(job, { area: "south" }));
    await db.sync();
    expect([await imageOf(photo), db.status()]).toMatchObject(["leak", SETTLED]);
  });

  test("holds back a later change to an entry that the departed entry refers to", async () => {
    const { db, server } = await open();
    const customer = await db.kinds.customer.create({ area: "north" });
    const photo = await db.kinds.photo.create({ area: "south", customer });
    await db.sync();
    await db.kinds.photo.putFile(photo, "image", jpeg("signature"));
    await db.kinds.customer.modify(customer, { status: "signed" });
    expect(db.status().waitingForUpload).toBe(1);
    await db.sync();
    expect((await server().customer.get(customer))?.attributes.status).toBe("signed");
  });

  test("returns to a node that is restored from before the creation", async () => {
    const { createPhoto, db, imageOf, node } = await open();
    const restore = await node.backUp();
    const { photo } = await createPhoto();
    await db.sync();
    await db.kinds.photo.putFile(photo, "image", jpeg("leak"));
    await db.sync();
    await restore();
    await db.sync();
    expect([await imageOf(photo), db.status()]).toMatchObject(["leak", SETTLED]);
  });
});

test("putFile throws for an absent entry that the user has deleted, has not created, or has named wrongly", async () => {
  const { createPhoto, db, server } = await open();
  const [deleted, orphaned, kept] = [await createPhoto(), await createPhoto(), await createPhoto()];
  await db.kinds.photo.delete(deleted.photo);
  await db.kinds.job.delete(orphaned.job);
  const foreign = await server().photo.create({ area: "south" });
  for (const when of ["before the sync", "after the sync"]) {
    for (const uuid of [deleted.photo, orphaned.photo, kept.job, foreign])
      await expect(db.kinds.photo.putFile(uuid, "image", jpeg("leak")), when).rejects.toMatchObject({
        code: "entry_not_found",
      });
    await db.sync();
  }
  expect(db.status()).toMatchObject(SETTLED);
});

describe("a retry after a version_mismatch", () => {
  type Opened = Awaited<ReturnType<typeof open>>;
  type Entries = Awaited<ReturnType<Opened["createPhoto"]>>;
  type Write = (db: Opened["db"], entries: Entries) => Promise<unknown>;

  const WRITES: Record<string, Write> = {
    edit: (db, { job }) => db.kinds.job.modify(job, { report: "mine" }),
    deletion: (db, { job }) => db.kinds.job.delete(job),
    upload: (db, { photo }) => db.kinds.photo.putFile(photo, "image", jpeg("mine")),
  };

  /** Lets the office overwrite a job and its photo before `write` arrives. */
  const reject = async (write: Write, inArea: string) => {
    const { createPhoto, db, server, subscribed } = await open();
    const { job, photo } = await createPhoto(inArea);
    subscribed.add(job);
    await db.sync();
    await write(db, { job, photo });
    await server().job.modify(job, { report: "theirs" });
    await server().photo.modify(photo, { image: { name: "", type: "image/png", bytes: Buffer.from("theirs") } });
    subscribed.clear();
    await db.sync();
    const retry = async (): Promise<unknown> => {
      await db.retry(db.status().rejected[0]?.id ?? "");
      await db.sync();
      return db.status().rejected.map(({ code }) => code);
    };
    const openJob = (): Promise<void> => {
      subscribed.add(job);
      return db.sync();
    };
    return { openJob, retry };
  };

  describe.for(Object.entries(WRITES))("of the user's %s", ([, write]) => {
    test.for(Object.entries(DEPARTING))("in %s keeps the item until the entry is on the device", async ([, inArea]) => {
      const { openJob, retry } = await reject(write, inArea);
      expect(await retry()).toEqual(["version_mismatch"]);
      await openJob();
      expect(await retry()).toEqual([]);
    });
  });
});
