import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { expectWholeArguments, readText } from "./typed-text.js";

it("rejects an argument that contains Unicode replacement characters", () => {
  expect(() => expectWholeArguments(["put", '{"title":"Gr\ufffd\ufffde"}'])).toThrow("is not valid UTF-8");
  expect(() => expectWholeArguments(["put", '{"title":"Größe"}'])).not.toThrow();
});

it("reads a UTF-16 file from PowerShell, and rejects invalid UTF-8", async () => {
  const directory = await mkdtemp(join(tmpdir(), "concordat-test-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const file = join(directory, "token");
  await writeFile(file, Buffer.from("\ufeffcj1_a\r\n", "utf16le"));
  expect(await readText(file)).toBe("cj1_a\r\n");
  await writeFile(file, Buffer.from("a\nü", "latin1"));
  await expect(readText(file)).rejects.toThrow(`${file}: the input is not UTF-8 text`);
});
