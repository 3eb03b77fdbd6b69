// Tests the text index that a device stores, in the store of a release and next to the index of another version.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type ClientStorage, memoryClientStorage, openClient } from "@concordat/client";
import { openReplica, type Uuid } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { createSync } from "@concordat/sync";
import { expect, it, onTestFinished } from "vitest";
import { PAGED_RELEASES } from "../released/releases.js";
import { PAGED_CLIENT_OPTIONS } from "../released/shown-paged.js";
import { hasChromium, launchChromium } from "../testing/chromium.js";
import { useReleasedFolder } from "../testing/released-node.js";
import { SyncSite } from "./sync-site.js";

it.runIf(hasChromium).for(PAGED_RELEASES)("in Chromium, the store of release %s gets a text index", async (release) => {
  const stores = readFileSync(join(await useReleasedFolder(release, "paged-node"), "device.json"), "utf8");
  const [site, browser] = [new SyncSite(), await launchChromium()];
  await site.start();
  onTestFinished(async () => {
    await browser.close();
    await site.stop();
  });
  const page = await browser.newPage();
  await page.goto(site.url);
  const inPage = (body: string) =>
    page.evaluate(`import("/index.js").then(async ({ indexedDbStorage, openClient }) => { ${body} })`);
  await inPage(`for (const [name, rows] of Object.entries(${stores})) {
    const decoded = Object.entries(rows).map(([key, row]) =>
      [key, row.base64 ? Uint8Array.from(atob(row.base64), (one) => one.charCodeAt(0)) : row]);
    const store = await indexedDbStorage().open(name);
    await store.write(new Map(decoded), { key: "", value: undefined });
    await store.close();
  }`);
  const search = `const db = await openClient(${JSON.stringify(PAGED_CLIENT_OPTIONS)});
    const [{ count }] = await db.kinds.product.totals({ search: "mueler cofee", typos: true });
    const best = await db.kinds.product.first({ search: "cocoa 400g" });
    return [count, best.attributes.name.startsWith("Cocoa"), db.status().unsent];`;
  const hasTextIndex = `const store = await indexedDbStorage().open(${JSON.stringify(Object.keys(JSON.parse(stores)))}
      .find((name) => !name.includes("files")));
    return [...(await store.read().finally(() => store.close())).values()].some((row) => row.includes("mueller s"));`;

  expect(await inPage(hasTextIndex)).toBe(false);
  expect(await inPage(search)).toEqual([300, true, 4]);
  await expect.poll(() => inPage(hasTextIndex)).toBe(true);
  await page.reload();
  expect(await inPage(search)).toEqual([300, true, 4]);
});

it("the text index of another version is not used, and does not outlive a change of the entries", async () => {
  const kinds = { product: { area: { type: "string", index: true }, name: { type: "string" } } } as const;
  const db = await openReplica({ storage: memoryStorage(), kinds });
  onTestFinished(() => db.close());
  const uuids: Uuid[] = [];
  await db.transact(async (tx) => {
    for (let at = 0; at < 1_000; at += 1) uuids.push(await tx.kinds.product.create({ area: "all", name: `tea ${at}` }));
  });
  const route = createSync(db, { rightsOf: () => ({ user: "ann", reads: ["all"], writes: [], kinds: ["product"] }) });
  const memory = memoryClientStorage();
  let storeName = "";
  const storage: ClientStorage = {
    open: (name) => {
      if (!name.includes("files")) storeName = name;
      return memory.open(name);
    },
  };
  const inNewTab = async (search: string | undefined): Promise<string[]> => {
    const fetch = (url: string, init: RequestInit) => route(new Request(url, init));
    const tab = await openClient({ url: "http://localhost/sync", user: "ann", kinds, storage, autoSync: false, fetch });
    await tab.sync();
    const { entries } = await tab.kinds.product.query({ search, limit: 1 });
    // A sync waits until the index has been stored.
    await tab.sync();
    await tab.close();
    return entries.map(({ uuid }) => uuid);
  };
  /** Changes the version in the name of the stored text index. Returns the number of such indexes. */
  const rename = async (from: RegExp, to: string): Promise<number> => {
    const store = await memory.open(storeName);
    const rows = [...(await store.read())].filter(([, row]) => from.test(row));
    await store.write(new Map(rows.map(([key, row]) => [key, row.replace(from, to)])), { key: "", value: undefined });
    return rows.length;
  };

  await inNewTab("tea");
  expect(await rename(/"text\d+\[/, '"text0[')).toBe(1);
  await db.kinds.product.modify(uuids[7] as Uuid, { name: "saffron" });
  await inNewTab(undefined);
  expect(await rename(/"text0\[/, '"text0[')).toBe(0);
  expect(await inNewTab("saffron")).toEqual([uuids[7]]);
});
