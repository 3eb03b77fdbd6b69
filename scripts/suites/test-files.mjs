import { readdirSync } from "node:fs";
import picomatch from "picomatch";
import { CI_SAMPLE } from "./ci-sample.mjs";
import { SUITE_RULES } from "./suite-rules.mjs";

const root = new URL("../..", import.meta.url);
const SUFFIX = /\.test\.[jt]s$/;
/** The starter's tests belong to the user's project. packages/concordat/test/starter.test.ts runs them there. */
const STARTER = "examples/starter/";
const matchers = SUITE_RULES.map(([suite, patterns]) => ({ suite, matches: picomatch(patterns) }));
const matchesSample = picomatch(CI_SAMPLE);

/** Returns the path of every file that is named like a test, relative to the root of the repository. */
export const testFiles = (folder = "") =>
  readdirSync(new URL(folder, root), { withFileTypes: true }).flatMap((entry) => {
    if (/^(\.|node_modules$|dist$)/.test(entry.name) || folder === STARTER) return [];
    if (entry.isDirectory()) return testFiles(`${folder}${entry.name}/`);
    return /\.(test|spec)\.[cm]?[jt]sx?$/.test(entry.name) ? [folder + entry.name] : [];
  });

/** Returns the suite of a test file, or `undefined` if no suite would run the file. */
export const suiteOf = (file) =>
  SUFFIX.test(file) ? matchers.find(({ matches }) => matches(file.replace(SUFFIX, "")))?.suite : undefined;

/** @type {(file: string) => boolean} */
export const isInCiSample = (file) => matchesSample(file.replace(SUFFIX, ""));

/** @type {(pattern: string) => string[]} */
const expandBraces = (pattern) => {
  const [braces, list] = /\{([^}]*)\}$/.exec(pattern) ?? [];
  return braces ? list.split(",").map((name) => pattern.replace(braces, name)) : [pattern];
};

/** Returns the patterns that match none of `files`, usually because a test was renamed. */
export const unusedPatterns = (files) => {
  const names = files.map((file) => file.replace(SUFFIX, ""));
  const all = [...SUITE_RULES.flatMap(([, patterns]) => patterns), ...CI_SAMPLE];
  return all.flatMap(expandBraces).filter((pattern) => {
    const matches = picomatch(pattern);
    return !names.some((name) => matches(name));
  });
};
