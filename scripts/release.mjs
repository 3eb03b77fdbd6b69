// Versions, builds and publishes every package that has changed, including `concordat`.
//
//     npm run release [-- --registry URL] [--trust OWNER/REPOSITORY] [--no-publish] [--built]
//
// The script pushes its commits to `main` before it publishes anything, and pushes each tag after its publication.
// With `--no-publish`, the script ends once it has committed and tagged the new versions, and pushes nothing.
// With `--trust`, the workflow of that GitHub repository is allowed to publish the packages that this release creates.
// With `--built`, the script publishes the existing build, and skips installing and building.
// The script is safe to rerun after a failure, because it publishes only the versions that the registry lacks.
import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { install } from "./lib/build.mjs";
import { findUnversionedInternals } from "./lib/internal-changes.mjs";
import { npm, selectRegistry } from "./lib/npm.mjs";
import { pnpm } from "./lib/pnpm.mjs";
import { findTarballFaults, packRelease } from "./lib/release-tarballs.mjs";
import { isPublished, newPackages, planTrust, trustWorkflow } from "./lib/trusted-publishing.mjs";
import {
  addBundleToChangesets,
  addDependentsChangeset,
  copyBundleVersion,
  pendingChangesets,
  setRepository,
  useRegistryInReadmes,
} from "./lib/versions.mjs";
import { workspacePackages } from "./lib/workspace.mjs";

const root = fileURLToPath(new URL("..", import.meta.url));
const { values: options } = parseArgs({
  options: {
    registry: { type: "string" },
    trust: { type: "string" },
    "no-publish": { type: "boolean" },
    built: { type: "boolean" },
  },
});
const { built: isBuilt, registry, trust } = options;

const { GITHUB_ACTIONS: inWorkflow, GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: repositoryName } = process.env;

const git = (...args) => execFileSync("git", args, { cwd: root, encoding: "utf8" }).trim();
const build = (...args) => pnpm("exec", "turbo", "run", "build", "--output-logs=errors-only", ...args);
const rootManifest = () => JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
const rootVersion = () => rootManifest().version;

const fail = (message) => {
  process.stderr.write(`${message}\n`);
  process.exit(1);
};

/** Applies the pending changesets, and commits the new versions, changelogs and generated documentation. */
const commitVersions = () => {
  addBundleToChangesets();
  addDependentsChangeset();
  pnpm("exec", "changeset", "version");
  copyBundleVersion();
  build("--filter=@concordat/node");
  pnpm("run", "generate");
  pnpm("exec", "biome", "format", "--write", "package.json", ...manifestFiles());
  git("add", "--all");
  git("commit", "--quiet", "--message", `release: version the packages (concordat ${rootVersion()})`);
};

/** Tags the last commit with a release such as `concordat@1.2.3`, unless that tag already exists. */
const tagRelease = (release) => {
  if (git("tag", "--list", release) === "") git("tag", "--annotate", "--message", release, release);
};

/** Pushes a branch or a tag, and returns whether the origin has accepted it. */
const push = (ref) =>
  spawnSync("git", ["push", "--quiet", "origin", ref], { cwd: root, stdio: "inherit" }).status === 0;

/**
 * Pushes the version commit, or else undoes this run's commits. A version that was published without its commit would
 * be computed again by the next release, and that release's changes would then never be published.
 */
const pushVersions = (startCommit) => {
  if (push("refs/heads/main")) return;
  git("reset", "--quiet", "--hard", startCommit);
  fail(
    "Pushing main to the origin failed, so nothing was published. If main has new commits, pull them and run this command again, or start a new run of the workflow.",
  );
};

/** Returns the URL of the source. Provenance requires the repository that the workflow runs in, even in a fork. */
const findRepository = () => {
  if (server && repositoryName) return `git+${server}/${repositoryName}.git`;
  return trust ? `git+https://github.com/${trust}.git` : rootManifest().repository?.url;
};

/** Commits what a package needs for its first publication: its repository, and a README that installs it from npm. */
const commitFirstPublication = () => {
  const repository = findRepository();
  if (repository) setRepository(repository);
  else if (!registry)
    fail("The packages do not name their repository yet. Run: npm run release -- --trust OWNER/REPOSITORY");
  useRegistryInReadmes();
  if (git("status", "--porcelain") === "") return;
  git("commit", "--all", "--quiet", "--message", "release: prepare the manifests and READMEs for the registry");
};

const manifestFiles = () =>
  [...workspacePackages("packages", "apps").values()].map(({ folder }) => `${folder}/package.json`);

/** Publishes a tarball unless the registry has its version, and pushes that version's tag. */
const publish = ({ path, manifest: { name, version } }) => {
  const release = `${name}@${version}`;
  if (isPublished(release)) process.stdout.write(`${release} is already published.\n`);
  else {
    if (trust && !isPublished(name)) planTrust([name]);
    // npm requires an explicit `--access` option to publish a new package with provenance, even if the package is
    // unscoped.
    if (npm(["publish", path, "--access=public", "--ignore-scripts", "--loglevel=warn"], "inherit").status !== 0)
      fail(`Publishing ${release} failed. Fix the error above, and run this command again.`);
  }
  tagRelease(release);
  if (!push(`refs/tags/${release}`))
    fail(`Pushing the tag ${release} failed. Fix the error above, and run this command again.`);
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
if (!options["no-publish"] && git("branch", "--show-current") !== "main")
  fail("A release is published from the branch main. Run git switch main first.");
if (trust !== undefined && !/^[\w.-]+\/[\w.-]+$/.test(trust))
  fail(`--trust must name a GitHub repository as OWNER/REPOSITORY, but got "${trust}".`);
if (isBuilt && pendingChangesets().length > 0)
  fail("The pending changesets need a new build. Run this command without --built.");
const unversioned = findUnversionedInternals(`concordat@${rootVersion()}`);
if (unversioned.length > 0)
  fail(`${unversioned.join("\n")}\nAdd a minor changeset for each of these packages, and run this command again.`);

const startCommit = git("rev-parse", "HEAD");
if (!isBuilt) install();
if (registry) selectRegistry(registry);
if (inWorkflow === "true") expectNoNewPackages();
if (!options["no-publish"]) commitFirstPublication();
if (pendingChangesets().length > 0) commitVersions();
if (options["no-publish"]) {
  tagRelease(`concordat@${rootVersion()}`);
  process.exit(0);
}
if (!isBuilt) {
  build("--filter=./packages/*");
  // The bundle embeds the commit hash, which the build cache does not track.
  build("--filter=@concordat/concordat", "--filter=@concordat/node", "--only", "--force");
}

const tarballs = packRelease();
const faults = findTarballFaults(tarballs);
if (faults.length > 0)
  fail(`${faults.join("\n")}\nNothing was published. Fix these packages, and run this command again.`);
pushVersions(startCommit);
for (const tarball of tarballs) publish(tarball);
const untrusted = trust && (await trustWorkflow(trust));
if (untrusted)
  fail(
    `Everything is published, but ${untrusted} has no trusted publisher. Fix the error above, and run this command again.`,
  );
process.stdout.write("\nEverything is published and pushed.\n");
