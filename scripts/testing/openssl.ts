import { spawnSync } from "node:child_process";

/** Whether the `openssl` command is installed. Tests that need it are skipped without it, and fail if `CI=true`. */
export const hasOpenssl: boolean = spawnSync("openssl", ["version"]).status === 0;

if (!hasOpenssl && process.env.CI === "true") throw new Error("Some tests need the openssl command. Install it.");

/** Returns the test files to exclude on this machine, given those that cannot be loaded without `openssl`. */
export const withoutOpenssl = (...files: string[]): string[] => (hasOpenssl ? [] : files);
