// Versions, builds and publishes every package that has changed, including `concordat`.
//
//     npm run release [-- --registry URL] [--trust OWNER/REPOSITORY] [--no-publish]
//
// With `--no-publish`, the script ends once it has committed and tagged the new versions.
// With `--trust`, the workflow of that GitHub repository is allowed to publish the packages that this release creates.
// The script is safe to rerun after a failure, because it publishes only the versions that the registry lacks.
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { install } from "./lib/build.mjs";
import { npm } from "./lib/npm.mjs";
import { pnpm } from "./lib/pnpm.mjs";
import { stagePackage } from "./lib/staged-package.mjs";
import { isPublished, newPackages, planTrust, trustWorkflow } from "./lib/trusted-publishing.mjs";
import { addBundleToChangesets, copyBundleVersion, pendingChangesets, useRegistryInReadmes } from "./lib/versions.mjs";
import { workspacePackages } from "./lib/workspace.mjs";

const root = fileURLToPath(new URL("..", import.meta.url));
const { values: options } = parseArgs({
  options: { registry: { type: "string" }, trust: { type: "string" }, "no-publish": { type: "boolean" } },
});
const { registry, trust } = options;

const { GITHUB_ACTIONS: inWorkflow, GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: repositoryName } = process.env;

const git = (...args) => execFileSync("git", args, { cwd: root, encoding: "utf8" }).trim();
const build = (...args) => pnpm("exec", "turbo", "run", "build", "--output-logs=errors-only", ...args);
const rootVersion = () => JSON.parse(readFileSync(join(root, "package.json"), "utf8")).version;

const fail = (message) => {
  process.stderr.write(`${message}\n`);
  process.exit(1);
};

/** Applies the pending changesets, and commits the new versions, changelogs and generated documentation. */
const commitVersions = () => {
  addBundleToChangesets();
  pnpm("exec", "changeset", "version");
  copyBundleVersion();
  build("--filter=@concordat/node");
  pnpm("run", "generate");
  pnpm("exec", "biome", "format", "--write", "package.json", ...manifestFiles());
  git("add", "--all");
  git("commit", "--quiet", "--message", `release: version the packages (concordat ${rootVersion()})`);
};

/** Tags the last commit with the version of `concordat`, unless that version already has a tag. */
const tagRelease = () => {
  const tag = `concordat@${rootVersion()}`;
  if (git("tag", "--list", tag) === "") git("tag", "--annotate", "--message", tag, tag);
};

/**
 * Updates and commits the READMEs, so that they explain how to install the packages from the registry. It does nothing
 * after the first publication.
 */
const commitReadmes = () => {
  useRegistryInReadmes();
  if (git("status", "--porcelain") === "") return;
  git("commit", "--all", "--quiet", "--message", "release: install the packages from the registry");
};

const manifestFiles = () =>
  [...workspacePackages("packages", "apps").values()].map(({ folder }) => `${folder}/package.json`);

/**
 * Provenance requires each manifest to name the repository that the workflow runs in. This sets that field from the
 * environment of GitHub Actions until the script exits, so that forks and mirrors need no edits.
 */
const nameRepository = () => {
  if (!server || !repositoryName) return;
  for (const file of ["package.json", ...manifestFiles()]) {
    const path = join(root, file);
    const text = readFileSync(path, "utf8");
    const directory = file.replace(/\/?package\.json$/, "") || undefined;
    const repository = { type: "git", url: `git+${server}/${repositoryName}.git`, directory };
    process.on("exit", () => writeFileSync(path, text));
    writeFileSync(path, `${JSON.stringify({ ...JSON.parse(text), repository }, undefined, 2)}\n`);
  }
};

/** Removes the commands' V8 code caches, which load only on the exact Node.js version that built them. */
const removeCodeCaches = () => {
  for (const dist of ["packages/concordat/dist", "apps/node/dist"])
    for (const name of readdirSync(join(root, dist))) if (name.includes(".cjs.v")) rmSync(join(root, dist, name));
};

/** Publishes the repository's root, which Changesets leaves out because it is not a workspace package. */
const publishConcordat = () => {
  const release = `concordat@${rootVersion()}`;
  if (isPublished(release)) return process.stdout.write(`${release} is already published.\n`);
  // npm requires an explicit `--access` option to publish a new package with provenance, even if the package is
  // unscoped.
  if (
    npm(["publish", stagePackage(), "--access=public", "--ignore-scripts", "--loglevel=warn"], "inherit").status !== 0
  )
    fail(`Publishing ${release} failed. Fix the error above, and run npm run release again.`);
};

/**
 * If there are new packages, stops the workflow before it changes anything. The workflow cannot create packages, so it
 * would publish only part of the release.
 */
const expectNoNewPackages = () => {
  const names = newPackages();
  if (names.length === 0) return;
  fail(
    `Trusted publishing cannot create a package, and the registry does not have ${names.join(", ")}.\n` +
      `Make this release from a terminal: npm run release -- --trust ${repositoryName}`,
  );
};

if (git("status", "--porcelain") !== "")
  fail("The working tree has uncommitted changes. Commit or discard them, and run npm run release again.");
// Changesets looks for the commit that added each changeset, and never stops fetching if the origin is shallow too.
if (git("rev-parse", "--is-shallow-repository") === "true")
  fail("This clone is shallow, but a release needs the whole history. Run git fetch --unshallow first.");
if (trust !== undefined && !/^[\w.-]+\/[\w.-]+$/.test(trust))
  fail(`--trust must name a GitHub repository as OWNER/REPOSITORY, but got "${trust}".`);

install();
if (registry) process.env.npm_config_registry = registry;
if (inWorkflow === "true") expectNoNewPackages();
if (!options["no-publish"]) commitReadmes();
if (pendingChangesets().length > 0) commitVersions();
tagRelease();
if (options["no-publish"]) process.exit(0);
build("--filter=./packages/*");
// The bundle embeds the commit hash, which the build cache does not track.
build("--filter=@concordat/concordat", "--filter=@concordat/node", "--only", "--force");
removeCodeCaches();

if (trust) planTrust(newPackages());
nameRepository();
pnpm("exec", "changeset", "publish");
publishConcordat();
const untrusted = trust && (await trustWorkflow(trust));
if (untrusted)
  fail(
    `Everything is published, but ${untrusted} has no trusted publisher. Fix the error above, and run this command again.`,
  );
process.stdout.write("\nEverything is published. Push the release with: git push --follow-tags\n");
