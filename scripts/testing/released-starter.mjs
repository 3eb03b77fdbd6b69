import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { brotliDecompressSync } from "node:zlib";

/** The files that `create-concordat` 1.0.0 writes, as JSON. Never regenerate them, because users have these files. */
const FIXTURE = new URL("../../packages/concordat/test/testing/starter-1.0.0.br", import.meta.url);

/**
 * Writes the starter of version 1.0.0 into a directory, except for its manifest.
 *
 * @type {(directory: string) => void}
 */
export const writeReleasedStarter = (directory) => {
  for (const [path, text] of Object.entries(JSON.parse(brotliDecompressSync(readFileSync(FIXTURE)).toString()))) {
    if (path === "package.json") continue;
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), text);
  }
};
