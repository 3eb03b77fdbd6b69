import { join } from "node:path";
import { ROOT, SITE_PAGES } from "./src/site-pages.mjs";

/** The reference is generated from the declarations that users install, so the packages must be built first. */
const DECLARATIONS = join(ROOT, "packages/concordat/dist/types/concordat/src");

const GROUPS = [...new Set(SITE_PAGES.map(({ group }) => group))];

/** @type {import("typedoc").TypeDocOptions} */
export default {
  name: "Concordat",
  entryPoints: ["index", "http", "postgres", "parts", "client/index", "client/react", "client/conformance"].map(
    (name) => join(DECLARATIONS, `${name}.d.ts`),
  ),
  tsconfig: "tsconfig.site.json",
  readme: join(ROOT, "README.md"),
  projectDocuments: SITE_PAGES.map(({ path }) => path),
  plugin: ["./src/site-plugin.mjs"],
  out: "dist/site",
  treatWarningsAsErrors: true,
  groupOrder: [...GROUPS.flatMap((group) => (group === "Reference" ? [group, "API reference"] : group)), "*"],
  navigation: { includeGroups: true, includeFolders: false },
  headings: { readme: false, document: false },
  sort: ["kind", "alphabetical-ignoring-documents"],
  sortEntryPoints: false,
  searchInComments: true,
  searchInDocuments: true,
  excludeInternal: true,
  disableSources: true,
  includeHierarchySummary: false,
  highlightLanguages: [
    "powershell",
    "bash",
    "http",
    "javascript",
    "json",
    "jsx",
    "nginx",
    "python",
    "sql",
    "toml",
    "typescript",
    "yaml",
  ],
  ignoredHighlightLanguages: ["caddyfile", "exchange", "mermaid"],
  // Public types refer to helper types that are deliberately not exported.
  validation: { notExported: false },
};
