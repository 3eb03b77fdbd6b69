import { isBuiltin } from "node:module";

/**
 * Lets CommonJS packages load Node.js built-ins even when they are bundled into an ES module, which has no `require`.
 */
export const importedBuiltins = {
  name: "imported-builtins",
  setup: ({ onResolve, onLoad }) => {
    onResolve({ filter: /^[^./]/ }, ({ path, kind }) =>
      kind === "require-call" && isBuiltin(path)
        ? { path: path.replace("node:", ""), namespace: "required" }
        : undefined,
    );
    onLoad({ filter: /./, namespace: "required" }, ({ path }) => ({
      contents: `module.exports = require("imported:${path}").default;`,
    }));
    onResolve({ filter: /^imported:/ }, ({ path }) => ({ path: path.replace("imported:", ""), namespace: "imported" }));
    onLoad({ filter: /./, namespace: "imported" }, ({ path }) => ({
      contents: `export { default } from "node:${path}";`,
    }));
  },
};
