import { execFileSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";

const DIST = fileURLToPath(new URL("../../dist", import.meta.url));
const SUFFIX = `.${process.version}-${process.arch}`;

/** This runs in a new process, because the test runner's own V8 flags would invalidate the cache. */
const PRINT_IS_REJECTED = `
  const [, cache, file] = process.argv;
  const script = new vm.Script(fs.readFileSync(file, "latin1"), { filename: file, cachedData: fs.readFileSync(cache) });
  process.stdout.write(String(script.cachedDataRejected));`;

// A build has caches only for the Node.js version that produced the build.
const caches = readdirSync(DIST).filter((name) => name.endsWith(SUFFIX));

it.runIf(caches.length > 0)("V8 accepts the build's code caches, which speed up the start of every command", () => {
  for (const name of caches) {
    const args = ["-e", PRINT_IS_REJECTED, join(DIST, name), join(DIST, name.slice(0, -SUFFIX.length))];
    expect(execFileSync(process.execPath, args, { encoding: "utf8", env: {} }), name).toBe("false");
  }
});
