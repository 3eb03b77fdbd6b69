// Runs the React hooks in Chromium, and counts how often components render and queries start.
import type { Uuid } from "@concordat/client";
import type { Browser, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { hasChromium, launchChromium } from "../testing/chromium.js";
import { bundleHooksPage } from "./hooks-page.js";
import { SyncSite, Tab } from "./sync-site.js";

describe.skipIf(!hasChromium)("the React hooks", () => {
  const site = new SyncSite();
  let browser: Browser;
  let script: string;
  let page: Page;
  let tab: Tab;
  let area: string;
  beforeAll(async () => {
    await site.start();
    [browser, script] = await Promise.all([launchChromium(), bundleHooksPage()]);
  });
  afterAll(async () => {
    await browser.close();
    await site.stop();
  });
  beforeEach(async ({ task }) => {
    area = task.id;
    site.areas.set(area, [area]);
    page = await browser.newPage();
    await page.goto(site.url);
    await page.addScriptTag({ type: "module", content: script });
    await page.waitForFunction("globalThis.settle !== undefined");
    tab = await new Tab(page, ...site.addLine(area)).open("{ autoSync: false }");
  });
  afterEach(() => page.close());

  const sync = () => tab.run((db) => db.sync());
  const text = () => page.evaluate('document.querySelector("main").textContent');
  const show = (name: string, props = {}, isStrict = false) =>
    page.evaluate(`show("${name}", ${JSON.stringify(props)}, ${isStrict}), settle()`);
  const takeRenders = () => page.evaluate<string[]>("settle().then(() => seen.renders.splice(0))");
  const starts = () => page.evaluate<number>("settle().then(() => seen.starts)");
  const rename = (uuid: Uuid, title: string) =>
    tab.run((db, given) => db.kinds.task.modify(given.uuid, { title: given.title }), { uuid, title });

  const createTasks = async (count: number): Promise<[Uuid, Uuid, ...Uuid[]]> => {
    const { result } = await site.a.db.transact(async ({ kinds }) => {
      const uuids = [];
      for (let at = 0; at < count; at += 1) {
        const values = { title: `Task ${at}`, due: new Date("2026-06-01"), tags: ["a", "b"], photo: new Uint8Array(2) };
        uuids.push(await kinds.task.create({ area, ...values }));
      }
      return uuids;
    });
    await sync();
    return result as [Uuid, Uuid, ...Uuid[]];
  };

  it("render only the changed ones of 1,000 memoized rows after an edit and after another user's change", async () => {
    const [mine, theirs] = await createTasks(1_000);
    await show("Tasks");
    expect(await takeRenders()).toHaveLength(1_000);
    await rename(mine, "Zebra");
    expect(await takeRenders()).toEqual(["Zebra"]);
    await sync();
    expect(await takeRenders()).toEqual([]);
    await site.a.db.kinds.task.modify(theirs, { title: "Yak" });
    await sync();
    // A confirmation changes no value, so the confirmed version of the edited row arrives with the next result.
    expect(await takeRenders()).toEqual(["Yak", "Zebra"]);
    expect(await page.evaluate("seen.result.entries.includes(seen.result.changed[0])")).toBe(true);
  });

  it("render only the new rows when a list grows", async () => {
    await createTasks(3);
    await show("Tasks", { limit: 2 });
    await show("Tasks", { limit: 3 });
    expect(await takeRenders()).toEqual(["Task 0", "Task 1", "Task 2"]);
  });

  it("keep the included entries of a changed row", async () => {
    const [task] = await createTasks(1);
    for (let at = 0; at < 3; at += 1) await site.a.db.kinds.comment.create({ area, task });
    await sync();
    await show("Comments");
    expect(await takeRenders()).toHaveLength(3);
    await rename(task, "Zebra");
    await site.a.db.kinds.comment.create({ area, task });
    await sync();
    expect(await takeRenders()).toHaveLength(1);
  });

  it("keep the rows of totals whose groups have moved", async () => {
    const [, second] = await createTasks(5);
    await show("Totals");
    expect(await takeRenders()).toHaveLength(5);
    await rename(second, "Zebra");
    await sync();
    expect(await takeRenders()).toEqual(["Zebra"]);
  });

  it("let no edit of a result reach the database or a later result", async () => {
    const [first, second] = await createTasks(2);
    await show("Tasks");
    await page.evaluate(`{
      const { attributes } = seen.result.entries[0];
      attributes.title = "Edited";
      attributes.tags.push("c");
      attributes.due.setTime(0);
    }`);
    await rename(second, "Zebra");
    await takeRenders();
    const original = { title: "Task 0", tags: ["a", "b"], due: new Date("2026-06-01") };
    expect(await tab.read(first)).toMatchObject(original);
    expect(await page.evaluate("seen.result.entries[0].attributes")).toMatchObject(original);
  });

  it("restart a query only when the content of a date, an array or an object changes", async () => {
    await createTasks(3);
    const steps = [
      [{ since: "2026-01-01", titles: ["Task 0"] }, "1", 1],
      [{ since: "2026-01-01", titles: ["Task 0"] }, "1", 1],
      [{ since: "2026-01-01", titles: ["Task 0", "Task 1"] }, "2", 2],
      [{ since: "2027-01-01", titles: ["Task 0", "Task 1"] }, "0", 3],
    ] as const;
    for (const [props, shown, started] of steps) {
      await show("Filtered", props);
      expect([await text(), await starts()]).toEqual([shown, started]);
    }
    for (let year = 2000; year < 2020; year += 1) await show("Filtered", { since: String(year), titles: [] });
    expect(await page.evaluate("seen.warnings")).toEqual([]);
  });

  it.for([
    { keepPrevious: false, isStrict: false },
    { keepPrevious: true, isStrict: true },
  ])("warn once about a dependency that changes with every render, and come to rest (%o)", async (options) => {
    const [first] = await createTasks(3);
    await show("Restless", { ...options, status: "open" }, options.isStrict);
    const started = await starts();
    expect([await text(), await starts()]).toEqual(["3 of 3", started]);
    expect(started).toBeLessThan(50);
    await tab.run((db, uuid) => db.kinds.task.delete(uuid), first);
    await takeRenders();
    expect(await text()).toBe("2 of 2");
    await show("Restless", { ...options, status: "done" }, options.isStrict);
    expect([await text(), (await takeRenders()).includes("done 2")]).toEqual(["0 of 2", options.keepPrevious]);
    expect((await page.evaluate<string[]>("seen.warnings")).sort()).toEqual([
      expect.stringContaining("dependencies[1], a function"),
      expect.stringContaining("dependencies[2], an instance of Date"),
    ]);
  });

  it("report an option of useClient that changes with every render", async () => {
    await show("RestlessClient", { options: JSON.parse(tab.options) });
    await expect.poll(text).toContain('the option "name"');
  });

  it("keep the unchanged values of a draft, so that an effect can depend on them", async () => {
    await createTasks(1);
    await show("Tags");
    expect([await text(), await starts()]).toEqual(["a,b", 1]);
  });
});
