// Compiles the Vue and Svelte components in the client guide, and runs them in Chromium.
import { readFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { defineKinds, openReplica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { build, type Plugin } from "esbuild";
import type { Browser } from "playwright-core";
import { compile } from "svelte/compiler";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { ref } from "vue";
import { compileScript, parse } from "vue/compiler-sfc";
import { hasChromium, launchChromium } from "../testing/chromium.js";
import { SyncSite, Tab } from "./sync-site.js";

const GUIDE = new URL("../../../../docs/guides/client.md", import.meta.url);
const resolveDir = fileURLToPath(new URL(".", import.meta.url));

/** Each application keeps the client in its framework's deeply reactive state. */
const MOUNTS = {
  vue: `
    import { createApp, h, ref } from "vue";
    import TaskForm from "./TaskForm.vue";
    import Tasks from "./Tasks.vue";
    globalThis.mountForm = (db, first) => {
      const entry = ref(first);
      createApp(() => h(TaskForm, { db, entry: entry.value })).mount(document.body);
      return (next) => void (entry.value = next);
    };
    globalThis.mount = (client, area) => {
      const db = ref(client);
      createApp(() => h(Tasks, { db: db.value, area })).mount(document.body);
    };`,
  svelte: `
    import { mount } from "svelte";
    import { proxy } from "svelte/internal/client";
    import TaskForm from "./TaskForm.svelte";
    import Tasks from "./Tasks.svelte";
    globalThis.mountForm = (db, entry) => {
      const props = proxy({ db, entry });
      mount(TaskForm, { target: document.body, props });
      return (next) => void (props.entry = next);
    };
    globalThis.mount = (db, area) => void mount(Tasks, { target: document.body, props: proxy({ db, area }) });`,
};

const compileComponent = async (filename: string): Promise<string> => {
  const guide = await readFile(GUIDE, "utf8");
  const start = guide.indexOf(`<!-- ${filename} -->`);
  const source = guide.slice(start, guide.indexOf("```", start));
  if (filename.endsWith(".svelte")) return compile(source, { filename }).js.code;
  return compileScript(parse(source, { filename }).descriptor, { id: filename, inlineTemplate: true }).content;
};

const guideComponents: Plugin = {
  name: "guide-components",
  setup: ({ onLoad, onResolve }) => {
    onResolve({ filter: /^concordat\/client$/ }, () => ({ path: "/index.js", external: true }));
    onResolve({ filter: /^\.\/Task\w+\.(vue|svelte)$/ }, ({ path }) => ({ path: path.slice(2), namespace: "guide" }));
    onLoad({ filter: /./, namespace: "guide" }, async ({ path }) => ({
      contents: await compileComponent(path),
      resolveDir,
    }));
  },
};

describe.skipIf(!hasChromium)("the guide's components", () => {
  const site = new SyncSite();
  let browser: Browser;
  beforeAll(async () => {
    await site.start();
    browser = await launchChromium();
  });
  afterAll(async () => {
    await browser.close();
    await site.stop();
  });

  const openPage = async (area: string, contents: string) => {
    site.areas.set(area, [area]);
    const options = { bundle: true, format: "esm", write: false, logLevel: "error" } as const;
    const { outputFiles } = await build({ ...options, stdin: { contents, resolveDir }, plugins: [guideComponents] });
    const page = await browser.newPage();
    const errors: unknown[] = [];
    page.on("pageerror", (error) => errors.push(error));
    await page.goto(site.url + site.addPage(""));
    await page.addScriptTag({ type: "module", content: outputFiles[0]?.text ?? "" });
    await page.waitForFunction("globalThis.mount !== undefined");
    const tab = await new Tab(page, ...site.addLine(area)).open();
    const titles = () => page.evaluate('[...document.querySelectorAll("input")].map(({ value }) => value).sort()');
    return { page, tab, db: `clients[${JSON.stringify(tab.url)}]`, errors, titles };
  };

  it.for(Object.entries(MOUNTS))("for %s edit the entry that the page selects", async ([name, contents]) => {
    const { task } = site.a.db.kinds;
    const area = `${name} form`;
    const [tea, milk] = [await task.create({ area, title: "Tea" }), await task.create({ area, title: "Milk" })];
    const { db, errors, page, tab, titles } = await openPage(area, contents);
    await tab.isSynced();
    await page.evaluate(`${db}.kinds.task.get("${tea}").then((tea) => { globalThis.select = mountForm(${db}, tea); })`);
    await expect.poll(titles).toEqual(["Tea"]);
    const selectMilk = () => page.evaluate(`${db}.kinds.task.get("${milk}").then(select)`);
    await selectMilk();
    await expect.poll(titles).toEqual(["Milk"]);

    // A new object for the same entry must not discard the unsaved edit.
    await page.fill("input", "Oat milk");
    await selectMilk();
    await page.click("button:enabled");
    await expect.poll(async () => (await task.get(milk))?.attributes.title).toBe("Oat milk");
    expect([(await task.get(tea))?.attributes.title, errors]).toEqual(["Tea", []]);
  });

  it.for(Object.entries(MOUNTS))("for %s follow the server, and keep and save an edit", async ([area, contents]) => {
    const { task } = site.a.db.kinds;
    const uuid = await task.create({ area, title: "Tea" });
    const { db, errors, page, titles } = await openPage(area, contents);
    await page.evaluate(`mount(${db}, "${area}")`);
    await expect.poll(titles).toEqual(["Tea"]);

    await task.modify(uuid, { title: "Black tea" });
    await expect.poll(titles).toEqual(["Black tea"]);
    await page.fill("input", "Green tea");
    await site.a.db.transact(async ({ kinds }) => {
      await kinds.task.modify(uuid, { votes: { increment: 1 } });
      await kinds.task.create({ area, title: "Milk" });
    });
    await expect.poll(titles).toEqual(["Green tea", "Milk"]);
    await page.click("button:enabled");
    await expect.poll(async () => (await task.get(uuid))?.attributes).toMatchObject({ title: "Green tea", votes: 1 });
    expect(errors).toEqual([]);
  });
});

it("a replica and its kinds work in a Vue ref", async () => {
  const kinds = defineKinds({ task: { title: { type: "string" } } });
  const db = await openReplica({ storage: memoryStorage(), kinds });
  onTestFinished(() => db.close());
  const state = ref({ db, task: db.kinds.task }).value;
  await state.db.kinds.task.create({ title: "Tea" });
  expect([await state.db.kinds.task.count(), await state.task.count()]).toEqual([1, 1]);
});
