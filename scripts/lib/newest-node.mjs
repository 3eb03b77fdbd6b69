import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";

const folder = new URL("../node-versions/node_modules/", import.meta.url);
const binaryOf = (major) =>
  fileURLToPath(new URL(`node-${major}-${process.platform}-${process.arch}/bin/node`, folder));

/** Returns the binary of one major version, or `undefined` if this repository has not installed that version. */
export const installedNode = (major) => (existsSync(binaryOf(major)) ? binaryOf(major) : undefined);

/**
 * Returns the Node.js binaries installed in this repository, newest last. Call this after installing the dependencies.
 */
export const installedNodes = () => [22, 24].flatMap((major) => installedNode(major) ?? []);

/** Returns the newest Node.js, which runs simulations fastest. The results are the same on every version. */
export const newestNode = () => installedNodes().at(-1) ?? "node";
