import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

export interface PackageDeclarations {
  readonly name: string;
  /** The declaration file of each entry point, such as `@concordat/protocol/tls`. */
  readonly entryPoints: ReadonlyMap<string, string>;
  /** The contents of all files that the entry points use, by path. */
  readonly files: ReadonlyMap<string, string>;
}

interface Manifest {
  readonly name: string;
  readonly exports?: Readonly<Record<string, { readonly types?: string } | string>>;
}

export const readPackages = (directory: string): PackageDeclarations[] =>
  readdirSync(directory)
    .filter((folder) => existsSync(join(directory, folder, "package.json")))
    .map((folder) => {
      const root = join(directory, folder);
      const { name, exports = {} }: Manifest = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
      const entryPoints = Object.entries(exports).flatMap(([path, target]) =>
        typeof target === "object" && target.types ? [[name + path.slice(1), join(target.types)] as const] : [],
      );
      const files = new Map<string, string>();
      for (const [, file] of entryPoints) readWithImports(root, file, files);
      return { name, entryPoints: new Map(entryPoints), files };
    });

const readWithImports = (root: string, file: string, files: Map<string, string>): void => {
  if (files.has(file)) return;
  const text = readFileSync(join(root, file), "utf8").replace(/^\/\/# sourceMappingURL.*$/m, "");
  files.set(file, text);
  for (const [, path = ""] of text.matchAll(/(?:from |import\()"(\.[^"]*)\.js"/g))
    readWithImports(root, join(dirname(file), `${path}.d.ts`), files);
};

/** Writes packages under `directory` in the layout that `readPackages` reads. */
export const writePackages = (packages: readonly PackageDeclarations[], directory: string, version: string): void => {
  for (const { name, entryPoints, files } of packages) {
    const exports = Object.fromEntries(
      [...entryPoints].map(([specifier, types]) => [`.${specifier.slice(name.length)}`, { types: `./${types}` }]),
    );
    const manifest = JSON.stringify({ name, version, type: "module", exports });
    for (const [path, text] of [...files, ["package.json", manifest] as const]) {
      const file = join(directory, name.replace(/.*\//, ""), path);
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, text);
    }
  }
};
