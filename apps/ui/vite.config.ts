import { defineConfig } from "vite";

export default defineConfig({
  root: "src",
  // The base path of the web UI changes on every start, so all URLs are relative.
  base: "./",
  build: {
    // `apps/node` copies `dist/static` into its own `dist`.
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
