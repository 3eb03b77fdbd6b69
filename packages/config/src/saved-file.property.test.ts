import { gzipSync } from "node:zlib";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { parseConfig } from "./parse-config.js";

const LINES = [
  'db_path = "./data"',
  'adminbindpath = "./c.sock"',
  'log_level = "warn"',
  "i_acknowledge_that_replication_is_in_development = true",
  "",
  "[replication]",
  'origin = "repl://node-a.example:8444"',
  'bindaddress = "127.0.0.1:8444"',
  'changelog_max_age = "3d"',
  "",
  '[attributes."größe"]',
  "unique = true",
];

const parse = (bytes: Uint8Array) =>
  parseConfig(bytes, { file: "server.toml", directory: "/etc/concordat", environment: {} });

const withMark = (text: string): string => `\ufeff${text}`;
const ENCODINGS: Readonly<Record<string, (text: string) => Uint8Array>> = {
  "UTF-8": (text) => Buffer.from(text),
  "UTF-8 with a byte order mark": (text) => Buffer.from(withMark(text)),
  "UTF-16, little-endian": (text) => Buffer.from(withMark(text), "utf16le"),
  "UTF-16, big-endian": (text) => Buffer.from(withMark(text), "utf16le").swap16(),
};

/** Changes to a line that do not affect its meaning in TOML. */
const EDITS: Readonly<Record<string, (line: string) => string>> = {
  nothing: (line) => line,
  "trailing spaces": (line) => `${line}  `,
  "a tab before": (line) => `\t${line}`,
  "a comment": (line) => `${line} # für später`,
  "no spaces around the sign": (line) => line.replace(" = ", "="),
  "other quotes": (line) => line.replace(/"([^"]*)"/, "'$1'"),
  "a trailing empty line": (line) => `${line}\n`,
};

const expected = parse(Buffer.from(LINES.join("\n")));

it("parses server.toml identically regardless of encoding, line endings and spacing", async () => {
  expect(expected).toMatchObject({ ok: true });
  const edits = fc.array(fc.constantFrom(...Object.keys(EDITS)), { minLength: LINES.length, maxLength: LINES.length });
  const encoding = fc.constantFrom(...Object.keys(ENCODINGS));
  await fc.assert(
    fc.property(edits, encoding, fc.constantFrom("\n", "\r\n", "\r"), fc.boolean(), (names, saved, lineEnd, ends) => {
      const lines = LINES.map((line, index) => EDITS[names[index] ?? "nothing"]?.(line) ?? line);
      const text = `${lines.join("\n")}${ends ? "\n" : ""}`.replaceAll("\n", lineEnd);
      expect(parse(ENCODINGS[saved]?.(text) ?? new Uint8Array())).toEqual(expected);
    }),
  );
});

/** Types of damage that the parser cannot safely undo. Each must be reported once, with a remedy. */
const ACCIDENTS: Readonly<Record<string, (lines: readonly string[], at: number) => string | Uint8Array>> = {
  "quoted in an email": (lines) => lines.map((line) => `> ${line}`).join("\n"),
  "copied out of a diff": (lines) => lines.map((line) => `+${line}`).join("\n"),
  "copied with line numbers": (lines) =>
    lines.map((line, index) => `${String(index + 1).padStart(6)}\t${line}`).join("\n"),
  "without line endings": (lines) => lines.join(" "),
  "commented out by lost line endings": (lines) => `# ${lines.join(" ")}`,
  "with a comma after a line": (lines, at) => lines.with(at, `${lines[at]},`).join("\n"),
  "with a semicolon after a line": (lines, at) => lines.with(at, `${lines[at]};`).join("\n"),
  "with a shell prompt": (lines, at) => lines.toSpliced(at, 0, "$ cat server.toml").join("\n"),
  "with the fence of a code block": (lines, at) => lines.toSpliced(at, 0, "```").join("\n"),
  "with the comment of another format": (lines, at) => lines.toSpliced(at, 0, "// for later").join("\n"),
  "with a Git conflict marker": (lines, at) => lines.toSpliced(at, 0, "<<<<<<< HEAD").join("\n"),
  "with the spaces of a web page": (lines, at) => lines.with(at, `\u00a0${lines[at]}`).join("\n"),
  "in UTF-16 without a byte order mark": (lines) => Buffer.from(lines.join("\n"), "utf16le"),
  "compressed with gzip": (lines) => gzipSync(lines.join("\n")),
  "in UTF-32": (lines) => Buffer.from(new Uint32Array([0xfeff, ...codePoints(lines.join("\n"))]).buffer),
  "with trailing NUL bytes": (lines, at) => Buffer.from(lines.join("\n") + "\0".repeat(at + 2)),
  "with nothing but zeros": (_, at) => new Uint8Array(at + 1),
  "in a Windows code page": (lines) => Buffer.from(lines.join("\n"), "latin1"),
};

const codePoints = (text: string): number[] => [...text].map((letter) => letter.codePointAt(0) ?? 0);

it.each(Object.entries(ACCIDENTS))("reports one error with a remedy for a server.toml %s", async (_, accident) => {
  const places = LINES.flatMap((line, index) => (line.includes(" = ") ? [index] : []));
  await fc.assert(
    fc.property(fc.constantFrom(...places), (at) => {
      const written = accident(LINES, at);
      const result = parse(typeof written === "string" ? Buffer.from(written) : written);
      expect(result).toMatchObject({ ok: false, errors: { length: 1, 0: { help: expect.any(String) } } });
    }),
  );
});
