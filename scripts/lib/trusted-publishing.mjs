// The workflow publishes through npm's trusted publishing, which cannot create a package. The owner therefore publishes
// each new package once from a terminal, and then names the workflow as its trusted publisher.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { npm } from "./npm.mjs";
import { publicPackages } from "./workspace.mjs";

const WORKFLOW_FILE = "ci.yml";

/** The first version of npm whose `trust` command has the options that are used here. */
const NPM_WITH_TRUST = "npm@^11.15.0";

/** npm's documentation recommends this pause between `npm trust` calls, to stay below its rate limit. */
const PAUSE_MS = 2_000;

/** Lists the new packages that still lack a trusted publisher, so that an interrupted release can continue. */
const PENDING = new URL("../../node_modules/.cache/untrusted-packages.json", import.meta.url);

/** Returns whether a package is in the registry. If `spec` includes a version, checks for that version. */
export const isPublished = (spec) => {
  const { status, stdout, stderr } = npm(["view", spec, "version", "--prefer-online"]);
  if (status !== 0 && !stderr.includes("E404")) throw new Error(`Cannot look up ${spec} in the registry.\n${stderr}`);
  return stdout.trim() !== "";
};

/** Returns the names of the public packages that have never been published to the registry. */
export const newPackages = () => ["concordat", ...publicPackages().keys()].filter((name) => !isPublished(name));

/** Remembers that these packages need a trusted publisher once they are published. */
export const planTrust = (names) => writePending([...new Set([...readPending(), ...names])]);

/**
 * Allows the workflow of a GitHub repository to publish the packages that `planTrust` recorded. npm prompts for
 * two-factor authentication.
 *
 * @returns the name of the package for which granting access failed, if any.
 */
export const trustWorkflow = async (repository) => {
  for (const name of readPending()) {
    const options = ["--repository", repository, "--file", WORKFLOW_FILE, "--allow-publish", "--yes"];
    const command = ["exec", "--yes", `--package=${NPM_WITH_TRUST}`, "--", "npm", "trust", "github", name, ...options];
    if (npm(command, "inherit").status !== 0) return name;
    writePending(readPending().filter((other) => other !== name));
    await sleep(PAUSE_MS);
  }
  return undefined;
};

const readPending = () => (existsSync(PENDING) ? JSON.parse(readFileSync(PENDING, "utf8")) : []);

const writePending = (names) => {
  mkdirSync(new URL(".", PENDING), { recursive: true });
  writeFileSync(PENDING, JSON.stringify(names));
};
