import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** Returns the licence texts of the npm packages that `files` belong to. */
export const noticesOf = (files) => {
  const folders = new Set(
    files.flatMap((file) => /^(.*node_modules\/(?:@[^/]+\/)?[^/]+)\//.exec(file)?.[1] ?? []).sort(),
  );
  return [...folders]
    .map((folder) => {
      const { name, version } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
      return `${name} ${version}\n\n${licenceIn(folder)}\n`;
    })
    .join(`\n${"-".repeat(80)}\n\n`);
};

/** Returns a package's licence text. Some packages have it only at the end of their README. */
const licenceIn = (folder) => {
  const file = readdirSync(folder).find((name) => /^licen[cs]e/i.test(name));
  if (file) return readFileSync(join(folder, file), "utf8").trim();
  const [licence] = /^#+ licen[cs]e\n[\s\S]*/im.exec(readFileSync(join(folder, "README.md"), "utf8")) ?? [];
  if (!licence) throw new Error(`No licence text was found in ${folder}.`);
  return licence.replace(/^.*\n/, "").trim();
};
