import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { npm } from "./npm.mjs";

/**
 * Matches the heading of a bundled package in the notices of the library (`pg 8.1.0`) or the web UI (`## pg - 8.1.0`).
 */
const NOTICE_HEADING = /^(?:## )?((?:@[\w.-]+\/)?[a-z][\w.-]*) (?:- )?(\d+\.\d+\.\d+\S*)(?: \(.*\))?$/gm;

/**
 * Returns the packages that a file of third-party notices names, each as `NAME@VERSION`.
 *
 * @type {(notices: string) => string[]}
 */
export const listBundledPackages = (notices) =>
  [...notices.matchAll(NOTICE_HEADING)].map(([, name, version]) => `${name}@${version}`);

/**
 * Installs packages into a temporary project, and audits that project with npm. Returns false if a package has an
 * advisory of high or critical severity, or if the installation or the audit could not run.
 *
 * @type {(specifiers: string[]) => boolean}
 */
export const auditInstallation = (specifiers) => {
  const project = mkdtempSync(join(tmpdir(), "concordat-audit-"));
  // In offline mode, npm skips the audit and reports success.
  const succeeds = (...args) => npm([...args, "--prefix", project, "--offline=false"], "inherit").status === 0;
  try {
    writeFileSync(join(project, "package.json"), '{ "private": true }\n');
    return (
      succeeds("install", "--ignore-scripts", "--no-audit", "--no-fund", "--legacy-peer-deps", ...specifiers) &&
      succeeds("audit", "--audit-level=high")
    );
  } finally {
    rmSync(project, { recursive: true, force: true });
  }
};
