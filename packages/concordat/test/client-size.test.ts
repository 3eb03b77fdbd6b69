import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { build } from "esbuild";
import { expect, it } from "vitest";

/**
 * The client's size, minified and gzipped. It is not a budget. Raise it when needed, and give the reason in the commit.
 */
const RECORDED_BYTES = 103_500;

// The client shares the library's query code, so a single new import in that code can pull the storage format into
// every application's browser bundle.
it("the client is less than 5% larger than its recorded size", async () => {
  const entryPoints = [fileURLToPath(new URL("../dist/client/index.js", import.meta.url))];
  // Only a page with a key loads the cipher.
  const external = ["./cipher.js"];
  const { outputFiles } = await build({
    entryPoints,
    external,
    bundle: true,
    minify: true,
    format: "esm",
    write: false,
  });
  expect(gzipSync(outputFiles[0]?.contents ?? "").length).toSatisfy(
    (bytes: number) => bytes > 10_000 && bytes < 1.05 * RECORDED_BYTES,
  );
});
