/** The release that this code belongs to. Only copies of the same release can use each other's internals. */
// `pnpm generate` copies the version from the root package.json.
export const RELEASE = "2.0.0";
