import { createRequire } from "node:module";

const require = createRequire(import.meta.url);

/** The built-in modules that are slow to load and that most commands never use. */
const LAZY =
  /^(node:)?(child_process|crypto|dns|https?|net|readline|readline\/promises|stream\/consumers|timers\/promises|tls|zlib)$/;

/** Makes esbuild load these built-in modules only when one of their exports is first used. */
export const lazyBuiltins = {
  name: "lazy-builtins",
  setup: ({ onResolve, onLoad }) => {
    onResolve({ filter: LAZY }, ({ path, namespace }) =>
      namespace === "lazy" ? { path, external: true } : { path: path.replace("node:", ""), namespace: "lazy" },
    );
    onLoad({ filter: /./, namespace: "lazy" }, ({ path }) => ({
      contents: Object.keys(require(`node:${path}`))
        .map((name) => `get ${name}() { return (loaded ??= require("node:${path}")).${name}; }`)
        .join(",")
        .replace(/^(.*)$/s, "let loaded; module.exports = {$1};"),
    }));
  },
};
