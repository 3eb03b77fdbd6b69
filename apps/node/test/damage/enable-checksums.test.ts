import { Readable } from "node:stream";
import { expect, it } from "vitest";
import { collect, EmbeddedNode, expectSameEntries, meet, SHOP, until, useReleasedLibrary } from "./embedded-nodes.js";

useReleasedLibrary();

it("released directories keep their format until checksums are enabled, and a site converts once it has space", async () => {
  const warnings: string[] = [];
  const log = {
    debug: () => undefined,
    info: () => undefined,
    error: () => undefined,
    warn: (event: string) => void warnings.push(event),
  };
  const hub = await new EmbeddedNode("hub", "0.6.0").open();
  const relay = await new EmbeddedNode("relay", "0.6.0").open();
  const shop = await new EmbeddedNode("shop", "0.6.0", { log }, SHOP).open();
  await hub.fill("shared");
  await meet(relay, hub);
  for (const version of ["current", "0.6.0", "current"] as const) {
    for (const node of [hub, shop]) await Object.assign(node, { version }).open();
    await meet(shop, relay);
    await hub.db.compact();
    await expectSameEntries(hub, shop);
  }
  expect(shop.db.status().checksums).toBe("off");
  await expect(shop.db.enableChecksums()).rejects.toMatchObject({ code: "read_only" });

  let diskBytes = 0;
  shop.wrap = (storage) => {
    const openStore = storage.openStore.bind(storage);
    const room = async () => ({ diskBytes, reusableBytes: 0 });
    return Object.assign(storage, {
      openStore: async (name: string) => Object.assign(await openStore(name), { room }),
    });
  };
  await shop.open();
  await hub.db.enableChecksums();
  await until(() => hub.db.status().checksums === "on");
  await meet(relay, hub);
  await meet(shop, relay);
  await until(() => warnings.includes("checksums_not_added"));
  expect(shop.db.status().checksums).toBe("pending");

  await shop.fill("sale");
  diskBytes = 2 ** 40;
  await until(() => shop.db.status().checksums === "on");
  await meet(shop, relay);
  await meet(relay, hub);
  expect(await hub.db.count()).toBe(40);
  await expectSameEntries(hub, relay, shop);
});

it("version 0.6.0 restores the backup of a database with checksums", async () => {
  const node = await new EmbeddedNode("node").open();
  const older = await new EmbeddedNode("older", "0.6.0").open();
  await node.fill("entry");
  expect(node.db.status().checksums).toBe("on");
  await older.db.restore({ backup: Readable.from(await collect(node.db.backup())) });
  await expectSameEntries(node, older);
});
