import * as fc from "fast-check";
import { expect, test } from "vitest";
import { anyCharacter } from "../../../scripts/testing/any-character.js";
import { certificateA } from "../test/certificates.js";
import { acknowledgementLine } from "./acknowledgement.js";
import { formatIssue } from "./format-issue.js";
import { parseConfig } from "./parse-config.js";

const whole = `db_path = "./data"
bindaddress = "127.0.0.1:8443"
log_level = "info"
${acknowledgementLine}
storage = { type = "lmdb" }
[replication]
origin = "repl://localhost:8444"
bindaddress = "127.0.0.1:8444"
changelog_max_age = "7d"
[replication."repl://localhost:8445"]
type = "mutual-pull"
partner_cert = [
  "${certificateA}",
]
automatic_refresh = true
[attributes.name]
merge = "set"
`;

const token = fc.constantFrom(
  ...[
    "[",
    "]",
    "[[",
    "]]",
    "{",
    "}",
    '"',
    "'",
    '"""',
    "'''",
    "\\",
    "=",
    ".",
    ",",
    "#",
    "\n",
    "\r\n",
    "\r",
    " ",
    "\0",
    "\ufeff",
  ],
  ...[
    "true",
    "1",
    "1979-05-27",
    "replication",
    "storage",
    "attributes",
    "type",
    "url",
    "origin",
    "__proto__",
    "ACK_HERE",
  ],
  ...['"repl://a:1"', "certificate: ", '"postgres"', "a", "\ud800", "😀"],
);

/** Generates a valid file in which one range is replaced with random tokens. */
const mutant = fc
  .tuple(fc.nat(whole.length), fc.nat(60), fc.array(token, { maxLength: 4 }))
  .map(([at, length, tokens]) => whole.slice(0, at) + tokens.join("") + whole.slice(at + length));

const anyText = fc.oneof(
  fc.string({ unit: anyCharacter, maxLength: 200 }),
  fc.array(token, { maxLength: 60 }).map((tokens) => tokens.join("")),
  mutant,
  mutant.chain((one) => fc.nat(one.length).map((at) => one.slice(at) + one.slice(0, at))),
);

const expectValidResult = (text: string, environment: Record<string, string>): void => {
  const result = parseConfig(text, { file: "f", directory: "/srv", environment });
  const source = text.replace(/^\ufeff/, "");
  const lines = source.split(/\r\n?|\n/);
  for (const issue of result.ok ? [] : result.errors) {
    expect(formatIssue(issue)).toContain(issue.file);
    if (issue.file !== "f") continue;
    const line = lines[issue.line - 1];
    expect(line).toBeDefined();
    expect(issue.column).toBeGreaterThan(0);
    expect(issue.column).toBeLessThanOrEqual((line ?? "").length + 1);
    if (!/:\/\/.*@/.test(line ?? "")) expect(line?.slice(issue.column - 1)).toContain(issue.text.replace(/…$/, ""));
  }
  if (!result.ok) expect(result.errors.length).toBeGreaterThan(0);
  expect(Object.keys(Object.prototype)).toEqual([]);
};

test("returns either a configuration or errors with valid positions for any input", async () => {
  await fc.assert(
    fc.property(
      anyText,
      fc.dictionary(fc.constantFrom("CONCORDAT_LOG_LEVEL", "CONCORDAT_DB_PATH"), fc.string()),
      expectValidResult,
    ),
  );
});

test.each(["[", "{a=", "[[", "a=[", '"', "a.", "x={a={"])(
  "parses %j repeated 1,000 times without throwing",
  (piece) => {
    expectValidResult(piece.repeat(1000), {});
    expectValidResult(`a = ${piece.repeat(1000)}`, {});
  },
);
