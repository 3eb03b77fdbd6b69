import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { requirements as usual } from "./requirements.js";
import { siteRequirements } from "./site/site-requirements.js";

const requirements = [...usual, ...siteRequirements];
const ids = requirements.map(({ id }) => id);

const readPage = (name: string): string => readFileSync(new URL(`../../../spec/${name}.md`, import.meta.url), "utf8");
const core = readPage("protocol");

/** Matches the brackets that name the checks of a rule. */
const CHECKS = /\[(?:untested|`[^\]]+`)\](?!\()/g;
const cited = (core.match(CHECKS) ?? []).flatMap((checks) => checks.match(/(?<=`)[^`,\s]+(?=`)/g) ?? []);

test("every requirement has a unique ID and references an existing section of the protocol specification", () => {
  expect(new Set(ids).size).toBe(requirements.length);
  const pages = [core, readPage("protocol-extensions"), readPage("protocol-sites")].join("\n");
  const headings = new Set([...pages.matchAll(/^##+ (.+)$/gm)].map(([, heading]) => heading));
  expect(requirements.filter(({ section }) => !headings.has(section)).map(({ id }) => id)).toEqual([]);
});

test("every MUST in the core specification names its checks in the same sentence, or is marked as untested", () => {
  const sentences = core.split(/\.\s|\n\n|\|/);
  const rules = sentences.flatMap((sentence) => sentence.split(/(?<!`)\bmust\b/i).slice(1));
  expect(rules.length).toBeGreaterThan(50);
  expect(rules.filter((rule) => rule.match(CHECKS) === null)).toEqual([]);
});

test("the core specification names only requirements and files of test vectors that exist", () => {
  const known = [...ids, ...readdirSync(new URL("../../protocol/vectors", import.meta.url))];
  expect(cited.filter((name) => !known.includes(name))).toEqual([]);
});

test("the core specification names every requirement that refers to one of its sections", () => {
  const ofCore = requirements.filter(({ section }) => core.includes(`# ${section}\n`));
  expect(ofCore.map(({ id }) => id).filter((id) => !cited.includes(id))).toEqual([]);
});
