// Installs the tarball into examples/nextjs, builds it, and deploys the standalone output twice while a browser uses
// it.
import { execFile, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { cp, rename, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { chromium, type Page } from "playwright-core";
import { expect, it, onTestFinished } from "vitest";
import { freePort } from "../../../apps/node/test/testing/free-port.js";
import { installCommand } from "./testing/install.js";
import { temporaryFolder } from "./testing/temporary-folder.js";

const pathOf = (path: string): string => fileURLToPath(new URL(`../../../${path}`, import.meta.url));
const browserPath = spawnSync(process.execPath, [pathOf("scripts/chromium.mjs")], { encoding: "utf8" }).stdout.trim();
if (browserPath === "") process.stderr.write("Cannot test examples/nextjs, because Chromium is not installed.\n");

const { NODE_ENV: _, NODE_PATH: __, ...inherited } = process.env;
const env = { ...inherited, NEXT_TELEMETRY_DISABLED: "1" };
const PATIENCE = { timeout: 120_000 };

/** Runs a shell command, and returns all of its output. */
const run = async (cwd: string, line: string): Promise<string> => {
  const { stdout, stderr } = await promisify(execFile)("sh", ["-c", line], { cwd, env });
  return stdout + stderr;
};

/**
 * Builds the project, and starts its standalone output in a folder from which the project's packages cannot be found.
 */
const deploy = async (project: string, data: string) => {
  expect(await run(project, "npm run build")).not.toMatch(/warning/i);
  const cwd = join(temporaryFolder(), "release");
  await rename(join(project, ".next/standalone"), cwd);
  await cp(join(project, ".next/static"), join(cwd, ".next/static"), { recursive: true });
  const PORT = String(await freePort());
  const server = spawn(process.execPath, ["server.js"], {
    cwd,
    env: { ...env, DATA_DIR: data, HOSTNAME: "127.0.0.1", PORT },
    stdio: ["ignore", "ignore", "inherit"],
  });
  const exited = once(server, "exit");
  onTestFinished(async () => {
    server.kill("SIGKILL");
    await exited;
  });
  const url = `http://127.0.0.1:${PORT}`;
  await expect.poll(async () => (await fetch(`${url}/offline`)).status, PATIENCE).toBe(200);
  return { exited, server, url };
};

const addNote = async (page: Page, text: string): Promise<void> => {
  await page.getByLabel("New note").fill(text);
  await page.getByRole("button", { name: "Add" }).click();
  await page.getByText(text).waitFor();
};

it.runIf(browserPath !== "")(
  "the Next.js example syncs, is backed up, and keeps its data across a deployment",
  { timeout: 900_000 },
  async () => {
    const [project, data] = [temporaryFolder(), temporaryFolder()];
    const filter = (path: string): boolean => ![".next", "data", "node_modules"].includes(basename(path));
    await cp(pathOf("examples/nextjs"), project, { recursive: true, filter });
    await run(project, installCommand());
    const concordat = (line: string): Promise<string> => run(project, `node_modules/.bin/concordat ${line} -c ${data}`);

    const first = await deploy(project, data);
    expect(existsSync(join(project, "data"))).toBe(false);
    await expect.poll(() => existsSync(join(data, "concordat.sock")), PATIENCE).toBe(true);
    // These notes take 100 KB, so the route compresses its response.
    const rows = Array.from({ length: 200 }, (_, at) => `home,${`Note ${at} `.padEnd(500, "x")}\n`);
    await writeFile(join(project, "notes.csv"), `area,text\n${rows.join("")}`);
    await concordat("import notes.csv --kind note --no-key");

    const browser = await chromium.launch({
      executablePath: browserPath,
      args: process.getuid?.() === 0 ? ["--no-sandbox"] : [],
    });
    onTestFinished(() => browser.close());
    const [client, rendered] = [await browser.newPage(), await browser.newPage()];
    for (const page of [client, rendered]) page.setDefaultTimeout(PATIENCE.timeout);
    await rendered.goto(first.url);
    await client.goto(`${first.url}/offline`);
    await client.getByText("Notes (200)").waitFor();
    await addNote(rendered, "From a server action");
    await client.getByText("From a server action").waitFor();

    await client.context().setOffline(true);
    await addNote(client, "Written offline");
    await client.getByText("Offline (1 unsent)").waitFor();
    await client.context().setOffline(false);
    await client.getByText("Online (0 unsent)").waitFor();
    await addNote(client, "Written online");
    await expect.poll(async () => (await fetch(first.url)).text(), PATIENCE).toContain("Written online");
    expect(await concordat("backup notes.concordat")).toContain("203 entries");

    await rendered.setViewportSize({ width: 3_200, height: 200 });
    const photo = { name: "wide.png", mimeType: "image/png", buffer: await rendered.screenshot() };
    await client.getByLabel("Attach photo").first().setInputFiles(photo);
    await rendered.goto(`${first.url}/offline`);
    await expect.poll(() => rendered.evaluate("document.querySelector('img')?.naturalWidth"), PATIENCE).toBe(1_600);

    // The client is still polling the first server, which must nevertheless exit.
    const second = await deploy(project, data);
    const loaded = rendered.goto(second.url);
    first.server.kill("SIGTERM");
    await Promise.all([first.exited, loaded]);
    await rendered.getByText("Notes (203)").waitFor();
    expect(await concordat("export")).toContain("Written offline");
  },
);
