import { defineConfig } from "vite";
import { sourceAliases } from "../../scripts/bundle/workspace-sources.mjs";

export default defineConfig({
  root: "src",
  resolve: { alias: sourceAliases },
  // The base path of the web UI is a secret that is chosen at run time, so all URLs are relative.
  base: "./",
  build: {
    // The build of `packages/concordat` copies this directory into its own `dist`.
    outDir: "../dist/static/ui",
    emptyOutDir: true,
    target: "es2022",
    // The polyfill would be an inline script, and all target browsers support module preloading.
    modulePreload: false,
    assetsInlineLimit: 0,
    license: { fileName: "third-party-notices.md" },
  },
  oxc: { jsx: { runtime: "automatic", importSource: "preact" } },
});
