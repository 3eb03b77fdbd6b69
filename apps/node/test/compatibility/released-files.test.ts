import { readFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { openClient } from "@concordat/client";
import { connect, openReplica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { createSync } from "@concordat/sync";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { loadClientStorage } from "../released/client-stores.js";
import { FILE_RELEASES } from "../released/releases.js";
import {
  FILE_CLIENT_OPTIONS,
  FILE_KINDS,
  FILE_SYNC_OPTIONS,
  IMAGES,
  type StoredFiles,
} from "../released/shown-files.js";
import { eventually } from "../testing/eventually.js";
import { unpackReleased } from "../testing/released-node.js";

describe.each(FILE_RELEASES)("files and holes stored by release %s", (release) => {
  const stored: StoredFiles = JSON.parse(
    readFileSync(new URL(`../released/${release}/files.json`, import.meta.url), "utf8"),
  );

  const openNode = async (name: "intact" | "damaged") => {
    vi.useFakeTimers({ toFake: ["Date"], now: new Date(stored.shownAt), shouldAdvanceTime: true });
    const directory = await unpackReleased(release, "files-nodes");
    const db = await openReplica({ storage: lmdbStorage(join(directory, name)), kinds: FILE_KINDS });
    onTestFinished(async () => {
      await db.close();
      vi.useRealTimers();
      await rm(directory, { recursive: true });
    });
    return db;
  };

  it("keeps the uploaded file, and sends the queued upload", async () => {
    const db = await openNode("intact");
    const handle = createSync(db, FILE_SYNC_OPTIONS);
    const storage = await loadClientStorage(stored.stores);
    const page = await openClient({
      ...FILE_CLIENT_OPTIONS,
      storage,
      fetch: (url, init) => handle(new Request(url, init)),
    });
    onTestFinished(() => page.close());
    expect(page.status().unsent).toBe(2);

    await page.sync();
    expect(page.status()).toMatchObject({ unsent: 0, rejected: [] });
    for (const name of ["uploaded", "unsent"] as const) {
      const onNode = (await db.kinds.photo.get(stored.uuids[name]))?.attributes.image?.bytes;
      expect(new TextDecoder().decode(onNode)).toBe(IMAGES[name]);
      expect(await (await page.kinds.photo.getFile(stored.uuids[name], "image"))?.text()).toBe(IMAGES[name]);
    }
  });

  it("keeps the hole until a partner has supplied the lost entry", async () => {
    const [intact, damaged] = [await openNode("intact"), await openNode("damaged")];
    expect(damaged.status().holes).toBeDefined();
    await expect(damaged.get(stored.uuids.lost)).rejects.toMatchObject({ code: "database_corrupt" });

    onTestFinished(connect(intact, damaged).disconnect);
    await eventually(
      () => damaged.status().holes,
      (holes) => holes === undefined,
    );
    expect(await damaged.get(stored.uuids.lost)).toEqual(await intact.get(stored.uuids.lost));
    expect((await damaged.verify()).problems).toEqual([]);
  });
});
