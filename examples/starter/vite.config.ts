import { VitePWA } from "vite-plugin-pwa";
import { defineConfig } from "vitest/config";

// The build of the till, and the settings of the tests.
export default defineConfig({
  root: "till",
  envDir: "..",
  build: {
    outDir: "../dist/till",
    emptyOutDir: true,
    chunkSizeWarningLimit: 800,
    // The icons have "use client" directives, which matter only for server rendering.
    rolldownOptions: { checks: { moduleLevelDirective: false } },
  },
  plugins: [
    // The service worker answers from its cache without asking the network, so the page opens whatever the node does.
    VitePWA({
      // A new version waits until till/public/updates.js activates it.
      registerType: "prompt",
      workbox: {
        globPatterns: ["**/*.{html,js,css,svg,woff2}"],
        clientsClaim: true,
        importScripts: ["worker-routes.js"],
      },
      manifest: {
        name: "Till",
        short_name: "Till",
        theme_color: "#14352c",
        icons: [{ src: "icon.svg", sizes: "any", type: "image/svg+xml" }],
      },
    }),
  ],
  test: { root: import.meta.dirname, testTimeout: 60_000, expect: { poll: { timeout: 30_000 } } },
});
