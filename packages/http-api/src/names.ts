// This entry point loads only the rule that names an entry, which the commands and the web UI share.
export { NAME_ATTRIBUTES, nameAttributeOf } from "./entry/entry-name.js";
