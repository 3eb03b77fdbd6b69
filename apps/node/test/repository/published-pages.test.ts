// Checks the pages as a release would rewrite them. These tests pass both before and after the first publication.
import { describe, expect, it } from "vitest";

interface Page {
  readonly path: string;
  readonly text: string;
}

const importScript = (name: string) => import(new URL(`../../../../scripts/lib/${name}.mjs`, import.meta.url).href);
const { readPages }: { readPages: () => Page[] } = await importScript("markdown-pages");
const { findUnpublishedInstructions, rewriteForRegistry } = await importScript("registry-instructions");

const CLONE_URL = "https://github.com/owner/repository.git";
const rewrite = (page: Page): Page => rewriteForRegistry(page, CLONE_URL);
const published = readPages().map(rewrite);

it("no page keeps an instruction for an unpublished package", () => {
  expect(published.flatMap(findUnpublishedInstructions)).toEqual([]);
});

it("a later release changes no page", () => {
  expect(published.filter((page) => rewrite(page).text !== page.text).map(({ path }) => path)).toEqual([]);
});

describe("the published README", () => {
  const text = published.find(({ path }) => path === "README.md")?.text ?? "";
  const commands = [...text.matchAll(/^```sh\n(.*?)\n```$/gms)].flatMap(([, code = ""]) => code.split("\n"));

  it("begins with the starter, and clones the repository before the commands that need a clone", () => {
    expect(commands).toEqual([
      ...["npm create concordat my-chain", "cd my-chain", "npm run dev", "npm install concordat"],
      ...[`git clone ${CLONE_URL} concordat`, "cd concordat", "npm start", "npm test"],
    ]);
  });

  it("has no diagram, alert or formula that only GitHub renders", () => {
    expect(text).not.toMatch(/^(```(mermaid|math)|> \[!|\$\$)/m);
  });
});

it("removes a remark to the end of its paragraph, wherever its lines are wrapped", () => {
  const remark = "Concordat is not on npm yet, so run `npm run pack:concordat`. It prints the path:";
  const command = (name: string): string => `\`\`\`sh\nnpm install hono ${name}\n\`\`\`\n`;
  for (const { index } of remark.matchAll(/ /g)) {
    const wrapped = `${remark.slice(0, index)}\n${remark.slice(index + 1)}`;
    const text = `Install it. ${wrapped}\n\n${command("/path/to/concordat/tarballs/concordat-1.2.3.tgz")}`;
    expect(rewrite({ path: "docs/guides/new.md", text }).text).toBe(`Install it.\n\n${command("concordat")}`);
  }
});

it.each([
  "It is not\non npm yet.",
  "The package is not yet published to npm.",
  "Run `npm run pack:concordat` first.",
  "npm install ../concordat-1.2.3.tgz",
  "Install the file in `tarballs/`.",
])("reports %j, which it cannot rewrite", (text) => {
  expect(findUnpublishedInstructions(rewrite({ path: "docs/guides/new.md", text }))).not.toEqual([]);
});
