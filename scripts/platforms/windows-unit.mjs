import { execFileSync } from "node:child_process";
import { cpSync, existsSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { pnpm } from "../lib/pnpm.mjs";
import { EXCLUDED_PACKAGES, VITEST_OPTIONS } from "../lib/unit-tests.mjs";
import { Runtime } from "./runtime.mjs";
import { withWine } from "./wine.mjs";

const root = fileURLToPath(new URL("../..", import.meta.url));

/** Runs the tests of `npm run test:unit` under Wine, in a copy of the built workspace. */
export const testWindowsUnit = ({ directory }) =>
  withWine(directory, [], async ({ command, env }) => {
    const workspace = join(directory, "workspace");
    const packages = readdirSync(join(root, "packages")).filter((name) =>
      existsSync(join(root, "packages", name, "dist")),
    );
    copyWorkspace(workspace, packages);
    installForWindows(workspace, packages);
    const failed = [];
    for (const name of packages.filter((one) => !EXCLUDED_PACKAGES.includes(one))) {
      // With CI=true, a test fails instead of being skipped when a system program is missing.
      const windows = new Runtime(join(workspace, "packages", name), command, { ...env, CI: undefined });
      const output = await windows
        .run("../../node_modules/vitest/vitest.mjs", "run", "--no-isolate", ...VITEST_OPTIONS)
        .catch((error) => {
          failed.push(name);
          return error.message;
        });
      process.stdout.write(output);
    }
    if (failed.length > 0) throw new Error(`The unit tests of these packages failed under Wine: ${failed.join(", ")}`);
  });

const copyWorkspace = (workspace, packages) => {
  const listed = execFileSync("git", ["ls-files", "-z", "--cached", "--others", "--exclude-standard"], { cwd: root });
  const paths = [...listed.toString().split("\0").filter(Boolean), ...packages.map((name) => `packages/${name}/dist`)];
  for (const path of paths.filter((one) => existsSync(join(root, one))))
    cpSync(join(root, path), join(workspace, path), { recursive: true });
};

/**
 * Installs the Windows builds of the dependencies. Wine follows symbolic links but hides them from Node.js, which would
 * load a package once for each link. All packages are therefore copied to the top `node_modules` folder.
 */
const installForWindows = (workspace, packages) => {
  pnpm(
    ...["--dir", workspace, "install", "--frozen-lockfile", "--ignore-scripts", "--os=win32", "--cpu=x64"],
    ...["--config.node-linker=hoisted", "--filter=concordat", "--filter=./packages/*", "--loglevel=warn"],
  );
  rmSync(join(workspace, "node_modules/@concordat"), { recursive: true, force: true });
  for (const name of packages) {
    rmSync(join(workspace, "packages", name, "node_modules/@concordat"), { recursive: true, force: true });
    cpSync(join(workspace, "packages", name), join(workspace, "node_modules/@concordat", name), { recursive: true });
  }
};
