import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { cp, readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { chromium, type Page } from "playwright-core";
import { expect, it, vi } from "vitest";
import { freePort } from "../../../apps/node/test/testing/free-port.js";
import { installInto } from "./testing/install.js";
import { installCommand } from "./testing/page.js";

const pathOf = (path: string): string => fileURLToPath(new URL(`../../../${path}`, import.meta.url));
const browserPath = spawnSync(process.execPath, [pathOf("scripts/chromium.mjs")], { encoding: "utf8" }).stdout.trim();
if (browserPath === "") process.stderr.write("Cannot test examples/shared-list, because Chromium is not installed.\n");

const titles = (page: Page): Promise<string[]> =>
  page
    .getByLabel("Title")
    .evaluateAll((fields) => fields.map((field) => (field as unknown as { value: string }).value));

const expectTitles = (pages: readonly Page[], ...expected: string[]): Promise<unknown> =>
  Promise.all(
    pages.map((page) => vi.waitFor(async () => expect(await titles(page)).toEqual(expected), { interval: 50 })),
  );

const rename = async (page: Page, title: string): Promise<void> => {
  await page.getByLabel("Title").fill(title);
  // The input field displays the title before it is stored. Wait for the write, because the order of the writes
  // determines which value wins.
  const written = page.waitForResponse((response) => response.request().method() === "POST");
  await page.getByLabel("Title").press("Enter");
  await written;
  await expectTitles([page], title);
};

it.runIf(browserPath !== "")(
  "three instances of the shared-list example sync after a disconnection, and a conflict is resolved in the browser",
  async () => {
    const folder = await installInto("shared-list", installCommand());
    for (const file of ["app.mjs", "page.html"]) await cp(pathOf(`examples/shared-list/${file}`), join(folder, file));
    expect((await readFile(join(folder, "app.mjs"), "utf8")).split("\n").length).toBeLessThan(200);
    const programs = [];
    const addresses: string[] = [];
    for (const name of ["a", "b", "c"]) {
      const ports = [await freePort(), await freePort()].map(String);
      const program = spawn(process.execPath, ["app.mjs", name, ...ports], {
        cwd: folder,
        stdio: ["ignore", "pipe", "inherit"],
      });
      programs.push(program);
      addresses.push(String(await once(program.stdout, "data")).trim());
    }
    const browser = await chromium.launch({
      executablePath: browserPath,
      args: process.getuid?.() === 0 ? ["--no-sandbox"] : [],
    });
    try {
      const pages = await Promise.all(
        addresses.map(async (address) => {
          const page = await browser.newPage();
          await page.goto(address);
          return page;
        }),
      );
      const [a, b, c] = pages as [Page, Page, Page];
      await a.getByLabel("New").fill("bread");
      await a.getByRole("button", { name: "Add" }).click();
      await expectTitles(pages, "bread");
      await b.getByRole("button", { name: "Disconnect" }).click();
      const connect = b.getByRole("button", { name: "Connect", exact: true });
      await connect.waitFor();
      await rename(b, "rye bread");
      await rename(a, "white bread");
      await expectTitles([c], "white bread");
      expect(await titles(b)).toEqual(["rye bread"]);
      await connect.click();
      await expectTitles(pages, "white bread");
      await c.getByRole("button", { name: "Keep rye bread" }).click();
      await expectTitles(pages, "rye bread");
      for (const page of pages) await page.getByText("Written at the same time").waitFor({ state: "hidden" });
    } finally {
      await browser.close();
      for (const program of programs) {
        program.kill("SIGTERM");
        if (program.exitCode === null) await once(program, "exit");
      }
      await rm(folder, { recursive: true, force: true });
    }
    expect(programs.map(({ exitCode }) => exitCode)).toEqual([0, 0, 0]);
  },
);
