import { createReadStream, readFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { openReplica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { expect, it, onTestFinished, vi } from "vitest";
import { ERASURE_RELEASES } from "../released/releases.js";
import { ERASED_CUSTOMER, readBackup, type StoredErasure } from "../released/shown-erased.js";
import { linkSite } from "../released/shown-fixed-areas.js";
import { unpackReleased } from "../testing/released-node.js";

it.each(ERASURE_RELEASES)("a tombstone that release %s has erased still deletes an old copy", async (release) => {
  const { shownAt }: StoredErasure = JSON.parse(
    readFileSync(new URL(`../released/${release}/erased.json`, import.meta.url), "utf8"),
  );
  vi.useFakeTimers({ toFake: ["Date"], now: new Date(shownAt), shouldAdvanceTime: true });
  const directory = await unpackReleased(release, "erased-nodes");
  const open = (name: string) =>
    openReplica({ storage: lmdbStorage(join(directory, name)), area: "area", onDiscard: async () => {} });
  const [hub, shop] = [await open("hub"), await open("shop")];
  onTestFinished(async () => {
    await Promise.all([hub.close(), shop.close()]);
    vi.useRealTimers();
    await rm(directory, { recursive: true });
  });
  for (const node of [hub, shop]) expect((await node.verify()).problems).toEqual([]);

  await shop.restore({ backup: createReadStream(join(directory, "shop.backup")), discardLocalChanges: true });
  expect(await shop.get(ERASED_CUSTOMER.uuid)).toBeDefined();
  onTestFinished(linkSite(hub, shop));
  await expect.poll(() => shop.get(ERASED_CUSTOMER.uuid)).toBeUndefined();

  expect((await hub.list()).entries).toMatchObject([{ attributes: { name: "Ada" } }]);
  expect((await readBackup(hub)).includes(ERASED_CUSTOMER.name)).toBe(false);
});
