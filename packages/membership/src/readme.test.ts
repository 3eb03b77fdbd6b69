import { mkdir, readFile, writeFile } from "node:fs/promises";
import { expect, test, vi } from "vitest";

test("the example in the README runs", async () => {
  const readme = await readFile(new URL("../README.md", import.meta.url), "utf8");
  const example = /```ts\n([\s\S]*?)```/.exec(readme)?.[1] ?? "";
  const cache = new URL("../node_modules/.cache/", import.meta.url);
  await mkdir(cache, { recursive: true });
  await writeFile(new URL("readme-example.ts", cache), example);
  const log = vi.spyOn(console, "log").mockImplementation(() => {});
  await import(new URL("readme-example.ts", cache).href);
  expect(log.mock.calls).toEqual([[["administrator", "writer"]]]);
  log.mockRestore();
});
