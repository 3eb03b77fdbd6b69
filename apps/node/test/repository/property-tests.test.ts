import { expect, it } from "vitest";
import { REPOSITORY_FILES, textOfFile } from "../testing/repository-files.js";

it("every property is awaited, because its test would otherwise pass before the property fails", () => {
  const tests = REPOSITORY_FILES.filter((file) => file.endsWith(".ts"));
  expect(tests.filter((file) => /[{;]\n\s*fc\.assert\(/.test(textOfFile(file)))).toEqual([]);
});
