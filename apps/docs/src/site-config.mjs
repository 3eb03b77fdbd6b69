import { diagramHtml } from "./diagram.mjs";
import { INDEX_OPTIONS, SEARCH_OPTIONS } from "./search-options.mjs";
import { SITE_PAGES } from "./site-pages.mjs";

/** The sidebar groups that are expanded by default. */
const OPEN_GROUPS = ["Start", "Build"];

const API_PAGES = [
  { text: "concordat", link: "/api/concordat/" },
  { text: "Replica", link: "/api/concordat/interfaces/Replica" },
  { text: "KindOf", link: "/api/concordat/interfaces/KindOf" },
  { text: "All entry points", link: "/api/" },
];

const sidebar = () =>
  [...new Set(SITE_PAGES.flatMap(({ group }) => group ?? []))].flatMap((group) => {
    const pages = SITE_PAGES.filter((page) => page.group === group);
    const items = pages.map(({ title, route }) => ({ text: title, link: `/${route.replace(/(?:index)?\.md$/, "")}` }));
    const section = { text: group, collapsed: !OPEN_GROUPS.includes(group), items };
    return group === "Reference" ? [section, { text: "API reference", collapsed: true, items: API_PAGES }] : section;
  });

/** Derives an anchor from a heading as GitHub does, so that the same links work in the repository and in the site. */
const slugify = (heading) =>
  heading
    .trim()
    .toLowerCase()
    .replace(/[^\p{L}\p{N} _-]/gu, "")
    .replaceAll(" ", "-");

const configureMarkdown = (markdown) => {
  const { fence, code_inline: inlineCode } = markdown.renderer.rules;
  markdown.renderer.rules.fence = (tokens, index, ...rest) => {
    const { info, content } = tokens[index];
    return info.trim() === "mermaid" ? diagramHtml(content) : fence(tokens, index, ...rest);
  };
  // Add `v-pre`, because Vue would otherwise evaluate double braces in inline code.
  markdown.renderer.rules.code_inline = (...args) => inlineCode(...args).replace("<code", "<code v-pre");
};

/** @type {import("vitepress").UserConfig} */
export const SITE_CONFIG = {
  title: "Concordat",
  description: "A multi-writer replicated database for Node.js.",
  lang: "en",
  outDir: "../site",
  metaChunk: true,
  // The icon is empty, so that browsers do not request a favicon.
  head: [["link", { rel: "icon", href: "data:," }]],
  ignoreDeadLinks: "localhostLinks",
  markdown: {
    anchor: { slugify },
    // Treat braces in the manual as literal text instead of attribute syntax.
    attrs: { disable: true },
    languageAlias: { caddyfile: "nginx", exchange: "http" },
    config: configureMarkdown,
  },
  themeConfig: {
    nav: [
      { text: "Guides", link: "/getting-started/library", activeMatch: "^/(guides|getting-started)/" },
      { text: "Reference", link: "/reference/cli", activeMatch: "^/(reference|errors)/" },
      { text: "API", link: "/api/concordat/", activeMatch: "^/api/" },
      { text: "Changelog", link: "/CHANGELOG" },
    ],
    sidebar: sidebar(),
    outline: [2, 3],
    search: {
      provider: "local",
      options: { detailedView: true, miniSearch: { options: INDEX_OPTIONS, searchOptions: SEARCH_OPTIONS } },
    },
    footer: { message: "Concordat is available under the MIT licence." },
  },
};
