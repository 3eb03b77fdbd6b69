import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { packageFolders } from "../package-folders.mjs";

export const root = fileURLToPath(new URL("../../", import.meta.url));
const { version } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));

/** The commit, so that nodes can tell apart what was built between two releases. A tarball has none. */
const commit = () => {
  try {
    const stdio = ["ignore", "pipe", "ignore"];
    return `+${execFileSync("git", ["rev-parse", "--short=8", "HEAD"], { cwd: root, encoding: "utf8", stdio }).trim()}`;
  } catch {
    return "";
  }
};

/** The source file of each entry point, such as `@concordat/protocol/tls`. */
export const sources = new Map(
  packageFolders("packages").flatMap((folder) => {
    const { name, exports = {} } = JSON.parse(readFileSync(join(root, folder, "package.json"), "utf8"));
    return Object.entries(exports).flatMap(([path, target]) => {
      const source = String(target.default ?? "").replace(/^\.\/dist\/(.*)\.js$/, "src/$1.ts");
      return source.startsWith("src/") ? [[name + path.slice(1), join(root, folder, source)]] : [];
    });
  }),
);

/**
 * The npm packages that stay outside: LMDB is native code, and pg only tries to load its own. All others are bundled,
 * so that an installation brings nothing else along.
 */
const EXTERNAL = new Set(["lmdb", "pg-native"]);

/**
 * Makes esbuild bundle the packages of this repository from their sources, so that nothing needs to be built before.
 */
export const workspaceSources = {
  name: "workspace-sources",
  setup: ({ onResolve, onLoad }) => {
    // The bundle has no package.json beside it from which to read the version.
    onLoad({ filter: /[\\/]packages[\\/][^\\/]+[\\/]src[\\/]version\.ts$/ }, ({ path }) => ({
      contents: readFileSync(path, "utf8").replace(
        /JSON\.parse\(readFileSync\(.*?\)\)\.version/,
        JSON.stringify(version + commit()),
      ),
      loader: "ts",
    }));
    onResolve({ filter: /^[^./]/ }, ({ path, kind }) => {
      if (kind === "entry-point") return undefined;
      if (sources.has(path)) return { path: sources.get(path), sideEffects: false };
      // Data such as the protocol's vectors.
      const [, file] = /^@concordat\/(.+\.json)$/.exec(path) ?? [];
      if (file) return { path: join(root, "packages", file) };
      return isBuiltin(path) || EXTERNAL.has(path) ? { path, external: true } : undefined;
    });
  },
};
