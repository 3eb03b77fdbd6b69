import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { npm } from "./npm.mjs";

const NOTICES = ["third-party-notices.txt", "ui/third-party-notices.md"];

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
 * Audits the tarballs of a release, their dependencies and the packages that the build has bundled. Returns whether the
 * audit has passed.
 *
 * @type {(tarballs: { path: string }[]) => boolean}
 */
export const auditRelease = (tarballs) => {
  // npm cannot see the packages inside the bundle, so their exact versions are installed too. The aliases let several
  // versions of one package coexist.
  const bundled = NOTICES.flatMap((file) =>
    listBundledPackages(readFileSync(new URL(`../../packages/concordat/dist/${file}`, import.meta.url), "utf8")),
  );
  const aliases = bundled.map((release, index) => `bundled-${index}@npm:${release}`);
  return auditInstallation([...tarballs.map(({ path }) => path), ...aliases]);
};

/**
 * Resolves packages in a temporary project, and audits that project with npm. Returns false if a package has an
 * advisory of high or critical severity, or if the resolution or the audit could not run.
 *
 * @type {(specifiers: string[]) => boolean}
 */
export const auditInstallation = (specifiers) => {
  const project = mkdtempSync(join(tmpdir(), "concordat-audit-"));
  // In offline mode, npm skips the audit and reports success.
  const options = ["--prefix", project, "--offline=false", "--package-lock", "--package-lock-only"];
  const succeeds = (...args) => npm([...args, ...options], "inherit").status === 0;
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
