// Tests the client in browsers whose storage quota is really exhausted.
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { hasChromium, launchChromiumWithProfile } from "../testing/chromium.js";
import { hasFirefox, launchFirefox } from "../testing/firefox.js";
import { SyncSite, Tab } from "./sync-site.js";

const QUOTA_BYTES = 1_500_000;

/** Writes a title of random digits, which the browser cannot compress. Returns "stored", or the error code. */
const write = (tab: Tab, length: number): Promise<string> =>
  tab.run(async ({ kinds: { task } }, given) => {
    const title = Array.from({ length: given }, () => Math.floor(36 * Math.random()).toString(36)).join("");
    return task.modifyAll({}, { title, votes: { increment: 1 } }).then(
      () => "stored",
      (error) => error.code,
    );
  }, length);

const sync = (tab: Tab): Promise<string | undefined> => tab.run((db) => db.sync().catch((error) => error.code));

/** Opens a tab with a token, a file and confirmed writes, and fills the remaining quota with unsent writes. */
const fullDevice = async () => {
  const [site, profile] = [new SyncSite(), await mkdtemp(join(tmpdir(), "concordat-profile-"))];
  await site.start();
  const browser = await launchChromiumWithProfile(profile);
  onTestFinished(async () => {
    await browser.close();
    await site.stop();
    await rm(profile, { recursive: true, force: true, maxRetries: 5 });
  });
  site.areas.set("ann", ["north"]);
  const id = await site.a.db.kinds.task.create({ area: "north", title: "Tea" });
  const tools = await browser.newCDPSession(await browser.newPage());
  const limit = (quotaSize: number) => tools.send("Storage.overrideQuotaForOrigin", { origin: site.url, quotaSize });
  await limit(QUOTA_BYTES);
  const line = site.addLine("ann");
  const openTab = async (): Promise<Tab> => {
    const page = await browser.newPage();
    await page.goto(site.url);
    return new Tab(page, ...line).open('{ autoSync: false, accessToken: () => "secret" }');
  };
  const tab = await openTab();
  await sync(tab);
  await tab.run((db, uuid) => db.kinds.task.putFile(uuid, "attachment", new Blob(["photo"])), id);
  for (const length of [...Array(5).fill(80_000), 1, 1])
    expect([await write(tab, length), await sync(tab)]).toEqual(["stored", undefined]);
  for (const length of [10_000, 1]) while ((await write(tab, length)) === "stored");
  expect(await write(tab, 1)).toBe("storage_full");
  const keysOf = (name = tab.storeName) =>
    tab.page.evaluate(`import("/index.js").then(async ({ indexedDbStorage }) => {
      const store = await indexedDbStorage().open(${JSON.stringify(name)});
      return [...(await store.read().finally(() => store.close())).keys()];
    })`);
  const votesOnNode = async () => (await site.a.db.kinds.task.get(id))?.attributes.votes;
  return { keysOf, limit, openTab, site, tab, votes: (await tab.read(id))?.votes ?? 0, votesOnNode };
};

describe.runIf(hasChromium)("a full device", () => {
  it("erases its data, and closes the other tab", async () => {
    const { keysOf, openTab, tab } = await fullDevice();
    const other = await openTab();
    await tab.run((db) => db.close({ erase: true, discardUnsent: true }));
    await expect.poll(() => other.status()).toMatchObject({ problem: "closed" });
    // Chromium may have released enough space for the rows that mark an empty store.
    expect(["head", "revision", "written"]).toEqual(expect.arrayContaining((await keysOf()) as string[]));
    expect(["index"]).toEqual(
      expect.arrayContaining((await keysOf(tab.storeName.replace(" ", " files "))) as string[]),
    );
  });

  it.each(["full", "no longer full"])("that is %s erases all but its unsent writes", async (state) => {
    const { keysOf, limit, openTab, tab, votes, votesOnNode } = await fullDevice();
    if (state !== "full") await limit(100 * QUOTA_BYTES);
    await tab.run((db) => db.close({ erase: true }));
    const keys = [await keysOf(), await keysOf(tab.storeName.replace(" ", " files "))].flat() as string[];
    expect(keys.filter((key) => !/^(outbox\/|head$|revision$|sign-out$|written$|index$)/.test(key))).toEqual([]);

    await limit(100 * QUOTA_BYTES);
    const next = await openTab();
    expect(await next.run((db) => db.kinds.task.count())).toBe(0);
    await sync(next);
    expect([await votesOnNode(), await next.run((db) => db.kinds.task.count())]).toEqual([votes, 1]);
  });

  it("signs out, and keeps its unsent writes", async () => {
    const { keysOf, limit, openTab, tab, votes, votesOnNode } = await fullDevice();
    const other = await openTab();
    expect(await keysOf()).toContain("access-token");
    await tab.run((db) => db.close({ signOut: true }));
    await expect.poll(() => other.status()).toMatchObject({ problem: "closed" });
    expect(await keysOf()).not.toContain("access-token");
    await limit(100 * QUOTA_BYTES);
    expect([await sync(await openTab()), await votesOnNode()]).toEqual([undefined, votes]);
  });

  it("drops its expired transactions, and accepts writes again", async () => {
    const { keysOf, limit, openTab, site, tab, votes, votesOnNode } = await fullDevice();
    await openTab();
    site.aheadMs = 7 * 86_400_000;
    expect(await sync(tab)).toBe("storage_full");
    expect(await keysOf()).not.toContain("outbox/1");
    // Chromium releases the space only after several pauses, which the backoff of `autoSync` also provides.
    await expect.poll(() => write(tab, 1), { interval: 5_000, timeout: 120_000 }).toBe("stored");
    await limit(100 * QUOTA_BYTES);
    expect([await sync(tab), await votesOnNode()]).toEqual([undefined, votes + 1]);
  }, 180_000);
});

it.runIf(hasFirefox)("a full Firefox stores no part of a write with a large value", async () => {
  const site = new SyncSite();
  await site.start();
  const browser = await launchFirefox({ "dom.quotaManager.temporaryStorage.fixedLimit": QUOTA_BYTES / 1_000 });
  onTestFinished(async () => {
    await browser.close();
    await site.stop();
  });
  const page = await browser.newPage();
  await page.goto(site.url);
  const outcome = await page.evaluate(`import("/index.js").then(async ({ indexedDbStorage }) => {
    const store = await indexedDbStorage().open("large");
    await store.read(["revision"]);
    const large = Array.from({ length: ${QUOTA_BYTES / 10} }, () => crypto.randomUUID()).join("");
    const rows = new Map([["large", large], ["revision", "1"]]);
    const result = await store.write(rows, { key: "revision", value: undefined }).catch((error) => error.name);
    return [result, [...(await store.read()).keys()]];
  })`);
  expect(outcome).toEqual(["QuotaExceededError", []]);
});
