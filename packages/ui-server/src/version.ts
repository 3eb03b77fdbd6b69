import { readFileSync } from "node:fs";

/** The version of this package. The `concordat` bundle replaces it with its own version. */
export const VERSION: string = JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8")).version;
