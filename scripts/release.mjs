// Versions, builds and publishes every package that has changed, including `concordat`.
//
//     npm run release [-- --registry URL] [--repository OWNER/REPOSITORY] [--no-publish] [--built]
//
// The script audits the dependencies and pushes its commits to `main` before it publishes anything. It pushes each tag
// after its publication.
// With `--no-publish`, the script ends once it has committed and tagged the new versions, and pushes nothing.
// With `--repository`, the packages name that GitHub repository as their source.
// With `--built`, the script publishes the existing build, and skips installing and building.
// The script is safe to rerun after a failure, because it publishes only the versions that the registry lacks.
import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { install } from "./lib/build.mjs";
import { auditRelease } from "./lib/installation-audit.mjs";
import { findUnversionedInternals } from "./lib/internal-changes.mjs";
import { readPages, writePages } from "./lib/markdown-pages.mjs";
import { npm, selectRegistry } from "./lib/npm.mjs";
import { pnpm } from "./lib/pnpm.mjs";
import { findUnpublishedInstructions, rewriteForRegistry } from "./lib/registry-instructions.mjs";
import { findTarballFaults, packRelease } from "./lib/release-tarballs.mjs";
import {
  addBundleToChangesets,
  addDependentsChangeset,
  copyBundleVersion,
  pendingChangesets,
  setRepository,
} from "./lib/versions.mjs";
import { workspacePackages } from "./lib/workspace.mjs";

const root = fileURLToPath(new URL("..", import.meta.url));
const { values: options } = parseArgs({
  options: {
    registry: { type: "string" },
    repository: { type: "string" },
    "no-publish": { type: "boolean" },
    built: { type: "boolean" },
  },
});
const { built: isBuilt, registry, repository } = options;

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

/** Moves a release's tag to the last commit, unless the origin has that tag. `--no-publish` tags an earlier commit. */
const moveUnpushedTag = (release) => {
  if (git("tag", "--list", release) !== "" && git("ls-remote", "origin", `refs/tags/${release}`) === "")
    git("tag", "--force", "--annotate", "--message", release, release);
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
    "Pushing main to the origin failed, so nothing was published. If main has new commits, pull them and run this command again.",
  );
};

/** Commits what a package needs for its first publication: its repository, and instructions that install it from npm. */
const commitFirstPublication = () => {
  const url = repository ? `git+https://github.com/${repository}.git` : rootManifest().repository?.url;
  if (!url && !registry)
    fail("The packages do not name their repository yet. Run: npm run release -- --repository OWNER/REPOSITORY");
  const pages = readPages().map((page) => rewriteForRegistry(page, url?.replace(/^git\+/, "")));
  const leftovers = pages.flatMap(findUnpublishedInstructions);
  if (leftovers.length > 0)
    fail(
      `${leftovers.join("\n")}\nNothing was published. Reword these instructions as CONTRIBUTING.md describes under "Release", and run this command again.`,
    );
  writePages(pages);
  if (url) setRepository(url);
  if (git("status", "--porcelain") === "") return;
  git("commit", "--all", "--quiet", "--message", "release: prepare the manifests and the manual for the registry");
};

const manifestFiles = () =>
  [...workspacePackages("packages", "apps").values()].map(({ folder }) => `${folder}/package.json`);

/** Returns whether the registry has a release such as `concordat@1.2.3`. */
const isPublished = (release) => {
  const { status, stdout, stderr } = npm(["view", release, "version", "--prefer-online"]);
  if (status !== 0 && !stderr.includes("E404"))
    fail(`${stderr}\nLooking up ${release} in the registry failed. Fix the error above, and run this command again.`);
  return stdout.trim() !== "";
};

/** Returns the advice for the error output of a failed `npm publish`. */
const adviseAfter = (errorOutput) => {
  if (/\bE409\b/.test(errorOutput))
    return "The registry probably has this version already, and hides it while it scans the upload. Wait about 15 minutes";
  return /\bE429\b/.test(errorOutput) ? "The registry limits the rate of uploads. Wait a while" : "Fix the error above";
};

/** Publishes a tarball unless the registry has its version, and pushes that version's tag. */
const publish = ({ path, manifest: { name, version } }) => {
  const release = `${name}@${version}`;
  if (isPublished(release)) process.stdout.write(`${release} is already published.\n`);
  else {
    moveUnpushedTag(release);
    // npm asks for a second factor only if its input and its output are the terminal.
    const stdio = ["inherit", "inherit", "pipe"];
    const { status, stderr } = npm(["publish", path, "--access=public", "--ignore-scripts", "--loglevel=warn"], stdio);
    process.stderr.write(stderr);
    if (status !== 0) fail(`Publishing ${release} failed. ${adviseAfter(stderr)}, and run this command again.`);
  }
  tagRelease(release);
  if (!push(`refs/tags/${release}`))
    fail(`Pushing the tag ${release} failed. Fix the error above, and run this command again.`);
};

// npm keeps the options that precede `--`, and passes them on only as environment variables.
const { npm_config_publish: keptPublish, npm_config_dry_run: keptDryRun } = process.env;
if (!options["no-publish"] && (keptPublish === "" || keptDryRun === "true"))
  fail(
    "npm has kept --no-publish or --dry-run for itself, so this command would still push a release. To commit the versions without publishing them, run: npm run release -- --no-publish",
  );
if (git("status", "--porcelain") !== "")
  fail("The working tree has uncommitted changes. Commit or discard them, and run npm run release again.");
// Changesets looks for the commit that added each changeset, and never stops fetching if the origin is shallow too.
if (git("rev-parse", "--is-shallow-repository") === "true")
  fail("This clone is shallow, but a release needs the whole history. Run git fetch --unshallow first.");
if (!options["no-publish"] && git("branch", "--show-current") !== "main")
  fail("A release is published from the branch main. Run git switch main first.");
if (repository !== undefined && !/^[\w.-]+\/[\w.-]+$/.test(repository))
  fail(`--repository must name a GitHub repository as OWNER/REPOSITORY, but got "${repository}".`);
if (isBuilt && pendingChangesets().length > 0)
  fail("The pending changesets need a new build. Run this command without --built.");
const unversioned = findUnversionedInternals(`concordat@${rootVersion()}`);
if (unversioned.length > 0)
  fail(`${unversioned.join("\n")}\nAdd a minor changeset for each of these packages, and run this command again.`);

const startCommit = git("rev-parse", "HEAD");
if (!isBuilt) install();
if (registry) selectRegistry(registry);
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
if (!auditRelease(tarballs))
  fail(
    "The audit of the dependencies failed, so nothing was published. Update the affected packages or fix the error above, and run this command again.",
  );
pushVersions(startCommit);
for (const tarball of tarballs) publish(tarball);
process.stdout.write("\nEverything is published and pushed.\n");
