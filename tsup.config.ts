import { readFileSync } from "node:fs";
import { defineConfig } from "tsup";

interface Manifest {
  readonly exports: Readonly<Record<string, string | { readonly default: string }>>;
}

/** The entry points that the package in this folder exports from `dist`. */
const { exports } = JSON.parse(readFileSync("package.json", "utf8")) as Manifest;
const entry = Object.values(exports).flatMap((target) =>
  typeof target === "string" ? [] : target.default.replace(/^\.\/dist\/(.*)\.js$/, "src/$1.ts"),
);

/** Builds a library in `packages`. */
export default defineConfig({
  entry,
  format: "esm",
  target: "node26",
  sourcemap: true,
  clean: true,
  // The protocol's vectors become part of `packages/conformance`.
  noExternal: [/\/vectors\//],
});
