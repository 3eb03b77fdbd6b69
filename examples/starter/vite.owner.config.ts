import { defineConfig } from "vite";
import till from "./vite.config.ts";

// The build of the owner's page, which always needs headquarters, and so has no service worker.
export default defineConfig({
  root: "owner",
  envDir: "..",
  publicDir: "../till/public",
  build: { ...till.build, outDir: "../dist/owner" },
});
