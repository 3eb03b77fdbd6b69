import { spawnSync } from "node:child_process";
import type { TestContext } from "vitest";

/** Runs `openssl` and returns its output. If it fails, throws an error that contains its error output. */
export const openssl = (args: readonly string[], input = ""): string => {
  const { status, stdout, stderr, error } = spawnSync("openssl", args, { input, encoding: "utf8" });
  if (error) throw error;
  if (status !== 0) throw new Error(`openssl ${args.join(" ")} failed: ${stderr}${stdout}`);
  return stdout;
};

/** Skips the test if there is no `openssl` command. In CI (CI=true), the test fails instead. */
export const needOpenssl = (context: TestContext): void => {
  const { error } = spawnSync("openssl", ["version"]);
  if (error === undefined) return;
  const reason = `Cannot run openssl (${error.message}). Install it to run the certificate compatibility tests.`;
  if (process.env.CI === "true") throw new Error(reason);
  context.skip(reason);
};
