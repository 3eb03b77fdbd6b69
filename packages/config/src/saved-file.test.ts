import { resolve } from "node:path";
import { describe, expect, test } from "vitest";
import { formatIssue } from "./format-issue.js";
import { parseConfig } from "./parse-config.js";

const options = { file: "server.toml", directory: resolve("/srv/a"), home: resolve("/home/ada") };
const text = 'db_path = "./données" # où\nlog_level = "warn"\n';
const meant = parseConfig(text, options);

const bigEndian = (written: string) => Buffer.from(written, "utf16le").swap16();
const outcomeOf = (written: string | Uint8Array) => {
  const result = parseConfig(written, options);
  return result.ok ? "valid" : result.errors.map(formatIssue).join("\n");
};

describe("encodings and spacing", () => {
  test.each([
    ["UTF-8", Buffer.from(text)],
    ["UTF-8 with a byte order mark", Buffer.from(`\ufeff${text}`)],
    ["UTF-16 of Windows", Buffer.from(`\ufeff${text}`, "utf16le")],
    ["UTF-16, big-endian", bigEndian(`\ufeff${text}`)],
    ["Windows line endings", Buffer.from(text.replaceAll("\n", "\r\n"))],
  ])("parses a file saved with %s", (_, bytes) => {
    expect(meant).toMatchObject({ ok: true, config: { dbPath: resolve("/srv/a/données"), logLevel: "warn" } });
    expect(parseConfig(bytes, options)).toEqual(meant);
  });

  test("names an invisible character outside a string", () => {
    expect(outcomeOf('log_level\u00a0= "warn"')).toMatch(/^server\.toml:1:10: unexpected .* \(U\+00A0\)/);
  });

  test("preserves Unicode spaces inside a string", () => {
    expect(parseConfig('db_path = "a\u00a0b"', options)).toMatchObject({
      config: { dbPath: resolve("/srv/a/a\u00a0b") },
    });
  });

  test.each([
    ["Windows-1252", Buffer.from(text, "latin1")],
    ["Windows-1252 in a comment", Buffer.from("# é", "latin1")],
    ["UTF-16 without a byte order mark", Buffer.from('log_level = "warn"', "utf16le")],
    ["big-endian UTF-16 without a byte order mark", bigEndian(text)],
  ])("rejects a file in %s", (_, bytes) => {
    expect(outcomeOf(bytes)).toMatch(/is not UTF-8 text.*save it as UTF-8/s);
  });
});

test("rejects a Windows path whose backslashes were read as escape sequences", () => {
  expect(outcomeOf('db_path = "C:\\temp"')).toContain("\\t is a tab");
});

test.each([
  ["~/data", "/home/ada/data"],
  ["~", "/home/ada"],
  ["./~/data", "/srv/a/~/data"],
  ["~ada", "/srv/a/~ada"],
])("resolves db_path = %j to %s", (written, dbPath) => {
  expect(parseConfig(`db_path = "${written}"`, options)).toMatchObject({ config: { dbPath: resolve(dbPath) } });
});
