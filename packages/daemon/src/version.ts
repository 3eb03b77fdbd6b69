import { readFileSync } from "node:fs";

/** The version of this package. */
export const VERSION: string = JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8")).version;

/**
 * The software name and version that this node sends in `Hello`.
 *
 * @internal
 */
export const SOFTWARE = `concordat/${VERSION}`;
