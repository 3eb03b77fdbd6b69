import { readFileSync } from "node:fs";
import { join } from "node:path";
import { GROUP_ORDER } from "./src/reference-groups.mjs";
import { ROOT } from "./src/site-pages.mjs";

/** The reference is generated from the declarations that users install, so the packages must be built first. */
const { exports } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));

/** @type {import("typedoc").TypeDocOptions & import("typedoc-plugin-markdown").PluginOptions} */
export default {
  name: "API reference",
  entryPoints: Object.values(exports).map(({ types }) => join(ROOT, types)),
  tsconfig: "tsconfig.site.json",
  readme: "none",
  plugin: ["typedoc-plugin-markdown", "./src/reference-plugin.mjs"],
  treatWarningsAsErrors: true,
  groupOrder: GROUP_ORDER,
  sort: ["source-order"],
  sortEntryPoints: false,
  excludeInternal: true,
  excludeExternals: true,
  disableSources: true,
  // Public types refer to helper types that are deliberately not exported.
  validation: { notExported: false },

  entryFileName: "index",
  // Each class and interface has a page. Functions and type aliases stay on the page of their entry point.
  router: "member",
  membersWithOwnFile: ["Class", "Interface"],
  hidePageHeader: true,
  hideBreadcrumbs: true,
  // TypeDoc and VitePress number the anchors of names that differ only in case differently.
  useHTMLAnchors: true,
  useCodeBlocks: true,
  useHTMLEncodedBrackets: true,
  sanitizeComments: true,
  indexFormat: "table",
  parametersFormat: "table",
  interfacePropertiesFormat: "table",
  classPropertiesFormat: "table",
  typeDeclarationFormat: "table",
  tableColumnSettings: { hideModifiers: true, hideInherited: true, hideOverrides: true, hideSources: true },
};
