import { spawnSync } from "node:child_process";
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { type Declaration, parseSync } from "@swc/core";
import { ComparableDeclarations, type KnownMembers, MADE_BY_LIBRARIES } from "./comparable-declarations.js";
import { type PackageDeclarations, writePackages } from "./package-declarations.js";

const INSTALLED = fileURLToPath(new URL("../../../../node_modules", import.meta.url));

const OPTIONS = {
  target: "ES2023",
  lib: ["ES2023"],
  module: "NodeNext",
  strict: true,
  exactOptionalPropertyTypes: true,
  skipLibCheck: true,
  noEmit: true,
  // Each thread would resolve the same types again.
  singleThreaded: true,
  types: ["node"],
  typeRoots: [realpathSync(join(INSTALLED, "@types"))],
};

/**
 * Helper types that express what an application relies on: every member of an object and every variant of a union. An
 * input type must still accept every value that it accepted in the release, and an output type must still provide every
 * member. The release's function signatures determine whether a type is an input or an output.
 */
const PRELUDE = `
type Either<O, N> = [O] extends [N] ? O : N;
type Keys<T> = T extends unknown ? keyof T : never;
type Kinds<T> = T extends string ? T : T extends { readonly kind: infer K extends string } ? K : T extends { readonly type: infer K extends string } ? K : never;
`;

/** Returns the compiler errors for released exports that are no longer compatible. */
export const compileClaims = (
  released: readonly PackageDeclarations[],
  current: readonly PackageDeclarations[],
): string[] => {
  let names: readonly (readonly string[])[] = [];
  const messages = compiled((directory) => {
    writeComparable(released, current, directory);
    const entryPoints = released.flatMap((one) => [...one.entryPoints].map((entry) => [one, ...entry] as const));
    names = entryPoints.map((entry, index) => writeClaims(join(directory, `${index}.ts`), released, current, ...entry));
  });
  return messages.map((message) =>
    message
      .replace(/^\S*?(\d+)\.ts\((\d+),\d+\)/, (_, file, line) => names[file]?.[line - 1] ?? "")
      .replaceAll(/import\("[^"]*\/(old|new)\/[^"]*"\)\./g, "$1 "),
  );
};

/** Returns the compiler errors for a program that has these packages installed. */
export const compileProgram = (text: string, packages: readonly PackageDeclarations[]): string[] =>
  compiled((directory) => {
    writePackages(packages, join(directory, "node_modules/@concordat"), "1.0.0");
    writeFileSync(join(directory, "program.ts"), text);
  });

const compiled = (write: (directory: string) => void): string[] => {
  const directory = mkdtempSync(join(tmpdir(), "concordat-surface-"));
  try {
    write(directory);
    writeFileSync(join(directory, "package.json"), '{"type":"module"}');
    writeFileSync(join(directory, "tsconfig.json"), JSON.stringify({ compilerOptions: OPTIONS, include: ["*.ts"] }));
    const compiler = join(INSTALLED, "typescript/bin/tsc");
    const { stdout } = spawnSync(process.execPath, [compiler, "-p", directory, "--pretty", "false"], {
      encoding: "utf8",
    });
    return stdout.split(/\n(?=\S)/).filter((message) => message.trim() !== "");
  } finally {
    rmSync(directory, { recursive: true });
  }
};

const writeComparable = (
  released: readonly PackageDeclarations[],
  current: readonly PackageDeclarations[],
  directory: string,
): void => {
  const known = new Map<string, KnownMembers>();
  const knownByFile = new Map<string, KnownMembers>();
  for (const [packages, version] of [
    [released, "old"],
    [current, "new"],
  ] as const) {
    const comparable = packages.map((one) => {
      const declarations = [...one.files].map(([path, text]) => [path, ComparableDeclarations.of(text)] as const);
      if (version === "old") {
        for (const [path, declaration] of declarations) knownByFile.set(`${one.name}/${path}`, declaration.unions());
        known.set(one.name, new Map(declarations.flatMap(([, declaration]) => [...declaration.unions()])));
      }
      // A package that is new since the release may contain code that was moved from any other package.
      const unions = known.get(one.name) ?? new Map([...known.values()].flatMap((members) => [...members]));
      // The bundle has several types with the same name, so the union in the same file takes precedence.
      const unionsFor = (path: string): Pick<KnownMembers, "get"> => ({
        get: (place) => knownByFile.get(`${one.name}/${path}`)?.get(place) ?? unions.get(place),
      });
      return {
        ...one,
        files: new Map(declarations.map(([path, declaration]) => [path, declaration.text(unionsFor(path))])),
      };
    });
    // Use distinct versions, because the compiler treats two packages with the same name and version as identical.
    writePackages(comparable, join(directory, version, "node_modules/@concordat"), `1.0.0-${version}`);
  }
};

