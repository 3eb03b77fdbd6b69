import { mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { expect, it } from "vitest";

it("runs the first example in the README", async () => {
  const readme = await readFile(new URL("../README.md", import.meta.url), "utf8");
  const example = /```ts\n([\s\S]*?)```/.exec(readme)?.[1] ?? "";
  const folder = new URL("../node_modules/.cache/readme/", import.meta.url);
  await mkdir(folder, { recursive: true });
  const file = new URL("example.ts", folder);
  await writeFile(file, example);
  const { fruit } = (await import(file.pathname)) as { fruit: string[] };
  expect(fruit).toEqual(["fruit/apple", "fruit/pear"]);
  await rm(folder, { recursive: true });
});
