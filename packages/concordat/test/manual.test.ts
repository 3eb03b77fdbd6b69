import { execFile } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { mkdir, mkdtemp, rm, symlink, writeFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { freePort } from "../../../apps/node/test/testing/free-port.js";
import { installInto } from "./testing/install.js";
import { outputPattern, PAGES_WITH_EXAMPLES, programsOf, shellSessionOf } from "./testing/page.js";
import { ShellSession } from "./testing/shell-session.js";

// Runs the examples in the README, the tutorials and the guides against the installed package. CONTRIBUTING.md
// describes how to mark the examples on a page.

const run = promisify(execFile);
const folderOf = (name: string): string => dirname(createRequire(import.meta.url).resolve(`${name}/package.json`));

const programs = PAGES_WITH_EXAMPLES.flatMap((page) => programsOf(page).map((program) => ({ page, ...program })));
const sessions = PAGES_WITH_EXAMPLES.map((page) => ({ page, blocks: shellSessionOf(page) })).filter(
  ({ blocks }) => blocks.length > 0,
);

let project = "";

beforeAll(async () => {
  project = await installInto("manual");
  // One recipe imports Yjs, which the workspace already has for the benchmarks.
  const yjs = createRequire(new URL("../../../apps/bench/", import.meta.url)).resolve("yjs/package.json");
  await symlink(dirname(yjs), join(project, "node_modules/yjs"), "junction");
});

afterAll(() => rm(project, { recursive: true, force: true }));

/** Returns a function that replaces the example ports 8443 to 8447 with free ones. */
const freePorts = async (): Promise<(code: string) => string> => {
  const ports = await Promise.all([3, 4, 5, 6, 7].map(async (digit) => [`844${digit}`, await freePort()] as const));
  const free = new Map<string, number>(ports);
  return (code) => code.replace(/\b844[3-7]\b/g, (port) => String(free.get(port)));
};

it("finds the example programs and shell sessions in the manual", () => {
  expect(programs.length).toBeGreaterThan(12);
  expect(sessions.length).toBeGreaterThan(4);
});

const installed = (...path: string[]): string => join(project, "node_modules/concordat", ...path);
const installedFiles = (): string[] =>
  readdirSync(installed(), { recursive: true, encoding: "utf8" }).filter((name) => !name.includes("node_modules"));

it("the installed package includes the code of every example", async () => {
  const { stdout } = await run("git", ["ls-files", "examples"], { cwd: new URL("../../..", import.meta.url) });
  const code = stdout
    .split("\n")
    .filter((file) => /\.(m?jsx?|tsx?|html|css)$/.test(file) && !/\/test\/|\.config\./.test(file));
  expect(code).toContain("examples/web-till/page/session.js");
  expect(code.filter((file) => !existsSync(installed(file)))).toEqual([]);
});

it("the installed package has only its own changelog", () => {
  expect(installedFiles().filter((name) => name.endsWith("CHANGELOG.md"))).toEqual(["CHANGELOG.md"]);
});

/** A design note may link to the code and the tests that it describes, which only the repository has. */
const isLinkToSource = (page: string, link: string): boolean =>
  /^packages\/[^/]+\/src\//.test(page) && !/^(docs|spec|packages\/[^/]+\/src)\/.*\.md$/.test(join(dirname(page), link));

it("every link in the installed package leads to an installed file", () => {
  const pages = installedFiles().filter((name) => name.endsWith(".md"));
  const broken = pages.flatMap((page) =>
    [...readFileSync(installed(page), "utf8").matchAll(/\]\((?!https?:)([^)#\s]+)/g)]
      .filter(([, link = ""]) => !existsSync(installed(dirname(page), link)) && !isLinkToSource(page, link))
      .map(([, link]) => `${page}: ${link}`),
  );
  for (const page of ["docs/errors/README.md", "spec/protocol.md", "packages/replica/src/purge/README.md"])
    expect(pages).toContain(page);
  expect(broken).toEqual([]);
});

describe("the examples", () => {
  it.each(programs)("$name in $page prints the documented output", async ({ name, code, output }) => {
    const cwd = await mkdtemp(join(project, "program-"));
    await writeFile(join(cwd, name), (await freePorts())(code));
    const { stdout, stderr } = await run(process.execPath, [name], { cwd, timeout: 300_000 });
    expect(stderr).toBe("");
    if (output !== undefined) expect(stdout).toMatch(outputPattern(output));
  });

  it.each(sessions)("the commands in $page succeed when run in order", async ({ blocks }) => {
    const withFreePorts = await freePorts();
    const cwd = await mkdtemp(join(project, "session-"));
    const shell = new ShellSession(cwd, `${dirname(process.execPath)}:${join(project, "node_modules/.bin")}`);
    try {
      for (const { code, eventually, output } of blocks) {
        const stdout = output === undefined ? expect.any(String) : expect.stringMatching(outputPattern(output));
        const commands = withFreePorts(code);
        if (eventually) {
          const attempt = () => shell.attempt(commands);
          await expect.poll(attempt, { timeout: 300_000, message: code }).toEqual({ succeeded: true, stdout });
        } else {
          expect(await shell.run(commands), code).toEqual(stdout);
        }
      }
    } finally {
      await shell.end();
    }
  });
});

it("all programs pass a strict type check", async () => {
  await mkdir(join(project, "types"));
  const files = await Promise.all(
    programs.map(async ({ name, code }, index) => {
      const file = `types/${index}-${name}`;
      await writeFile(join(project, file), code);
      return file;
    }),
  );
  const options = "--noEmit --allowJs --checkJs --strict --module nodenext --target es2023 --types node".split(" ");
  const args = [join(folderOf("typescript"), "bin/tsc"), ...options, "--typeRoots", dirname(folderOf("@types/node"))];
  const { stdout } = await run(process.execPath, [...args, ...files], { cwd: project }).catch((error) => error);
  expect(stdout).toBe("");
});

it("the test in the testing guide also runs in Vitest", async () => {
  const [{ name = "", code = "" } = {}] = programsOf("guides/testing.md");
  const cwd = await mkdtemp(join(project, "vitest-"));
  await writeFile(join(cwd, name), code.replace('import { test } from "node:test";\n', ""));
  const vitest = join(folderOf("vitest"), "vitest.mjs");
  const { stdout } = await run(process.execPath, [vitest, "run", "--globals", "--root", cwd], {
    env: { ...process.env, NO_COLOR: "1" },
  });
  expect(stdout).toMatch(/Tests\s+1 passed/);
});
