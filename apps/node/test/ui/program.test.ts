import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { defineKinds, inspect, lmdbStorage, memoryStorage, openReplica } from "@concordat/concordat";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { hasChromium, launchChromium } from "../testing/chromium.js";
import { runCommand } from "../testing/command.js";
import { fetchOnce } from "../testing/http.js";
import { startUi } from "../testing/ui.js";

const kinds = defineKinds({
  product: { sku: { type: "string", required: true, unique: true }, price: { type: "integer", ordered: true } },
  order: { product: { reference: "product", required: true }, placedAt: { type: "date", ordered: true } },
});

describe.runIf(hasChromium)("the web UI for an embedded replica", () => {
  let folder = "";
  let browser: Browser;

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), "concordat-program-"));
    browser = await launchChromium();
  });

  afterAll(async () => {
    await browser.close();
    await rm(folder, { recursive: true });
  });

  const open = async (url: string): Promise<Page> => {
    const page = await browser.newPage();
    page.setDefaultTimeout(100_000);
    onTestFinished(() => page.close());
    await page.goto(url);
    await page.getByRole("navigation", { name: "Entry kinds" }).waitFor();
    return page;
  };

  it("concordat ui FOLDER opens the database of a stopped application, using its stored schema", async () => {
    const data = join(folder, "data");
    const replica = await openReplica({ storage: lmdbStorage(data), kinds });
    const tea = await replica.kinds.product.create({ sku: "T1", price: 480 });
    await replica.kinds.product.create({ sku: "C1", price: 120 });
    await replica.kinds.order.create({ product: tea, placedAt: new Date() });

    const running = await runCommand(["ui", data, "--no-open"], { cwd: folder });
    expect(running.exitCode).toBe(1);
    expect(running.stderr).toContain("await inspect(replica)");
    await replica.close();

    const ui = await startUi({ directory: folder }, "./data", "--no-open");
    const page = await open(ui.url);
    expect(await page.getByRole("link", { name: "Nodes" }).count()).toBe(0);
    await page.getByRole("link", { name: "product 2" }).click();
    await page.getByRole("link", { name: "price" }).click();
    await page.getByRole("row").nth(1).getByText("C1").waitFor();
    await page.getByRole("row", { name: "T1" }).getByRole("link").first().click();
    await page.getByRole("region", { name: "Referenced by" }).getByRole("link").waitFor();
    await page.getByRole("button", { name: "Edit" }).click();
    await page.getByRole("textbox", { name: "price" }).fill("500");
    await page.getByText(`await replica.modify("${tea}", { "price": 500 })`).waitFor();
    await page.getByRole("button", { name: "Save" }).click();
    await page.getByText("Changed price of").waitFor();
    expect(await ui.stop()).toBe(0);

    const again = await openReplica({ storage: lmdbStorage(data), kinds });
    expect((await again.kinds.product.get(tea))?.attributes).toEqual({ sku: "T1", price: 500 });
    expect((await again.verify()).problems).toEqual([]);
    await again.close();
  });

  it("concordat ui does not modify a folder that has no database", async () => {
    const { exitCode, stderr } = await runCommand(["ui", ".", "--no-open"], { cwd: folder });
    expect([exitCode, stderr]).toEqual([1, expect.stringContaining("There is no database in .")]);
    expect(await readdir(folder)).toEqual(["data"]);
  });

  it("inspect serves a running application's live data through a one-time link until the replica closes", async () => {
    const replica = await openReplica({ storage: memoryStorage(), attributes: { title: { ordered: true } } });
    const { url } = await inspect(replica);
    expect(url).toMatch(/^http:\/\/127\.0\.0\.1:\d+\//);
    const page = await open(url);
    const stranger = await browser.newPage();
    await stranger.goto(url);
    await stranger.getByText("This link is no longer valid").waitFor();
    await stranger.close();
    await replica.create({ title: "written by the program" });
    await page.getByRole("row", { name: "written by the program" }).getByText("new").waitFor();
    await page.getByRole("link", { name: "New entry" }).click();
    await page.getByRole("textbox", { name: "title" }).fill("written on the page");
    await page.getByRole("button", { name: "Create", exact: true }).click();
    await page.getByRole("heading", { name: "written on the page" }).waitFor();
    expect(await replica.count({ title: "written on the page" })).toBe(1);
    await replica.close();
    await page.getByText(/^The web UI for .* has stopped/).waitFor();
  });

  it("hides the editing buttons in read-only mode, and rejects writes that are sent anyway", async () => {
    const replica = await openReplica({ storage: memoryStorage() });
    const uuid = await replica.create({ title: "to read" });
    const { url, close } = await inspect(replica, { readOnly: true });
    const page = await open(url);
    await page.getByRole("row", { name: "to read" }).getByRole("link").first().click();
    await page.getByRole("heading", { name: "to read" }).waitFor();
    for (const name of ["Edit", "Delete"]) expect(await page.getByRole("button", { name }).count()).toBe(0);
    for (const name of ["New entry", "Duplicate"]) expect(await page.getByRole("link", { name }).count()).toBe(0);
    const status = await page.evaluate(
      async (path) => (await fetch(path, { method: "DELETE" })).status,
      `api/v1/entries/${uuid}`,
    );
    expect(status).toBe(403);
    await close();
    expect(await replica.get(uuid)).toBeDefined();
    const { port } = new URL(url);
    await expect(fetchOnce({ port: Number(port), path: "/" })).rejects.toThrow("ECONNREFUSED");
    await replica.close();
  });
});
