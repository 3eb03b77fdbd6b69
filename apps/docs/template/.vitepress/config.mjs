// This folder is copied to dist/pages, where the pages are staged. The paths start there.
export { SITE_CONFIG as default } from "../../../src/site-config.mjs";
