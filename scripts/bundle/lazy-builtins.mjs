import { createRequire } from "node:module";

const require = createRequire(import.meta.url);

/** Slow to load, and most commands never use them. */
const LAZY =
  /^(node:)?(child_process|crypto|dns|https?|net|readline|readline\/promises|stream\/consumers|timers\/promises|tls|zlib)$/;

/** Makes esbuild load these modules of Node.js only when one of their exports is used, and only once. */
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
