import { createRequire } from "node:module";
import { join } from "node:path";

/**
 * Extracts the example from a package's README: the packages to install, the first JavaScript or TypeScript block, and
 * the text block after it, which is the example's exact output. `code` is always JavaScript, and `typescript` is the
 * source of a TypeScript example.
 *
 * @param checkout A checkout with installed dependencies, whose esbuild compiles TypeScript.
 */
export const readmeExample = (readme, checkout) => {
  const [, names] = /^npm (?:run pack --|install) (@concordat\/.+)$/m.exec(readme) ?? [];
  const [, language, source, output] = /^```([jt]s)\n(.*?)^```$.*?^```text\n(.*?)^```$/ms.exec(readme) ?? [];
  if (!names || !source) throw new Error("The README needs an install command, and an example with its output.");
  const typescript = language === "ts" ? source : undefined;
  const { transformSync } = createRequire(join(checkout, "package.json"))("esbuild");
  const code = typescript ? transformSync(typescript, { loader: "ts" }).code : source;
  const others = /^npm install (?!@concordat\/)(.+)$/m.exec(readme)?.[1].split(" ") ?? [];
  return { packages: [...names.split(" "), ...others], code, typescript, output };
};
