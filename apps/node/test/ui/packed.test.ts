import { readdir, readFile } from "node:fs/promises";
import { expect, it } from "vitest";

it("includes the built web UI in the package", async () => {
  const { files } = JSON.parse(await readFile(new URL("../../package.json", import.meta.url), "utf8"));
  expect(files).toContain("dist");
  const built = await readdir(new URL("../../dist/ui/", import.meta.url), { recursive: true });
  expect(built).toContain("index.html");
  for (const ending of [".js", ".css", ".svg"]) expect(built.some((path) => path.endsWith(ending))).toBe(true);
});
