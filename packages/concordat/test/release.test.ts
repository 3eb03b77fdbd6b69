// Rehearses the first publication. The release script runs in a copy of the built repository, with three versions of
// npm. It meets several faults and an interruption, and then runs to the end. The tests depend on that order.
//
// Nothing can be published elsewhere. The commands inherit no settings or credentials, their only token is for the
// test's registry, and their proxy for all other hosts is a second local server that forwards nothing.
import { execFile, execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { LoopbackRegistry } from "./testing/loopback-registry.js";
import { publishedPackages } from "./testing/published-package.js";

const ROOT = fileURLToPath(new URL("../../..", import.meta.url));
const { packageManager, version } = JSON.parse(fs.readFileSync(join(ROOT, "package.json"), "utf8"));
const NPM_VERSIONS = [11, 12] as const;
type NpmVersion = (typeof NPM_VERSIONS)[number];

const [registry, elsewhere] = [new LoopbackRegistry(), new LoopbackRegistry()];
const base = fs.mkdtempSync(join(tmpdir(), "concordat-rehearsal-"));
const clone = join(base, "clone");
const origin = join(base, "origin.git");
const project = join(base, "project");

const isolatedEnvironment = (npm: NpmVersion): NodeJS.ProcessEnv => ({
  PATH: [join(base, `npm${npm}`), join(base, "tools/node_modules/.bin"), process.env.PATH].join(delimiter),
  HOME: base,
  CONCORDAT_TEST_MARKERS: base,
  npm_config_userconfig: join(base, ".npmrc"),
  npm_config_globalconfig: join(base, "no-global-settings"),
});

const run = (npm: NpmVersion, cwd: string, program: string, ...args: string[]) =>
  new Promise<{ readonly hasFailed: boolean; readonly stdout: string; readonly stderr: string }>((resolve) => {
    execFile(program, args, { cwd, env: isolatedEnvironment(npm) }, (error, stdout, stderr) =>
      resolve({ hasFailed: error !== null, stdout, stderr }),
    ).stdin?.end();
  });

/** Returns the output of a command that must succeed. */
const expectSuccess = async (running: ReturnType<typeof run>): Promise<string> => {
  const { hasFailed, stdout, stderr } = await running;
  expect(hasFailed, stderr).toBe(false);
  return stdout.trim();
};

const git = (...args: string[]) => expectSuccess(run(12, clone, "git", ...args));

const release = (npm: NpmVersion, ...args: string[]) =>
  run(npm, clone, "npm", "run", "release", "--", "--built", "--registry", registry.url, ...args);

const configureNpm = (defaultRegistry: LoopbackRegistry): void => {
  const settings = [
    `registry=${defaultRegistry.url}`,
    `@concordat:registry=${defaultRegistry.url}`,
    `${registry.url.replace("http:", "")}:_authToken=rehearsal`,
    `proxy=${elsewhere.url}`,
    `https-proxy=${elsewhere.url}`,
    "noproxy=127.0.0.1",
    "fetch-retries=0",
    "audit=false",
    "update-notifier=false",
  ];
  fs.writeFileSync(join(base, ".npmrc"), settings.join("\n"));
};

/** Downloads the package managers. This is the only step that uses the machine's own registry. */
const installTools = (): void => {
  const packages = [packageManager, ...NPM_VERSIONS.map((major) => `npm${major}@npm:npm@${major}`)];
  const options = ["--prefer-offline", "--ignore-scripts", "--no-audit", "--loglevel=error"];
  execFileSync("npm", ["install", "--prefix", join(base, "tools"), ...options, ...packages], { cwd: base });
  for (const major of NPM_VERSIONS) {
    fs.mkdirSync(join(base, `npm${major}`));
    const script = join(base, `tools/node_modules/npm${major}/bin/npm-cli.js`);
    fs.chmodSync(script, 0o755);
    fs.symlinkSync(script, join(base, `npm${major}/npm`));
  }
};

/** Copies the files and builds that a release needs, as if all changesets had been applied. */
const copyRepository = async (): Promise<void> => {
  const omitted = [":!apps/*/test/*", ":!*.test.ts", ":!.changeset/*.md", ":!*.npmrc"];
  const listed = execFileSync("git", ["ls-files", "-z", "-co", "--exclude-standard", ...omitted], { cwd: ROOT });
  const files = String(listed).split("\0").filter(Boolean);
  const folders = files.filter((file) => /^(packages\/[^/]+|apps\/node)\/package\.json$/.test(file)).map(dirname);
  for (const path of [...files, ...folders.map((folder) => join(folder, "dist"))])
    if (fs.existsSync(join(ROOT, path))) fs.cpSync(join(ROOT, path), join(clone, path), { recursive: true });
  for (const folder of folders) fs.symlinkSync(join(ROOT, folder, "node_modules"), join(clone, folder, "node_modules"));
  fs.writeFileSync(join(base, ".gitconfig"), "[user]\nname = Rehearsal\nemail = rehearsal@localhost\n");
  await git("init", "--initial-branch=main");
  await git("add", "--all");
  await git("commit", "--quiet", "--message", "Copy the repository");
  await git("clone", "--quiet", "--bare", clone, origin);
  await git("remote", "add", "origin", origin);
};

describe("the first release", { timeout: 600_000 }, () => {
  beforeAll(async () => {
    await Promise.all([registry.listen(), elsewhere.listen()]);
    configureNpm(elsewhere);
    installTools();
    await copyRepository();
  }, 600_000);
  afterEach(() => expect(elsewhere.requests).toEqual([]));
  afterAll(() => {
    for (const server of [registry, elsewhere]) server.close();
    fs.rmSync(base, { recursive: true, force: true });
  }, 600_000);

  it("has no credentials for any other registry", async () => {
    fs.mkdirSync(project);
    fs.writeFileSync(join(project, "package.json"), JSON.stringify({ name: "project", version: "1.0.0" }));
    expect((await run(12, project, "npm", "publish", "--registry", elsewhere.url)).stderr).toContain("ENEEDAUTH");
  });

  it.each(["--no-publish", "--dry-run"])("changes nothing if npm has kept the option %s (npm 11)", async (option) => {
    const head = await git("rev-parse", "HEAD");
    const args = ["run", "release", option, "--", "--built", "--registry", registry.url];
    const { hasFailed, stderr } = await run(11, clone, "npm", ...args);
    expect([hasFailed, registry.published.size, await git("rev-parse", "HEAD")], stderr).toEqual([true, 0, head]);
    expect(stderr).toContain("npm run release -- --no-publish");
  });

  it("changes nothing if a page would keep instructions for an unpublished package (npm 12)", async () => {
    const head = await git("rev-parse", "HEAD");
    fs.appendFileSync(join(clone, "docs/guides/queries.md"), "\nFirst run `npm run pack:concordat`.\n");
    await git("commit", "--quiet", "--all", "--message", "Add an instruction");
    const { hasFailed, stderr } = await release(12);
    expect(stderr).toContain("docs/guides/queries.md");
    expect([hasFailed, await git("rev-parse", "HEAD~"), await git("status", "--porcelain")]).toEqual([true, head, ""]);
    await git("reset", "--quiet", "--hard", head);
  });

  it("publishes nothing if any package is faulty (npm 11)", async () => {
    const entryPoint = join(clone, "packages/cli/dist/index.js");
    fs.renameSync(entryPoint, `${entryPoint}.aside`);
    const { hasFailed, stderr } = await release(11);
    fs.renameSync(`${entryPoint}.aside`, entryPoint);
    expect(stderr).toMatch(/@concordat\/cli lacks dist\/index\.js/);
    expect([hasFailed, registry.published.size, await git("tag")]).toEqual([true, 0, ""]);
  });

  it("pushes and publishes nothing if a bundled package has a serious advisory (npm 12)", async () => {
    const pushed = await git("-C", origin, "rev-parse", "main");
    // Only the web UI's bundle contains this package, so no tarball names it as a dependency.
    registry.vulnerable = "uplot";
    const { hasFailed, stdout, stderr } = await release(12);
    registry.vulnerable = undefined;
    expect(stdout, stderr).toContain("A rehearsed fault");
    expect([hasFailed, registry.published.size, await git("-C", origin, "rev-parse", "main")]).toEqual([
      true,
      0,
      pushed,
    ]);
  });

  it("publishes nothing, and undoes its commit, if main has moved meanwhile (npm 11)", async () => {
    const head = await git("rev-parse", "HEAD");
    const fix = await git("commit-tree", "-p", head, "-m", "Merge a fix", "HEAD^{tree}");
    await git("push", "--quiet", "origin", `${fix}:refs/heads/main`);
    const { hasFailed, stderr } = await release(11, "--repository", "owner/repository");
    expect([hasFailed, registry.published.size, await git("rev-parse", "HEAD")], stderr).toEqual([true, 0, head]);
    expect(stderr).toContain("nothing was published");
    expect(await git("-C", origin, "tag")).toBe("");
    await git("pull", "--quiet", "--rebase", "origin", "main");
  });

  it("stops when the registry reports a failure (npm 11)", async () => {
    await expectSuccess(release(11, "--no-publish"));
    expect([registry.published.size, await git("tag")]).toEqual([0, `concordat@${version}`]);
    registry.failsAt = 2;
    const { hasFailed, stderr } = await release(11, "--repository", "owner/repository");
    expect([hasFailed, registry.published.size], stderr).toEqual([true, 2]);
    // The tag has moved to the published commit, which has the rewritten pages.
    for (const ref of ["main", `concordat@${version}^{commit}`])
      expect(await git("-C", origin, "rev-parse", ref), ref).toBe(await git("rev-parse", "HEAD"));
  });

  it("says to wait while the registry hides an uploaded version (npm 11)", async () => {
    registry.hidden.add("concordat");
    const { hasFailed, stderr } = await release(11);
    registry.hidden.clear();
    expect([hasFailed, registry.published.size]).toEqual([true, 2]);
    expect(stderr).toMatch(/E409.*Wait about 15 minutes/s);
  });

  it("publishes and tags the remaining packages when it is repeated (npm 12)", async () => {
    await expectSuccess(release(12));
    const expected = publishedPackages()
      .map(({ manifest }) => `${manifest.name}@${manifest.version}`)
      .sort();
    const found = [...registry.published.values()].map(({ manifest }) => `${manifest.name}@${manifest.version}`);
    expect(found.sort()).toEqual(expected);
    expect((await git("-C", origin, "tag")).split("\n").sort()).toEqual(expected);
    expect(await git("status", "--porcelain")).toBe("");
  });

  it("publishes each package after its dependencies, with its repository", () => {
    const later = new Set(registry.published.keys());
    for (const [name, { manifest }] of registry.published) {
      later.delete(name);
      expect(Object.keys(manifest.dependencies ?? {}).filter((dependency) => later.has(dependency))).toEqual([]);
      expect(manifest, name).toHaveProperty("repository.url", "git+https://github.com/owner/repository.git");
      expect(manifest, name).toHaveProperty("readme", expect.stringMatching(/^# /m));
    }
  });

  it("publishes pages that install from the registry", () => {
    for (const [name, { tarball }] of registry.published) {
      const pages = execFileSync("tar", ["-xzO", "--wildcards", "*.md"], { input: tarball, maxBuffer: 2 ** 26 });
      expect(String(pages).match(/.*(on\s+npm\s+yet|concordat-[\d.]+\.tgz).*/g), name).toBeNull();
    }
    expect(registry.published.get("concordat")?.manifest).toHaveProperty(
      "readme",
      expect.stringMatching(/^npm create concordat .*^git clone https:\/\/github\.com\/owner\/repository\.git /ms),
    );
  });

  it("lets a project install and use concordat and a separate package", async () => {
    configureNpm(registry);
    await expectSuccess(run(12, project, "npm", "install", "concordat", "@concordat/storage-lmdb"));
    const program = `
      import { lmdbStorage } from "@concordat/storage-lmdb";
      import { openReplica } from "concordat";
      const replica = await openReplica({ storage: lmdbStorage("./data") });
      await replica.create({ title: "published" });
      await replica.close();`;
    await expectSuccess(run(12, project, process.execPath, "--input-type=module", "--eval", program));
    const exported = await expectSuccess(run(12, project, "node_modules/.bin/concordat", "export", "-c", "data"));
    expect(exported).toContain("published");
  });

  it("lets a user run npm create concordat", async () => {
    await expectSuccess(run(12, base, "npm", "create", "--yes", "concordat", "--", "my-shop", "--no-install"));
    const { dependencies } = JSON.parse(fs.readFileSync(join(base, "my-shop/package.json"), "utf8"));
    expect(dependencies.concordat).toBe(`^${version}`);
  });
});
