import { describe, expect, it } from "vitest";
import { formatIssue } from "./format-issue.js";
import { parseConfig } from "./parse-config.js";

// These values are shaped like private keys, but are not keys.
const BODY = "QPZRY9X8".repeat(7);
const pem = (edge: string): string => `-----${edge} PRIVATE KEY-----`;

const errorsOf = (text: string): string => {
  const result = parseConfig(text, { file: "server.toml", directory: "/node" });
  return result.ok ? "" : JSON.stringify([result.errors, result.errors.map(formatIssue)]);
};

describe.each([
  ["an age key", `AGE-SECRET-KEY-1${BODY}`],
  ["a post-quantum age key", `AGE-SECRET-KEY-PQ-1${BODY}`],
  ["a PEM key", [pem("BEGIN"), BODY, `${BODY}==`, pem("END")].join("\n")],
])("an error does not repeat %s", (_, key) => {
  it.each([
    '[backup]\nrecipients = ["""%"""]',
    '[backup]\nrecipients = "%"',
    "[backup]\nrecipients = [%]",
    '[backup]\ndirectory = """%"""',
    'log_level = """%"""',
    "log_level = %",
    "log_level = 3 # %",
    "% = 1",
    "[%]",
    "%",
  ])("in %j", (place) => {
    const errors = errorsOf(place.replace("%", key));
    expect(errors).not.toBe("");
    expect(errors).not.toMatch(/QPZRY9X8/i);
  });
});

it.each([
  ['[backup]\nrecipients = ["age1pq1qqqq"]', "age-keygen -y"],
  ['[retention.order]\nby = "at"\nkeep = 400', "400d"],
  ['[retention.order]\nby = "at"\nkeep = "6M"', "minutes"],
])("the advice for %j mentions %s", (text, advice) => {
  expect(errorsOf(text)).toContain(advice);
});
