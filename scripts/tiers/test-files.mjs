import { readdirSync } from "node:fs";
import picomatch from "picomatch";
import { TIER_RULES } from "./tier-rules.mjs";

const root = new URL("../..", import.meta.url);
const SUFFIX = /\.test\.[jt]s$/;
/** The starter's tests belong to the user's project. packages/concordat/test/starter.test.ts runs them there. */
const STARTER = "examples/starter/";
const matchers = TIER_RULES.map(([tier, patterns]) => ({ tier, matches: picomatch(patterns) }));

/** Returns the path of every file that is named like a test, relative to the root of the repository. */
export const testFiles = (folder = "") =>
  readdirSync(new URL(folder, root), { withFileTypes: true }).flatMap((entry) => {
    if (/^(\.|node_modules$|dist$)/.test(entry.name) || folder === STARTER) return [];
    if (entry.isDirectory()) return testFiles(`${folder}${entry.name}/`);
    return /\.(test|spec)\.[cm]?[jt]sx?$/.test(entry.name) ? [folder + entry.name] : [];
  });

/** Returns the tier of a test file, or `undefined` if no tier would run the file. */
export const tierOf = (file) =>
  SUFFIX.test(file) ? matchers.find(({ matches }) => matches(file.replace(SUFFIX, "")))?.tier : undefined;

/** Returns the patterns that match none of `files`, usually because a test was renamed. */
export const unusedPatterns = (files) => {
  const names = files.map((file) => file.replace(SUFFIX, ""));
  return TIER_RULES.flatMap(([, patterns]) => patterns).filter((pattern) => {
    const matches = picomatch(pattern);
    return !names.some((name) => matches(name));
  });
};
