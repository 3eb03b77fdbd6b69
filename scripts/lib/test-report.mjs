import { existsSync, readFileSync } from "node:fs";
import { relative } from "node:path";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("../..", import.meta.url));

/**
 * The maximum number of tests that are allowed to need a retry. One flaky test should not block a correct change, but
 * several flaky tests indicate a real bug.
 */
const SECOND_ATTEMPTS_MAX = 3;

/** Reads vitest's report for a package. Returns `undefined` if the tests did not run. */
export const reportOf = (file) => (existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : undefined);

/**
 * Summarises the reports. `text` lists the skipped tests, and the retried and failed tests with their errors, followed
 * by the totals. `isRefused` is true if too many tests needed a retry.
 */
export const summaryOf = (reports) => {
  const ran = reports.filter((report) => report !== undefined);
  const total = (count) => ran.reduce((sum, report) => sum + report[count], 0);
  const files = ran.flatMap(({ testResults }) => testResults);
  const repeated = files.flatMap(repeatedOf);
  const isRefused = repeated.length > SECOND_ATTEMPTS_MAX;
  const totals = [
    `${total("numPassedTests")} passed`,
    ...(repeated.length > 0 ? [`${repeated.length} of them only on the second attempt`] : []),
    `${total("numFailedTests")} failed`,
    ...(total("numPendingTests") > 0 ? [`${total("numPendingTests")} skipped`] : []),
  ].join(", ");
  const refusal = `FAILED: more than ${SECOND_ATTEMPTS_MAX} tests needed a second attempt`;
  const skipped = files.flatMap(skippedOf).join("\n");
  const parts = [
    ...(skipped ? [skipped] : []),
    ...repeated,
    ...files.flatMap(failuresOf),
    ...(isRefused ? [refusal] : []),
    totals,
  ];
  return { text: parts.map((text) => `\n${text}\n`).join(""), isRefused };
};

/**
 * Lists the tests that passed on a retry. They are recognisable because vitest keeps the errors of earlier attempts.
 */
const repeatedOf = ({ name, assertionResults }) =>
  assertionResults
    .filter(({ status, failureMessages }) => status === "passed" && failureMessages.length > 0)
    .map(
      ({ fullName, failureMessages: [first] }) =>
        `PASSED ONLY ON THE SECOND ATTEMPT ${relative(root, name)}: ${fullName}\n${ownLines(first)}`,
    );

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
