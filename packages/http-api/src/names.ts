// This entry point loads only the logic that chooses an entry's display name, which the CLI and the web UI share.
export { NAME_ATTRIBUTES, nameAttributeOf, shortUuid } from "./entry/entry-name.js";
