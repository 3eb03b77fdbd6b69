// This folder is copied to dist/pages, where the pages are staged. Paths are relative to that location.
export { SITE_CONFIG as default } from "../../../src/site-config.mjs";
