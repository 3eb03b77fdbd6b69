// Checks that the packages depend on each other as the diagram in ARCHITECTURE.md shows. Part of `npm run lint`.
import { readdirSync, readFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { workspacePackages } from "./lib/workspace.mjs";

const root = fileURLToPath(new URL("..", import.meta.url));
const packages = workspacePackages("packages");

/** Parses the diagram's lines, such as `json --> replica & config`, into the arrows that leave each package. */
const readDiagram = () => {
  const [, diagram = ""] = /```mermaid\n(.*?)```/s.exec(readFileSync(join(root, "ARCHITECTURE.md"), "utf8")) ?? [];
  // A line without an arrow is the full name of a package that stands alone.
  const arrows = new Map([...diagram.matchAll(/^ +([\w-]+)$/gm)].map(([, name]) => [name, []]));
  for (const [, from, targets] of diagram.matchAll(/^\s*([\w-]+) --> (.+)$/gm)) {
    const [source, ...names] = [from, ...targets.split("&")].map((name) => `@concordat/${name.trim()}`);
    for (const name of names) arrows.set(name, arrows.get(name) ?? []);
    arrows.set(source, [...(arrows.get(source) ?? []), ...names]);
  }
  return arrows;
};

const reachableFrom = (arrows, name) => {
  const reached = new Set(arrows.get(name));
  for (const one of reached) for (const next of arrows.get(one)) reached.add(next);
  return reached;
};

/**
 * Returns the packages that the published sources import. Type imports are included, because they appear in
 * declarations.
 */
const importsOf = (folder) => {
  const directory = join(root, folder, "src");
  const sources = readdirSync(directory, { recursive: true }).filter(
    (file) => file.endsWith(".ts") && !/\.test\.ts$|(^|[\\/])(testing|scenario)[\\/]/.test(file),
  );
  const specifiers = sources.flatMap((file) => {
    const code = readFileSync(join(directory, file), "utf8");
    return [...code.matchAll(/^(?:import|export|\}) [^"\n]*\bfrom "([^".][^"]*)";$|\bimport\("([^".][^"]*)"\)/gm)];
  });
  const names = specifiers.map(([, fixed, dynamic]) => fixed ?? dynamic).filter((name) => !isBuiltin(name));
  return new Set(names.map((name) => /^(@[^/]+\/)?[^/]+/.exec(name)[0]));
};

function* problemsOf(arrows, name, { folder, manifest }) {
  if (!arrows.has(name)) return yield `${name} is missing from the diagram in ARCHITECTURE.md.`;
  const allowed = reachableFrom(arrows, name);
  const dependencies = { ...manifest.dependencies, ...manifest.peerDependencies };
  if (allowed.has(name)) yield `${name} is part of a cycle in the diagram in ARCHITECTURE.md.`;
  for (const target of arrows.get(name).filter((one) => !(one in dependencies)))
    yield `The diagram in ARCHITECTURE.md has an arrow from ${name} to ${target}, but no such dependency exists.`;
  for (const [target, range] of Object.entries(dependencies).filter(([one]) => packages.has(one))) {
    if (!allowed.has(target))
      yield `${name} depends on ${target}, but the diagram in ARCHITECTURE.md has no path between them.`;
    if (!manifest.private && range !== "workspace:~")
      yield `${name} depends on ${target} with "${range}". Use "workspace:~", because /internal can change in a minor version.`;
  }
  for (const target of importsOf(folder))
    if (!(target in dependencies))
      yield `${name} imports ${target}. Add it to "dependencies" in ${folder}/package.json.`;
}

const arrows = readDiagram();
const problems = [...packages].flatMap(([name, one]) => [...problemsOf(arrows, name, one)]);
for (const problem of problems) process.stderr.write(`${problem}\n`);
process.exitCode = problems.length > 0 ? 1 : 0;
