import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { isDeepStrictEqual } from "node:util";
import type { EntryJson } from "@concordat/http-api/json";
import type { Browser, Page } from "playwright-core";
import { afterAll, it } from "vitest";
import { hasChromium, launchChromium } from "../testing/chromium.js";
import { eventually } from "../testing/eventually.js";
import { freePort } from "../testing/free-port.js";
import { converge, type TestNode } from "../testing/node.js";
import { createPair } from "../testing/nodes.js";

const SERVER = fileURLToPath(new URL("../../../../examples/offline-page/server.mjs", import.meta.url));

let browser: Browser | undefined;
let port: number;
let server: ChildProcess | undefined;

const stopServer = async (): Promise<void> => {
  if (server?.kill()) await once(server, "exit");
  server = undefined;
};

afterAll(async () => {
  await browser?.close();
  await stopServer();
});

/** Starts two replicating nodes with data APIs for the example's server to use. */
const startNodes = async (): Promise<readonly [TestNode, TestNode]> => {
  const pair = await createPair();
  const [a, b] = pair;
  const nodes = [];
  for (const node of pair) {
    const apiPort = await freePort();
    await node.editConfig(
      (text) =>
        `bindaddress = "127.0.0.1:${apiPort}"\n${text}\n[attributes.votes]\nmerge = "counter"\n[attributes.title]\nunique = true\n`,
    );
    const { stdout } = await node.run("token", "create", "page", "--scope", "write");
    nodes.push({ url: `http://127.0.0.1:${apiPort}`, token: stdout.trim() });
  }
  await a.addPartner(b);
  await b.addPartner(a, { automaticRefresh: true });
  for (const node of pair) await node.start();
  await b.linkIs(a, "in-sync");
  await writeFile(join(a.directory, "nodes.json"), JSON.stringify(nodes));
  return pair;
};

const startServer = async (directory: string): Promise<void> => {
  const started = spawn(process.execPath, [SERVER, `${port}`, join(directory, "nodes.json")], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  server = started;
  await once(started.stdout, "data");
};

/** A browser expression that returns each idea with its vote count. */
const ROWS = `[...document.querySelectorAll("li")].map((row) => row.querySelector("input").value + " " + row.querySelector("button").textContent).sort()`;

const shows = async (page: Page, ...ideas: string[]): Promise<void> => {
  await eventually(
    () => page.evaluate<string[]>(ROWS),
    (rows) => rows.join() === ideas.join(),
  );
};

const has = (node: TestNode, attributes: object): Promise<EntryJson[]> =>
  eventually(
    async () => (await node.ask<{ entries: EntryJson[] }>("GET", "/v1/entries")).entries,
    (entries) => entries.some((entry) => isDeepStrictEqual(entry.attributes, { kind: "idea", ...attributes })),
  );

const rename = async (page: Page, title: string): Promise<void> => {
  await page.getByLabel("Title").first().fill(title);
  await page.getByLabel("Title").first().press("Enter");
};
const vote = (page: Page): Promise<void> => page.getByRole("button", { name: "+" }).first().click();
const add = async (page: Page, title: string): Promise<void> => {
  await page.getByLabel("New").fill(title);
  await page.getByRole("button", { name: "Add" }).click();
};

it.runIf(hasChromium)(
  "the offline example keeps edits across reloads, fails over to another node, and counts each vote once",
  async () => {
    const [a, b] = await startNodes();
    port = await freePort();
    await startServer(a.directory);
    browser = await launchChromium();
    const context = await browser.newContext();
    const open = async (): Promise<Page> => {
      const page = await context.newPage();
      page.on("pageerror", (error) => process.stderr.write(`the page: ${error.stack}\n`));
      await page.goto(`http://127.0.0.1:${port}`);
      return page;
    };

    let page = await open();
    await page.evaluate("navigator.serviceWorker.ready.then(() => undefined)");
    await add(page, "tea");
    const [tea] = await has(b, { title: "tea" });
    const uuid = tea?.uuid ?? "";
    await b.ask("POST", `/v1/entries/${uuid}/modify`, { attributes: { votes: { increment: 10 } } });
    await shows(page, "tea +10");

    // The first node counts a vote, but the response is lost and the vote is not replicated.
    await b.pause(a);
    await a.pause(b);
    await page.route("**/v1/entries/*", async (route) => {
      await route.fetch({ headers: { ...route.request().headers(), "sec-fetch-site": "same-origin" } });
      await route.abort();
    });
    await vote(page);
    await has(a, { title: "tea", votes: 11 });
    await page.close();
    await stopServer();
    await a.stop();
    await b.patch(uuid, { owner: "Bob" });

    page = await open();
    await shows(page, "tea +11");
    await vote(page);
    await rename(page, "green tea");
    await add(page, "cocoa");
    await shows(page, "cocoa +0", "green tea +12");
    await page.close();

    await startServer(a.directory);
    page = await open();
    await has(b, { title: "green tea", votes: 12, owner: "Bob" });
    await has(b, { title: "cocoa" });

    await a.start();
    await a.resume(b);
    await b.resume(a);
    await converge(a, b);
    await has(a, { title: "green tea", votes: 12, owner: "Bob" });
    await shows(page, "cocoa +0", "green tea +12");

    // A write that the node rejects is undone and reported, and does not hold up later writes.
    await add(page, "cocoa");
    await page.getByRole("alert").filter({ hasText: '"cocoa" was not saved' }).waitFor();
    await shows(page, "cocoa +0", "green tea +12");
    const titles = await page.evaluate<string[]>(
      `[...document.querySelectorAll("li input")].map(({ value }) => value)`,
    );
    const greenTea = page.getByRole("listitem").nth(titles.indexOf("green tea"));
    await greenTea.getByLabel("Title").fill("cocoa");
    await page.evaluate(`document.querySelector("[role=alert]").textContent = ""`);
    await greenTea.getByLabel("Title").press("Enter");
    await page.getByRole("alert").filter({ hasText: '"cocoa" was not saved' }).waitFor();
    await shows(page, "cocoa +0", "green tea +12");
    await greenTea.getByRole("button", { name: "+" }).click();
    await has(b, { title: "green tea", votes: 13, owner: "Bob" });

    await a.remove(uuid);
    await shows(page, "cocoa +0");
    const isEmpty = (node: TestNode): Promise<number> =>
      eventually(
        async () => (await node.ask<{ entries: EntryJson[] }>("GET", "/v1/entries")).entries.length,
        (count) => count === 0,
      );
    await page.getByRole("button", { name: "Remove" }).click();
    await isEmpty(b);

    // An idea exists only on the first node, which is offline when the page removes the idea.
    await b.pause(a);
    await add(page, "milk");
    await has(a, { title: "milk" });
    await page.route("**/v1/changes*", (route) => route.abort());
    await a.stop();
    const answered = page.waitForResponse((answer) => answer.request().method() === "DELETE" && answer.status() < 500);
    await page.getByRole("button", { name: "Remove" }).click();
    await answered;
    await page.close();
    await a.start();
    await b.resume(a);
    await isEmpty(a);
  },
);
