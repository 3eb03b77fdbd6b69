import { existsSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { Comment, CommentTag, Converter, ReflectionKind, ValidatingFileRegistry } from "typedoc";
import { SITE_PAGES } from "./site-pages.mjs";

/**
 * A TypeDoc plugin that adapts plain Markdown and the bundled declarations to the site, so that neither needs front
 * matter or tags of its own.
 *
 * @param {import("typedoc").Application} app
 */
export const load = (app) => {
  app.files = new ReadmeFileRegistry();
  app.converter.on(Converter.EVENT_RESOLVE_BEGIN, ({ project }) => {
    for (const module of project.getChildrenByKind(ReflectionKind.Module)) {
      module.name = module.name === "index" ? "concordat" : `concordat/${module.name.replace(/\/index$/, "")}`;
      module.comment = new Comment([], [new CommentTag("@group", [{ kind: "text", text: "API reference" }])]);
    }
    for (const document of project.documents ?? []) {
      const path = resolve(project.files.getReflectionPath(document) ?? "");
      const page = SITE_PAGES.find((one) => one.path === path);
      if (page === undefined) throw new Error(`${path} is not a page of the site.`);
      document.name = page.title;
      document.frontmatter.group = page.group;
    }
  });
};

/** Resolves a link to a folder to the folder's README, because a static site has no folder listings. */
class ReadmeFileRegistry extends ValidatingFileRegistry {
  /** @type {ValidatingFileRegistry["register"]} */
  register(sourcePath, relativePath) {
    const readme = `${relativePath}/README.md`;
    return super.register(sourcePath, existsSync(resolve(dirname(sourcePath), readme)) ? readme : relativePath);
  }
}
