import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";

const BLOCK_BYTES = 512;

/** Returns the disk space that the files in a directory take, in bytes. Holes in sparse files do not count. */
export const bytesIn = (directory: string): number =>
  readdirSync(directory, { recursive: true }).reduce(
    (bytes, name) => bytes + BLOCK_BYTES * statSync(join(directory, String(name))).blocks,
    0,
  );
