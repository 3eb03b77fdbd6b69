import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { build } from "esbuild";
import { expect, it } from "vitest";

// The client shares the library's query code, so a single new import in that code can pull the storage format into
// every application's browser bundle.
it("the client adds at most 52 KB to a page, minified and gzipped", async () => {
  const entryPoints = [fileURLToPath(new URL("../dist/client/index.js", import.meta.url))];
  const { outputFiles } = await build({ entryPoints, bundle: true, minify: true, format: "esm", write: false });
  expect(gzipSync(outputFiles[0]?.contents ?? "").length).toSatisfy(
    (bytes: number) => bytes > 10_000 && bytes < 52_000,
  );
});
