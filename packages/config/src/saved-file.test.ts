import { execFileSync, spawnSync } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { gzipSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import { isWindows } from "../../../scripts/testing/platform-limits.js";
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

  test.each([
    'log_level\u00a0= "warn"',
    'log_level =\u202f"warn"',
    '\u00a0log_level = "warn"\u200b',
    "\u3000\n[api]\n#",
  ])("treats Unicode spaces pasted from a web page as ordinary spaces in %j", (line) => {
    expect(outcomeOf(line)).toBe(outcomeOf(line.replace(/[^ -~\n]/g, " ")));
  });

  test("preserves Unicode spaces inside a string", () => {
    expect(parseConfig('db_path\u00a0= "a\u00a0b"', options)).toMatchObject({
      config: { dbPath: resolve("/srv/a/a\u00a0b") },
    });
  });
});

describe("an undeclared encoding", () => {
  test("reports invalid UTF-8 once, with its position and a command that converts the file", () => {
    const message = outcomeOf(Buffer.from(`# é\n${text}x = "é"`, "latin1"));
    expect(message).toMatch(/^server\.toml:2:18: this character is not valid UTF-8/);
    expect(message).toContain("iconv -f WINDOWS-1252 -t UTF-8 'server.toml' > utf8.toml");
    expect(message.match(/^server\.toml:/gm)).toHaveLength(1);
  });

  test.each(["# é", 'log_level = "info" # é', '[attributes.a] # é\nmerge = "set"'])(
    "ignores invalid UTF-8 in the comment of %j",
    (line) => {
      expect(outcomeOf(Buffer.from(line, "latin1"))).toBe("valid");
    },
  );

  test.each(['[attributes."é"]', 'log_level\u00a0= "info"', 'db_path = "a" é'])(
    "reports invalid UTF-8 in %j",
    (line) => {
      expect(outcomeOf(Buffer.from(line, "latin1"))).toContain("not valid UTF-8");
    },
  );

  test.each([
    ["UTF-16LE", Buffer.from(text, "utf16le")],
    ["UTF-16BE", bigEndian(text)],
  ])("reports a file in %s that has no byte order mark", (encoding, bytes) => {
    expect(outcomeOf(bytes)).toContain(`iconv -f ${encoding} `);
  });
});

describe("a file that is not TOML", () => {
  test.each([
    ["this is JSON", '{\n  "log_level": "warn"\n}'],
    ["this is YAML", "# node\nlog_level: warn\ndb_path: data\n"],
    ["this is XML or HTML", "<!DOCTYPE html>\n<pre>"],
    ["this is rich text", "{\\rtf1\\ansi\nlog_level = warn}"],
  ])("identifies the format of a non-TOML file in the error: %s", (message, written) => {
    expect(outcomeOf(written)).toMatch(new RegExp(`^server\\.toml:1:1: ${message}[^\\n]*, not TOML\\n`));
  });

  // Git for Windows has these tools too, but the commands are meant for POSIX systems.
  const hasTools = !isWindows && spawnSync("sh", ["-c", "command -v iconv && command -v gzip"]).status === 0;

  test.runIf(hasTools)("suggests commands that repair a damaged configuration file", async () => {
    const directory = await mkdtemp(join(tmpdir(), "concordat-config-"));
    const lines = text.trimEnd().split("\n");
    const spoiled = [
      lines.map((line) => `> ${line}\n`).join(""),
      lines.map((line) => `+${line}\n`).join(""),
      lines.map((line, index) => `  ${index + 1}\t${line}\n`).join(""),
      lines.map((line, index) => `${index + 1}: ${line}\n`).join(""),
      `${text}\0\0\0`,
      gzipSync(text),
      Buffer.from(text, "latin1"),
    ];
    for (const written of spoiled) {
      const file = join(directory, "it's server.toml");
      await writeFile(file, written);
      const result = parseConfig(await readFile(file), { ...options, file });
      const [, command = ""] =
        /: ([a-z]+ .*) > [a-z0-9]+\.toml$/.exec(result.ok ? "" : (result.errors[0]?.help ?? "")) ?? [];
      expect(parseConfig(execFileSync("sh", ["-c", command]), options), command).toEqual(meant);
    }
    await rm(directory, { recursive: true });
  });
});

test.each([
  ["save it as UTF-8", Buffer.from(text, "latin1")],
  ["save it as UTF-8", Buffer.from(text, "utf16le")],
  ["decompress it", gzipSync(text)],
  ["remove the NUL bytes", Buffer.from(`${text}\0\0\0`)],
  ["remove the prefix", "> a = 1\n> b = 2\n"],
  ["keeping its line breaks", 'db_path = "a" log_level = "warn"'],
])("suggests '%s' without a POSIX command if the shell is PowerShell", (action, written) => {
  const help = expect.stringMatching(new RegExp(`${action}$`));
  expect(parseConfig(written, { ...options, shell: "powershell" })).toMatchObject({ errors: [{ help }] });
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

test("reports every one of 1,000 duplicate tables", () => {
  const tables = Array.from({ length: 1000 }, (_, index) => `[attributes.a${index}]\nindex = true\n`).join("");
  const result = parseConfig(tables + tables, options);
  expect(result.ok ? [] : result.errors).toHaveLength(1000);
  expect(result).toMatchObject({
    errors: { 999: { line: 3999, code: "duplicate_key", message: expect.stringContaining("on line 1999") } },
  });
});
