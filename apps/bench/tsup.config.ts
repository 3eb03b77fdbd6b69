import { defineConfig } from "tsup";

export default defineConfig({
  entry: { cli: "src/cli.ts", subject: "src/subject/subject-process.ts" },
  format: "esm",
  target: "node26",
  sourcemap: true,
  clean: true,
  // `node:sqlite` exists only with its prefix.
  removeNodeProtocol: false,
});
