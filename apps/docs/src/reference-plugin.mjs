import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Comment, CommentTag, Converter, ReflectionFlag, ReflectionKind } from "typedoc";
import { DEPRECATED, FIRST_EXPORTS, REPLICA_MEMBERS } from "./reference-groups.mjs";
import { ROOT } from "./site-pages.mjs";

/** TypeDoc misses an `@internal` tag on a re-export, so read the tag from the list of public names. */
const INTERNAL_NAMES = readFileSync(join(ROOT, "packages/concordat/exports.txt"), "utf8").match(
  /\w+(?= .*\(internal\))/g,
);

/**
 * A TypeDoc plugin that organises the bundled declarations for the API reference, so that the source code needs no tags
 * that exist only for the site.
 *
 * @param {import("typedoc").Application} app
 */
export const load = (app) => {
  app.converter.on(Converter.EVENT_RESOLVE_BEGIN, ({ project }) => {
    for (const module of project.getChildrenByKind(ReflectionKind.Module)) {
      module.name = `concordat/${module.name}`.replace(/\/index$/, "");
      for (const exported of [...(module.children ?? [])]) {
        showAsFunction(exported);
        if (INTERNAL_NAMES.includes(exported.name)) project.removeReflection(exported);
        else if (exported.isDeprecated()) addToGroup(exported, DEPRECATED);
      }
      if (module.name !== "concordat") continue;
      groupChildren(module, FIRST_EXPORTS);
      groupChildren(module.getChildByName("Replica"), REPLICA_MEMBERS);
    }
  });
  // TypeDoc creates the groups at the end of its resolve phase, so give this handler a low priority to run it
  // afterwards.
  app.converter.on(Converter.EVENT_RESOLVE_END, ({ project }) => sortFirstExports(project), -1_000);
};

const sortFirstExports = (project) => {
  for (const { title, children } of project.getChildByName("concordat").groups) {
    const names = FIRST_EXPORTS[title];
    if (names) children.sort((left, right) => names.indexOf(left.name) - names.indexOf(right.name));
  }
};

/**
 * Presents a constant whose value is an arrow function as a function. TypeDoc would otherwise list it as a variable.
 */
const showAsFunction = (reflection) => {
  const { signatures, children } = reflection.type?.declaration ?? {};
  if (reflection.kind !== ReflectionKind.Variable || !signatures || children) return;
  Object.assign(reflection, { kind: ReflectionKind.Function, type: undefined, signatures });
  reflection.setFlag(ReflectionFlag.Const, false);
  for (const signature of signatures) {
    Object.assign(signature, { name: reflection.name, parent: reflection });
    signature.comment = reflection.comment ?? signature.comment;
  }
  reflection.comment = undefined;
};

/** Assigns the children of `parent` to the groups that `namesByGroup` specifies. */
const groupChildren = (parent, namesByGroup) => {
  for (const [group, names] of Object.entries(namesByGroup))
    for (const child of parent.children.filter(({ name }) => names.includes(name))) addToGroup(child, group);
};

const addToGroup = (reflection, group) => {
  const [commented] = reflection.comment || !reflection.signatures ? [reflection] : reflection.signatures;
  commented.comment ??= new Comment();
  commented.comment.blockTags.push(new CommentTag("@group", [{ kind: "text", text: group }]));
};
