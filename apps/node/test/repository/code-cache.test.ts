import { execFileSync, spawnSync } from "node:child_process";
import fs from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { encodeCache } from "../../src/code-cache.js";
import { CLI, cleanEnvironment } from "../testing/command.js";
import { createNode } from "../testing/nodes.js";

const OTHER_USER = 65_534;
const VERSION = /^\d+\.\d+\.\d+\S*\n$/;

let home: string;
let directory: string;
beforeEach(() => {
  home = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), "concordat-home-")));
  directory = join(home, ".cache", "concordat");
  const created = home;
  onTestFinished(() => fs.rmSync(created, { recursive: true, force: true }));
});

const environment = (more = {}) => ({ HOME: home, XDG_CACHE_HOME: "", ...more });

/** Runs a command that must succeed without any message, and returns its output. */
const run = (word = "--version", more = {}): string => {
  const env = { ...cleanEnvironment(), ...environment(more) };
  const { status, stderr, stdout } = spawnSync(process.execPath, [CLI, word], { env, encoding: "utf8" });
  expect([status, stderr]).toEqual([0, ""]);
  return stdout;
};

const caches = (): string[] => fs.readdirSync(directory).map((name) => join(directory, name));

/** Each write replaces the file. A command replaces a cache that V8 has rejected. */
const fileIds = (): string[] => caches().map((path) => `${fs.statSync(path).ino} ${fs.statSync(path).mtimeMs}`);

it("the first run of a command extends the cache, and later runs only read it", () => {
  for (const word of ["--version", "--help"]) {
    const before = fs.existsSync(directory) ? fileIds() : [];
    const output = run(word);
    const written = fileIds();
    expect(written).not.toEqual(before);
    expect([run(word), run("--version"), fileIds()]).toEqual([output, expect.stringMatching(VERSION), written]);
  }
  expect([directory, ...caches()].map((path) => fs.statSync(path).mode & 0o777)).toEqual([0o700, 0o600]);
});

it("the server leaves a cache that its next start accepts, although it changes a flag of V8", async () => {
  const node = await createNode();
  const startAndStop = async (): Promise<string[]> => {
    await node.start(environment());
    await node.stop();
    return fileIds();
  };
  const written = await startAndStop();
  expect([written.length, await startAndStop()]).toEqual([1, written]);
});

it("a damaged cache is replaced", () => {
  const output = run();
  const [path = ""] = caches();
  const bytes = fs.readFileSync(path);
  for (const damaged of [Buffer.alloc(0), bytes.subarray(0, 5_000), Buffer.from(bytes).fill(7, 5_000, 9_000)]) {
    fs.writeFileSync(path, damaged);
    expect([run(), fs.readFileSync(path).equals(damaged)]).toEqual([output, false]);
  }
});

it("a command runs without a cache if the cache is turned off, or has no usable directory", () => {
  expect(run("--version", { NODE_DISABLE_COMPILE_CACHE: "1" })).toMatch(VERSION);
  expect(run("--version", { HOME: join(home, "missing") })).toMatch(VERSION);
  expect(fs.readdirSync(home)).toEqual([]);
  fs.writeFileSync(join(home, ".cache"), "");
  expect(run()).toMatch(VERSION);
});

it("only the newest caches are kept, and no other file is removed", () => {
  fs.mkdirSync(directory, { recursive: true, mode: 0o700 });
  for (const name of ["notes", ...Array.from({ length: 20 }, (_, at) => `command-0123456789ab-v${at}`)]) {
    fs.writeFileSync(join(directory, name), "");
    fs.utimesSync(join(directory, name), 0, 0);
  }
  run();
  expect(caches()).toHaveLength(9);
  expect(caches()).toEqual(
    expect.arrayContaining([join(directory, "notes"), expect.stringContaining(process.version)]),
  );
});

describe.runIf(process.geteuid?.() === 0)("root's command", () => {
  /** Writes a valid cache whose code prints another version, so that the output shows whether the cache was used. */
  const prepareCache = (): { readonly path: string; readonly real: string } => {
    const real = run();
    const [path = ""] = caches();
    const source = fs.readFileSync(join(dirname(CLI), `${basename(path).replace(/-v.*/, "")}.cjs`), "latin1");
    const input = source.replace(`"${real.trim()}"`, `"${"x".repeat(real.trim().length)}"`);
    // The test runner has its own flags for V8, so another process has to compile the code.
    const compile = `const script = new vm.Script(fs.readFileSync(0, "latin1"));
      const command = { exports: {} };
      script.runInThisContext()(command.exports, require, command);
      process.argv = ["node", "concordat", "--version"];
      process.on("exit", () => fs.writeFileSync(${JSON.stringify(path)}, script.createCachedData()));
      command.exports.runCommandLine({});`;
    execFileSync(process.execPath, ["-e", compile], { input, env: cleanEnvironment() });
    fs.writeFileSync(path, encodeCache({ uses: ["--version 0"], data: fs.readFileSync(path) }, source));
    expect(run()).toMatch(/^x+\n$/);
    return { path, real };
  };

  it("ignores a cache that another user owns or could replace, and writes nothing there", () => {
    const { path, real } = prepareCache();
    const before = fileIds();
    for (const folder of [home, dirname(directory), directory]) {
      fs.chownSync(folder, OTHER_USER, OTHER_USER);
      expect([run(), run("--version", { XDG_CACHE_HOME: dirname(directory) })], folder).toEqual([real, real]);
      fs.chownSync(folder, 0, 0);
      for (const mode of [0o770, 0o707, ...(folder === directory ? [0o1777] : [])]) {
        fs.chmodSync(folder, mode);
        expect(run(), `${folder} ${mode.toString(8)}`).toBe(real);
      }
      fs.chmodSync(folder, 0o700);
    }
    expect([run(), fileIds()]).toEqual([expect.stringMatching(/^x+\n$/), before]);
    fs.chownSync(path, OTHER_USER, OTHER_USER);
    expect(run()).toBe(real);
  });

  it("creates nothing in another user's home, as under sudo -E", () => {
    fs.chownSync(home, OTHER_USER, OTHER_USER);
    expect([run(), fs.readdirSync(home)]).toEqual([expect.stringMatching(VERSION), []]);
  });
});
