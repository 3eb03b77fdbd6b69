// Tests that a form's save survives if it starts as the user leaves the page. The pages navigate on their own, because
// drivers lose track of pages in the back/forward cache. The campaign `leaving-pages` runs the full size.
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Uuid } from "@concordat/client";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hasChromium, launchChromiumWithProfile } from "../testing/chromium.js";
import { hasFirefox, launchFirefox } from "../testing/firefox.js";
import { SyncSite, Tab, type TestPage } from "./sync-site.js";

const SAVES = Number(process.env.CONCORDAT_SAVES ?? 3);
const ENTRIES = Number(process.env.CONCORDAT_CACHED_ENTRIES ?? 1_500);

/** How each page saves, and the statement that runs just before it navigates. */
const MOMENTS = {
  // A window without the focus fires no blur event by itself.
  blur: ['document.body.addEventListener("blur", save)', 'document.body.dispatchEvent(new Event("blur"))'],
  visibilitychange: ['document.addEventListener("visibilitychange", () => document.hidden && save())', ""],
  pagehide: ['addEventListener("pagehide", save)', ""],
  "pagehide with transact": [
    `addEventListener("pagehide", () => db.transact(({ kinds }) => kinds.task.modify(uuid, { title: moment })))`,
    "",
  ],
} as const;

/** A busy Chromium drops a few percent of the transactions that a page commits while it is being destroyed. */
const DROPPED = [
  "pagehide with a dropped transaction",
  [
    `addEventListener("pagehide", () => {
      IDBTransaction.prototype.commit = IDBTransaction.prototype.abort;
      save();
    })`,
    "",
  ],
] as const;

const site = new SyncSite();
const profile = await mkdtemp(join(tmpdir(), "concordat-profile-"));
const ids: Uuid[] = [];

beforeAll(async () => {
  await site.start();
  while (ids.length < ENTRIES)
    await site.a.db.transact(async ({ kinds }) => {
      do ids.push(await kinds.task.create({ area: "north", title: `Task ${ids.length}` }));
      while (ids.length % 500 > 0);
    });
  site.areas.set("ann", ["north"]);
});
afterAll(async () => {
  await site.stop();
  await rm(profile, { recursive: true, force: true, maxRetries: 5 });
});

const KEY = "encryptionKey: new Uint8Array(32).fill(7)";

interface Setting {
  readonly name: string;
  /** The source code of the client's option for its key, if it has one. */
  readonly key: string;
  open(): Promise<{ newPage(): Promise<TestPage>; close(): Promise<void> }>;
}

const openChromium = () => launchChromiumWithProfile(profile);

const BROWSERS: readonly Setting[] = [
  ...(hasChromium ? [{ name: "Chromium", key: "", open: openChromium }] : []),
  ...(hasChromium ? [{ name: "Chromium with a key", key: KEY, open: openChromium }] : []),
  ...(hasFirefox ? [{ name: "Firefox", key: "", open: launchFirefox }] : []),
];

describe.for(BROWSERS)("in $name", ({ key, name, open }) => {
  const options = `{ autoSync: false, ${key} }`;
  let browser: Awaited<ReturnType<typeof open>>;
  let tab: Tab;

  beforeAll(async () => {
    browser = await open();
    const page = await browser.newPage();
    page.setDefaultTimeout(600_000);
    await page.goto(site.url);
    tab = await new Tab(page, ...site.addLine("ann")).open(options);
    await tab.run((db) => db.sync().then(() => db.close()));
    tab.line.node = undefined;
  });
  afterAll(() => browser?.close());

  const moments = [...Object.entries(MOMENTS), ...(name.startsWith("Chromium") ? [DROPPED] : [])];
  it.for(moments)("every save on %s is stored", async ([moment, [listen, leave]]) => {
    // Each form edits another entry, which is on a page of the cache that the tab has not read before.
    const edited = Array.from({ length: SAVES }, () => ids.splice((ids.length * 0.618) | 0, 1)[0] as Uuid);
    const [end, ended] = site.addSignal();
    const path = site.addPage(`import { openClient, subscribeDraft } from "/index.js";
      const at = Number(location.search.slice(1));
      const moment = "${moment}";
      const db = await openClient({ ...${tab.options}, ...${options} });
      const uuid = ${JSON.stringify(edited)}[at];
      if (uuid === undefined) {
        await db.close();
        await fetch("${end}");
      } else {
        let draft;
        subscribeDraft(db, "task", await db.kinds.task.get(uuid), (next) => { draft = next; });
        // The scan displaces the entry's page from memory, and takes the time in which a user would type.
        await db.kinds.task.count({ title: { contains: "none" } });
        draft.set({ title: moment });
        const save = () => void draft.save();
        ${listen};
        while (document.readyState !== "complete") await new Promise((next) => setTimeout(next, 10));
        ${leave};
        location.search = at + 1;
      }`);
    // The driver may report the page's own navigation as an interruption.
    await (await browser.newPage()).goto(`${site.url}${path}?0`).catch(() => undefined);
    await ended;
    await tab.open(options);
    const titles = await Promise.all(edited.map(async (uuid) => (await tab.read(uuid))?.title));
    await tab.run((db) => db.close());
    expect(titles.filter((title) => title === moment)).toHaveLength(SAVES);
    expect(await tab.page.evaluate("localStorage.length")).toBe(0);
  });
});
