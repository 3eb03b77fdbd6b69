import { defineConfig } from "tsup";

export default defineConfig({
  entry: ["src/demo.ts"],
  format: "esm",
  target: "node26",
  sourcemap: true,
  clean: false,
});
