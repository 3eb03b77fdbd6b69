import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { requirements as usual } from "./requirements.js";
import { siteRequirements } from "./site/site-requirements.js";

const requirements = [...usual, ...siteRequirements];

const page = readFileSync(new URL("../../../docs/internals/protocol.md", import.meta.url), "utf8");

test("every requirement has a unique ID and references an existing section of the protocol specification", () => {
  expect(new Set(requirements.map(({ id }) => id)).size).toBe(requirements.length);
  const headings = new Set([...page.matchAll(/^##+ (.+)$/gm)].map(([, heading]) => heading));
  expect(requirements.filter(({ section }) => !headings.has(section)).map(({ id }) => id)).toEqual([]);
});
