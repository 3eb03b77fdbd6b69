import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { unpackFolder } from "../released/folder-archive.js";
import { RELEASES } from "../released/releases.js";
import { compileClaims, compileProgram } from "./compile-claims.js";
import { type PackageDeclarations, readPackages } from "./package-declarations.js";

const current = readPackages(fileURLToPath(new URL("../../../../packages", import.meta.url)));

const releasedPackages = (release: string): PackageDeclarations[] => {
  const directory = mkdtempSync(join(tmpdir(), "concordat-surface-"));
  try {
    unpackFolder(new URL(`../released/${release}/declarations.br`, import.meta.url), directory);
    return readPackages(directory);
  } finally {
    rmSync(directory, { recursive: true });
  }
};

/** Entry points that only this project imports, and a private package that was never published. */
const OWN = /\/internal$|\/(?:cli|cluster|daemon)\/testing$|^@concordat\/durable-files$/;

const withoutOwn = (packages: readonly PackageDeclarations[]): PackageDeclarations[] =>
  packages.map((one) => ({
    ...one,
    entryPoints: new Map([...one.entryPoints].filter(([specifier]) => !OWN.test(specifier))),
  }));

it.each(RELEASES)("a program written for release %s compiles against the current packages", (release) => {
  expect(compileClaims(withoutOwn(releasedPackages(release)), current)).toEqual([]);
});

it.each([
  ["kinds-program.ts", "bba23fc"],
  ["totals-program.ts", "8500a0a"],
  ["client-program.ts", "262a7a6"],
  ["draft-program.ts", "bc1cb67"],
  ["login-program.ts", "d8bd058"],
  ["payment-program.ts", "b2a832b"],
  ["rejections-program.ts", "7339533"],
])("%s compiles against both release %s and this version", (file, release) => {
  const program = readFileSync(new URL(`../released/${file}`, import.meta.url), "utf8");
  expect(compileProgram(program, releasedPackages(release))).toEqual([]);
  expect(compileProgram(program, current)).toEqual([]);
});

describe("the declaration comparison", () => {
  const [release] = RELEASES;
  /** The replica package and its dependencies. */
  const released = releasedPackages(release).filter(({ name }) => /\/(crdt|protocol|storage|replica)$/.test(name));

  /** Returns the replica's declarations with some text replaced. */
  const changed = (changes: readonly (readonly [from: string, to: string])[]): PackageDeclarations[] =>
    released.map((one) => {
      if (one.name !== "@concordat/replica") return one;
      const isThere = ([from]: readonly [string, string]): boolean =>
        [...one.files.values()].some((text) => text.includes(from));
      expect(changes.filter((change) => !isThere(change))).toEqual([]);
      const edit = (text: string): string => changes.reduce((edited, [from, to]) => edited.replace(from, to), text);
      return { ...one, files: new Map([...one.files].map(([path, text]) => [path, edit(text)])) };
    });

  it("the declaration comparison reports breaking changes", () => {
    const messages = compileClaims(
      released,
      changed([
        [" PurgeOutcome,", ""],
        ["readonly from?: string;", ""],
        ["readonly ifVersion?: string;", "readonly ifVersion: string;"],
        ["readonly entriesChecked: number;", "readonly entriesChecked: bigint;"],
        [' | "version_mismatch"', ""],
        ["never was. */\n    lookup(uuid: Uuid): Promise<Lookup>;", "never was. */"],
      ]),
    ).join("\n");
    for (const name of ["PurgeOutcome", "RefreshOptions", "Transaction", "VerifyReport", "ReplicaErrorCode", "Replica"])
      expect(messages).toMatch(new RegExp(`^@concordat/replica: ${name}: error`, "m"));
  });

  it("allows new options, outcomes, union members, and members of types that only the library constructs", () => {
    const grown = changed([
      ["readonly from?: string;", "readonly from?: string; readonly verbose?: boolean;"],
      ["readonly entriesChecked: number;", "readonly entriesChecked: number; readonly rowsChecked: number;"],
      [' | "version_mismatch"', ' | "version_mismatch" | "too_young"'],
      ["ruv(): Ruv;", "ruv(): Ruv; rows(): number;"],
      ["refresh(options?: RefreshOptions)", "refresh(options?: RefreshOptions, more?: number)"],
    ]);
    expect(compileClaims(released, grown)).toEqual([]);
  });
});
