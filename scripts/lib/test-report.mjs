import { existsSync, readFileSync } from "node:fs";
import { relative } from "node:path";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("../..", import.meta.url));

/** Reads vitest's report for a package. Returns `undefined` if the tests did not run. */
export const reportOf = (file) => (existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : undefined);

/** Returns a summary that lists the skipped tests, the failed tests with their errors, and the totals. */
export const summaryOf = (reports) => {
  const ran = reports.filter((report) => report !== undefined);
  const total = (count) => ran.reduce((sum, report) => sum + report[count], 0);
  const files = ran.flatMap(({ testResults }) => testResults);
  const totals = [
    `${total("numPassedTests")} passed`,
    `${total("numFailedTests")} failed`,
    ...(total("numPendingTests") > 0 ? [`${total("numPendingTests")} skipped`] : []),
  ].join(", ");
  const skipped = files.flatMap(skippedOf).join("\n");
  const parts = [...(skipped ? [skipped] : []), ...files.flatMap(failuresOf), totals];
  return parts.map((text) => `\n${text}\n`).join("");
};

/** Lists the skipped tests of a file, with one line for each top-level suite or test. */
const skippedOf = ({ name, assertionResults }) => {
  const skipped = assertionResults.filter(({ status }) => status === "skipped" || status === "pending");
  const titles = new Set(skipped.map(({ ancestorTitles, title }) => ancestorTitles[0] ?? title));
  return [...titles].map((title) => `SKIPPED in ${relative(root, name)}: ${title}`);
};

const failuresOf = ({ name, message, assertionResults }) => {
  const path = relative(root, name);
  const failed = assertionResults.filter(({ status }) => status === "failed");
  const tests = failed.map(
    ({ fullName, failureMessages }) => `FAILED ${path}: ${fullName}\n${failureMessages.map(ownLines).join("\n")}`,
  );
  // A file can fail without a failed test, if it does not load or one of its hooks throws.
  return message ? [...tests, `FAILED ${path}\n${message}`] : tests;
};

/** Removes the test runner's own lines from a stack trace. */
const ownLines = (text) =>
  text
    .split("\n")
    .filter((line) => !/^ {4}at .*node_modules/.test(line))
    .join("\n");
