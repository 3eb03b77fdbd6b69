import { MISTAKES } from "@concordat/replica/internal";
import { expect, it } from "vitest";
import { textOfFile } from "../testing/repository-files.js";

it("docs/reference/strict-mode.md lists exactly the mistakes of the code, with their error codes", () => {
  const rows = textOfFile("docs/reference/strict-mode.md").matchAll(/^\| `(\w+)` \| (?:`(\w+)` \|)?/gm);
  expect([...rows].map(([, name, code]) => [name, code])).toEqual(Object.entries(MISTAKES));
});
