import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";

const BLOCK_BYTES = 512;

/** Returns the disk space used by the files in a directory, in bytes. Holes in sparse files are not counted. */
export const bytesIn = (directory: string): number =>
  readdirSync(directory, { recursive: true }).reduce(
    (bytes, name) => bytes + BLOCK_BYTES * statSync(join(directory, String(name))).blocks,
    0,
  );