/** Writes one type assertion per line, and returns the export that each line checks. */
const writeClaims = (
  target: string,
  all: readonly PackageDeclarations[],
  current: readonly PackageDeclarations[],
  one: PackageDeclarations,
  specifier: string,
  file: string,
): string[] => {
  // An application names only the entry point, so the file behind it may move.
  const files = { old: file, new: current.find(({ name }) => name === one.name)?.entryPoints.get(specifier) ?? file };
  const path = (version: keyof typeof files): string =>
    JSON.stringify(`./${version}/node_modules/${one.name}/${files[version].replace(/\.d\.ts$/, ".js")}`);
  const names = exportsOf(all, one, file);
  const head = `${PRELUDE.replaceAll("\n", " ")}import * as Old from ${path("old")}; import * as New from ${path("new")};`;
  writeFileSync(target, [head, ...names.map(claimOf)].join("\n"));
  return [specifier, ...names.map(({ name }) => `${specifier}: ${name}`)];
};

interface ExportedName {
  readonly name: string;
  readonly isType: boolean;
  /** The number of required type parameters. */
  readonly parameters: number;
}

/**
 * Functions whose types are inferred from an application's kinds. The compiler cannot compare these types between
 * versions, so the test compiles an application that uses the functions instead.
 */
const GENERIC = [
  "createSync",
  "defineKinds",
  "jwtRights",
  "openClient",
  "openReplica",
  "rejectedWrites",
  "sharedReplica",
  "subscribeDraft",
  "useClient",
  "useDraft",
];

const claimOf = ({ name, isType, parameters }: ExportedName): string => {
  if (GENERIC.includes(name)) return `{ type O = typeof Old.${name}; type N = typeof New.${name}; }`;
  if (!isType) return `{ const old: typeof Old.${name} = New.${name}; }`;
  const given = parameters === 0 ? "" : `<${Array(parameters).fill("any").join()}>`;
  const types = `type O = Old.${name}${given}; type N = New.${name}${given};`;
  const now = MADE_BY_LIBRARIES.includes(name) ? "N" : "Either<O, N>";
  return `{ ${types} const old = (now: ${now}): O => now; const keys = (of: Keys<O>): Keys<N> => of; const kinds = (of: Kinds<O>): Kinds<N> => of; }`;
};

/** Returns the exports of a declaration file. Index files must mark type exports with `type`. */
const exportsOf = (all: readonly PackageDeclarations[], one: PackageDeclarations, file: string): ExportedName[] => {
  const text = [...one.files.values()].join("\n");
  return parseSync(one.files.get(file) ?? "", { syntax: "typescript" }).body.flatMap((item) => {
    if (item.type === "ExportAllDeclaration")
      return exportsOf(all, one, join(dirname(file), item.source.value.replace(/\.js$/, ".d.ts")));
    if (item.type === "ExportDeclaration") return declaredNames(item.declaration, text);
    if (item.type !== "ExportNamedDeclaration") {
      if (item.type.startsWith("Export")) throw new Error(`${file}: only named exports can be compared.`);
      return [];
    }
    const source = item.source?.value ?? "";
    const owner = all.find(({ entryPoints }) => entryPoints.has(source));
    // Two files can declare types with the same name, so the file that the export names is searched first.
    const named = owner
      ? [...owner.files.values()]
      : [one.files.get(join(dirname(file), source.replace(/\.js$/, ".d.ts")))];
    const declarations = [...named, text];
    return item.specifiers.flatMap((specifier) => {
      if (specifier.type !== "ExportSpecifier") return [];
      const { value: name } = specifier.exported ?? specifier.orig;
      const isType = specifier.isTypeOnly || ("typeOnly" in item && item.typeOnly === true);
      return [{ name, isType, parameters: isType ? parametersOf(declarations, specifier.orig.value) : 0 }];
    });
  });
};

const declaredNames = (declaration: Declaration, text: string): ExportedName[] => {
  if (declaration.type === "VariableDeclaration")
    return declaration.declarations.flatMap(({ id }) =>
      id.type === "Identifier" ? [{ name: id.value, isType: false, parameters: 0 }] : [],
    );
  if (declaration.type === "TsInterfaceDeclaration" || declaration.type === "TsTypeAliasDeclaration")
    return [{ name: declaration.id.value, isType: true, parameters: parametersOf([text], declaration.id.value) }];
  return "identifier" in declaration ? [{ name: declaration.identifier.value, isType: false, parameters: 0 }] : [];
};

const parametersOf = (texts: readonly (string | undefined)[], name: string): number => {
  const pattern = new RegExp(`export (?:declare )?(?:interface|type|class) ${name}[< ]`);
  const text = texts.find((one) => one && pattern.test(one)) ?? "";
  const start = pattern.exec(text);
  if (!start?.[0].endsWith("<")) return 0;
  let depth = 1;
  let required = 1;
  for (let at = start.index + start[0].length; ; at += 1) {
    const sign = text[at] ?? ">";
    if ("<{(".includes(sign)) depth += 1;
    else if ("})".includes(sign) || (sign === ">" && text[at - 1] !== "=")) depth -= 1;
    if (depth === 0) return required;
    if (depth > 1) continue;
    if (sign === ",") required += 1;
    // Type parameters with defaults come last.
    if (sign === "=" && text[at + 1] !== ">") return required - 1;
  }
};
